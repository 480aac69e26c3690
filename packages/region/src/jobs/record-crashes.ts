import type { Allocation } from '@steppe/domain';
import { CRASH_SERIES_MS } from '@steppe/domain/apps/internal';
import { newCrashes } from '@steppe/domain/internal';
import { JOBS, type StateTransaction } from '@steppe/state';
import { ALLOCATIONS, CRASHES, jobKey } from '@steppe/state/internal';

const MAX_RECENT = 10;
const MAX_NAME = 64;

/**
 * Records the crashes in a node's report on an allocation, before that report is stored. Batch work is left out,
 * because its result counts, and the health of its job has that.
 */
export function recordCrashes(tx: StateTransaction, reported: Allocation): void {
  const { namespace, jobId: id, jobType, modifyTimeMs } = reported;
  if (jobType !== 'service' && jobType !== 'system') return;
  const key = jobKey({ namespace, id });
  const crashes = newCrashes(tx.get(ALLOCATIONS, reported.id) ?? reported, reported);
  // Nothing would delete the record of a job that is purged already.
  if (crashes.length === 0 || tx.get(JOBS, key) === undefined) return;
  const { count = 0, sinceMs = 0, recent = [] } = tx.get(CRASHES, key) ?? {};
  const lastMs = recent[0]?.atMs ?? -Infinity;
  // The watcher tells crashes apart by their times.
  const firstMs = Math.abs(modifyTimeMs - lastMs) < 1_000 ? Math.max(modifyTimeMs, lastMs + 1) : modifyTimeMs;
  const added = crashes.slice(-MAX_RECENT).map(({ task, kind, reason, summary }, at) => ({
    atMs: firstMs + at,
    allocId: reported.id,
    kind,
    reason,
    summary,
    group: reported.taskGroup.slice(0, MAX_NAME),
    task: task.slice(0, MAX_NAME),
  }));
  const series = firstMs - lastMs < CRASH_SERIES_MS ? { count, sinceMs } : { count: 0, sinceMs: firstMs };
  tx.put(CRASHES, {
    namespace,
    id,
    count: series.count + crashes.length,
    sinceMs: series.sinceMs,
    recent: [...added.toReversed(), ...recent].slice(0, MAX_RECENT),
  });
}
