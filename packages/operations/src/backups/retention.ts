// Decides which backups to delete. restic's own policy would count incomplete files, and days in the zone of the node.
import { timeZone } from '@steppe/domain/internal';
import type { BackupSettings } from './backups-job.js';
import type { StoredBackup } from './restic.js';

const DAY_MS = 86_400_000;

export type RetentionPolicy = Pick<BackupSettings, 'keepDaily' | 'keepWeekly' | 'keepMonthly' | 'timeZone'>;

/**
 * Chooses the backups that the policy does not keep. Only newer backups that are listed can make one expire, so an
 * incomplete list never deletes more than the complete one would.
 */
export function chooseExpired(backups: readonly StoredBackup[], policy: RetentionPolicy): readonly StoredBackup[] {
  const newestFirst = backups.toSorted((a, b) => b.timeMs - a.timeMs);
  const kept = new Set(
    [...new Set(backups.map(({ file }) => file))].flatMap((file) => {
      const all = newestFirst.filter((each) => each.file === file);
      const good = all.filter(({ isTorn }) => !isTorn);
      // A copy that may be torn is better than nothing, but it neither displaces a good one nor outlives a newer one.
      const torn = all.filter(({ isTorn, timeMs }) => isTorn && timeMs > (good[0]?.timeMs ?? 0));
      return [...chooseKept(good, policy), ...chooseKept(torn, policy)];
    }),
  );
  return backups.filter((each) => !kept.has(each));
}

function chooseKept(newestFirst: readonly StoredBackup[], policy: RetentionPolicy): readonly StoredBackup[] {
  const zone = timeZone(policy.timeZone);
  if (zone === undefined) return newestFirst;
  const dayOf = ({ timeMs }: StoredBackup): number => Math.floor((timeMs + zone.offsetAt(timeMs)) / DAY_MS);
  const lastOf = (count: number, periodOf: (day: number) => unknown): readonly StoredBackup[] => {
    const periods = newestFirst.map((each) => periodOf(dayOf(each)));
    return newestFirst.filter((_, at) => periods[at] !== periods[at - 1]).slice(0, count);
  };
  return [
    // A manual run must not displace the earlier backup of its day.
    ...newestFirst.filter(({ timeMs }) => timeMs > (newestFirst[0]?.timeMs ?? 0) - DAY_MS),
    ...lastOf(policy.keepDaily, (day) => day),
    // Weeks begin on Monday, and the first day of 1970 was a Thursday.
    ...lastOf(policy.keepWeekly, (day) => Math.floor((day + 3) / 7)),
    ...lastOf(policy.keepMonthly, (day) => new Date(day * DAY_MS).toISOString().slice(0, 7)),
  ];
}
