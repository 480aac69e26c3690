import type { JobKey } from '@steppe/domain';
import { sleep, type Clock } from '@steppe/runtime';
import { AbortScope, type SharedSlicer } from '@steppe/runtime/internal';
import type { BlockingReadOptions } from '../../reads/read-options.js';
import { MAX_WAIT_MS } from '../../reads/state-reads.js';
import type { JobHealthCache } from './job-health-cache.js';

interface HealthQuery {
  /** Absent for a list. */
  readonly job?: JobKey;
  /** Index of the answer, from the cache. */
  readonly indexNow: () => number;
}

interface AwaitHealthDeps {
  readonly cache: JobHealthCache;
  readonly clock: Clock;
  readonly slicer: Pick<SharedSlicer, 'run'>;
}

/** Waiting queries look again together at this interval, so that a busy job is not recomputed for each commit. */
const PACE_MS = 250;

/** Refreshes the cache, and for a blocking query waits until its answer has changed. */
export async function awaitHealth(
  { job, indexNow }: HealthQuery,
  options: Pick<BlockingReadOptions, 'index' | 'waitMs' | 'signal'>,
  { cache, clock, slicer }: AwaitHealthDeps,
): Promise<void> {
  const { index, waitMs, signal } = options;
  const deadline = clock.monotonic() + Math.min(waitMs || MAX_WAIT_MS, MAX_WAIT_MS);
  let first: number | undefined;
  for (;;) {
    const invalidated = new AbortScope({ signals: [signal] });
    const unlisten = cache.onDidInvalidate(job, () => {
      unlisten();
      invalidated.abort();
    });
    try {
      await slicer.run(cache.refresh(job), { signal });
      const current = indexNow();
      // The caller's index may be from another server, and ahead of this one's.
      first ??= current;
      const leftMs = deadline - clock.monotonic();
      if (index === 0 || current > index || current !== first || leftMs <= 0) return;
      // Unless it is recomputed, a job does not get an earlier expiry.
      const idleMs = Math.max(0, Math.min(leftMs, cache.nextExpiryMs - clock.now()));
      await sleep(clock, idleMs, invalidated).catch(() => signal.throwIfAborted());
    } finally {
      unlisten();
      invalidated.release();
    }
    const nowMs = clock.monotonic();
    await sleep(clock, Math.max(0, Math.min(deadline - nowMs, PACE_MS - (nowMs % PACE_MS))), { signal });
  }
}
