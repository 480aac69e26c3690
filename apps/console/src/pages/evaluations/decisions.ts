import type { DesiredUpdates } from '@steppe/api';

/** The fields of `DesiredUpdates`, in the terms of `job plan`. */
const DECISIONS: readonly (readonly [field: keyof DesiredUpdates, one: string, many?: string])[] = [
  ['Place', 'to create'],
  ['Canary', 'canary', 'canaries'],
  ['DestructiveUpdate', 'destructive update', 'destructive updates'],
  ['InPlaceUpdate', 'in-place update', 'in-place updates'],
  ['Migrate', 'to migrate'],
  ['RescheduleNow', 'to reschedule'],
  ['RescheduleLater', 'to reschedule after a delay'],
  ['Stop', 'to stop'],
  ['Preemptions', 'to preempt'],
  ['Disconnect', 'disconnected'],
  ['Reconnect', 'reconnected'],
  ['Ignore', 'unchanged'],
];

/** What the scheduler does with allocations, such as `2 to create, 1 unchanged`; empty if there are none. */
export const decisionsOf = (updates: Partial<DesiredUpdates>): string =>
  DECISIONS.flatMap(([field, one, many = one]) => {
    const count = updates[field] ?? 0;
    return count > 0 ? [`${count.toLocaleString('en')} ${count === 1 ? one : many}`] : [];
  }).join(', ');

/** The updates of several task groups together. */
export const totalOf = (groups: readonly Partial<DesiredUpdates>[]): Partial<DesiredUpdates> =>
  Object.fromEntries(DECISIONS.map(([field]) => [field, groups.reduce((sum, each) => sum + (each[field] ?? 0), 0)]));
