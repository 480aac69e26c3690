import type { AllocationListStub } from '@steppe/api';

/** A duration in its two largest units, such as `3m 20s`. */
export function formatDuration(ms: number): string {
  if (ms < 1_000) return '<1s';
  const seconds = Math.round(ms / 1_000);
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3_600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'm'],
    [seconds % 60, 's'],
  ] as const;
  const first = parts.findIndex(([count]) => count > 0);
  return parts
    .slice(first, first + 2)
    .flatMap(([count, unit]) => (count === 0 ? [] : `${count}${unit}`))
    .join(' ');
}

/** Milliseconds from the first start of a task to the last end; `undefined` if none has run. */
export function runTimeOf(allocations: readonly Pick<AllocationListStub, 'TaskStates'>[]): number | undefined {
  let [first, last] = [Infinity, 0];
  for (const { StartedAt, FinishedAt, Events } of allocations.flatMap((each) => Object.values(each.TaskStates ?? {}))) {
    // A restart overwrites `StartedAt`.
    const event = Events?.find(({ Type }) => Type === 'Started');
    const startedMs = event === undefined ? Date.parse(StartedAt ?? '') : event.Time / 1e6;
    if (startedMs > 0) first = Math.min(first, startedMs);
    last = Math.max(last, Date.parse(FinishedAt ?? '') || 0);
  }
  return last >= first ? last - first : undefined;
}
