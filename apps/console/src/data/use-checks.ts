import type { CheckResult } from '@steppe/api';
import { client } from './client.js';
import { deadlineSignal } from './deadline.js';
import { useEach } from './use-each.js';

/** The latest results of health checks, by the allocation that they belong to. */
export type Checks = ReadonlyMap<string, readonly CheckResult[]>;

/** Allocations are read one after another, so a silent node must not hold up the others for long. */
export const CHECKS_TIMEOUT_MS = 5_000;

/** Follows the health checks of allocations. */
export const useChecks = (ids: readonly string[]): Checks =>
  useEach(ids, async (id, leave) => {
    const signal = deadlineSignal(CHECKS_TIMEOUT_MS, leave);
    // A terminal allocation has none, and a node may be unreachable.
    const results = await client.get('/v1/client/allocation/{id}/checks', { id }, { signal }).catch(() => ({}));
    return Object.values(results);
  });

/** The combined health of several checks; `undefined` without a result. */
export function healthOf(checks: readonly CheckResult[]): string | undefined {
  if (checks.length === 0) return undefined;
  if (checks.some(({ Status }) => Status === 'failure')) return 'unhealthy';
  return checks.every(({ Status }) => Status === 'success') ? 'healthy' : 'pending';
}
