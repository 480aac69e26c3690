import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';

const TIMEOUT_MS = 3_000;

/** Sends a query that only a warning depends on, so that the command needs neither a quorum nor the permissions for it. */
export const tryQuery = <T>(query: (signal: AbortSignal) => Promise<T>): Promise<T | undefined> =>
  withDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_MS }, query).catch(() => undefined);
