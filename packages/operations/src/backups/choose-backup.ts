import { describeFile } from './repository.js';
import { describeUnreadable, type BackupListing, type StoredBackup } from './restic.js';

/**
 * Chooses the backup to restore, and refuses to guess if the choice is ambiguous.
 * @param wanted - `latest` for the newest backup of `file`, or the prefix of an ID, which may belong to another file
 */
export function chooseBackup({ backups, unreadable }: BackupListing, wanted: string, file: string): StoredBackup {
  const isLatest = wanted === 'latest';
  const matches = backups.filter((each) =>
    isLatest ? each.file === file && !each.isTorn : wanted !== '' && each.id.startsWith(wanted),
  );
  const newest = matches.at(-1);
  const advice = '`steppe backups list` shows the IDs';
  if (unreadable.length > 0 && (isLatest || newest === undefined))
    throw new Error(
      `${describeUnreadable(unreadable)}, so the backup that you want may be missing. Try again, or name another; ${advice}`,
    );
  if (newest === undefined)
    throw new Error(
      `The repository has no ${isLatest ? `good backup of ${describeFile(file)}` : `backup "${wanted}"`}; ${advice}`,
    );
  if (!isLatest && matches.length > 1) throw new Error(`Several backups have an ID that begins with "${wanted}"`);
  if (matches.some(({ host }) => host !== newest.host))
    throw new Error(`Several regions have stored ${describeFile(file)} in the repository, so name a backup; ${advice}`);
  return newest;
}
