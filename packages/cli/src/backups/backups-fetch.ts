import { compressWithLabel, labelOf } from '@steppe/apps/internal';
import {
  chooseBackup,
  contentOf,
  parseHostVolumeFile,
  parseVolumeFile,
  Restic,
  type BackupListing,
  type Chunks,
  type StoredBackup,
} from '@steppe/operations/backups/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { requireNewOutput, writeOutput } from '../shared/output-file.js';
import { describeBackup, findRepository, REPOSITORY_FLAGS } from './fetch-backup.js';
import { withTransfers } from './transfer-session.js';

export const backupsFetch = defineCommand({
  flags: { ...CLIENT_FLAGS, ...REPOSITORY_FLAGS },
  takes: '<id or name> <file>',
  help: 'Reads a backup into a new file, or to standard output with "-", and changes nothing in the cluster. A name as `steppe backups list` shows it, such as default/shop/uploads, stands for its latest good backup. A volume becomes a gzipped tar archive, and a dump stays as its job has printed it. Needs restic on this machine, and either a management token, or -repository and no cluster.',
  run: async ({ flags, args: [wanted = '', file = '', extra], io }) => {
    if (wanted === '' || file === '' || extra !== undefined)
      throw new UsageError('This command takes two arguments: <id or name> <file>');
    requireNewOutput(file, io);
    const repository = await findRepository(flags, io, () => createCommandClient({ flags, io }));
    await withTransfers({ flags, io }, async ({ signal, track }) => {
      const restic = await Restic.open(repository, { environment: io.environment, signal });
      const backup = findBackup(
        await restic.list(),
        wanted,
        flags.namespace ?? io.environment['NOMAD_NAMESPACE'] ?? 'default',
      );
      (file === '-' ? io.writeError : io.writeOut)(`Reading ${describeBackup(backup)}.\n`);
      const content = file === '-' ? restic.read(backup) : track(`Writing ${file}`, restic.read(backup));
      await withErrorPrefix('Error reading the backup: ', () => writeOutput(file, encode(backup, content), io));
    });
    return 0;
  },
});

function findBackup(listing: BackupListing, wanted: string, namespace: string): StoredBackup {
  const [named] = [wanted, `${namespace}/${wanted}`].flatMap(
    (name) =>
      listing.backups.findLast(({ file, isTorn }) => !isTorn && contentOf(file).replace(/^\w+ /, '') === name) ?? [],
  );
  return named === undefined ? chooseBackup(listing, wanted, '') : chooseBackup(listing, 'latest', named.file);
}

/** The archive of an app's volume gets the label that `steppe app volume restore` expects. */
function encode({ file }: StoredBackup, content: Chunks): Chunks {
  const saved = parseVolumeFile(file);
  if (saved !== undefined) return compressWithLabel(content, labelOf({ ...saved, name: saved.app }, saved.volume));
  return parseHostVolumeFile(file)?.kind === 'tar' ? compressWithLabel(content, contentOf(file)) : content;
}
