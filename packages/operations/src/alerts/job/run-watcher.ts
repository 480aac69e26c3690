// The main loop of the watcher's allocations.
import type { ApiClient } from '@steppe/api';
import type { ConnectionOptions } from '@steppe/api/node';
import type { Clock } from '@steppe/runtime';
import { retry, withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { skippedChecks } from '../../diagnosis/skipped-checks.js';
import { watchRegion } from '../watcher.js';
import { createDelivery } from '../receivers/delivery.js';
import { JobState } from './job-state.js';
import { FAILURE_PATHS, readVariable, type Settings } from './variables.js';

interface Task {
  readonly connection: ConnectionOptions;
  readonly client: ApiClient;
  readonly clock: Clock;
  readonly allocationId: string;
  readonly log: (line: string) => void;
}

const STANDBY_BACKOFF = { baseMs: 1_000, maxMs: 10_000 };
const REQUEST_TIMEOUT_MS = 3_000;

/** Stands by until this allocation can become the active one, and then watches until another takes over. */
export async function runWatcher(task: Task, settings: Settings): Promise<void> {
  const { connection, client, clock, log } = task;
  const withTimeout = <T>(request: (signal: AbortSignal) => Promise<T>): Promise<T> =>
    withDeadline({ clock, timeoutMs: REQUEST_TIMEOUT_MS }, request);
  const store = new JobState(client, task.allocationId, settings.webhook);
  const { send, ping } = createDelivery(settings, clock);
  const stop = new AbortController();
  const recovered = new Set<string>();

  /** Makes one delivery attempt, and records its outcome for `steppe notifications status` if the region answers. */
  async function attempt(path: string, deliver: () => Promise<void> | undefined): Promise<void> {
    if (await withTimeout((signal) => store.isReplaced(signal))) stop.abort();
    stop.signal.throwIfAborted();
    const now = new Date(clock.now()).toISOString();
    try {
      await deliver();
    } catch (error) {
      recovered.delete(path);
      const Items = { FailedAt: now, Error: errorMessage(error) };
      await withTimeout((signal) => client.put('/v1/var/{path}', { path }, { Items }, { signal })).catch(
        () => undefined,
      );
      throw error;
    }
    if (recovered.has(path)) return;
    await withTimeout(async (signal) => {
      const failure = (await readVariable(client, path, signal))?.Items;
      if (failure)
        await client.put('/v1/var/{path}', { path }, { Items: { RecoveredAt: now, ...failure } }, { signal });
      recovered.add(path);
    }).catch(() => undefined);
  }

  const onRetry = (error: unknown, { failures }: { readonly failures: number }): void =>
    failures === 1 ? log(`standing by: ${errorMessage(error)}`) : undefined;
  await retry({ clock, backoff: STANDBY_BACKOFF, onRetry }, () => withTimeout((signal) => store.takeOver(signal)));
  log('watching');
  await watchRegion({
    connection,
    store,
    send: (notification, signal) => attempt(FAILURE_PATHS.send, () => send?.(notification, signal)),
    ping: ping && ((signal) => attempt(FAILURE_PATHS.ping, () => ping(signal))),
    signal: stop.signal,
    clock,
    skip: skippedChecks(settings.skip),
    warn: log,
  });
}
