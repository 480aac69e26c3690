import { labelOf, openArchive, restoreVolume, saveVolume, type LabeledArchive } from '@steppe/apps/internal';
import { chooseBackup, nameBackup, parseVolumeFile, Restic, volumeFile } from '@steppe/operations/backups/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { createReadStream } from 'node:fs';
import { basename } from 'node:path';
import { describeBackup, findRepository, REPOSITORY_FLAGS } from '../backups/fetch-backup.js';
import type { CliIo } from '../shared/cli-io.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { requireNewOutput, writeOutput } from '../shared/output-file.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { COMMON_FLAGS, findApp } from './find-app.js';

export const appVolumeSave = defineCommand({
  flags: COMMON_FLAGS,
  takes: '<volume> <file>',
  help: 'Saves the files of a volume as a gzipped tar archive, or writes that to standard output with "-". The file must be new, and appears only when it is complete.',
  run: async ({ flags, args, io }) => {
    const [name, file] = requireBoth(args);
    requireNewOutput(file, io);
    const { client, report, app } = await findApp(flags, io);
    await transfer(io, 'Error saving the volume: ', (signal) =>
      saveVolume({ client, report, signal }, app, name, (archive) => writeOutput(file, archive, io)),
    );
    if (file !== '-') io.writeOut(`Saved the volume ${name} to ${file}.\n`);
    return 0;
  },
});

export const appVolumeRestore = defineCommand({
  flags: {
    ...COMMON_FLAGS,
    replace: { kind: 'bool', usage: 'delete the files that the volume has' },
    foreign: { kind: 'bool', usage: 'let -replace use an archive that was not saved from this volume of this app' },
    backup: {
      kind: 'string',
      usage: 'in place of a file, a scheduled backup: latest, or an ID of `steppe backups list`',
    },
    ...REPOSITORY_FLAGS,
    'new-volumes': { kind: 'bool', usage: 'give up the volumes of a node that has been removed, and create others' },
  },
  takes: '<volume> [<file>]',
  help: 'Fills a volume of a stopped app from a gzipped tar archive, from standard input with "-", or with -backup from a repository, which needs restic on this machine. For all volumes of an app, see `steppe backups restore`. The volume changes only after the whole archive has been unpacked, so its node needs room for both.',
  run: async ({ flags, args, io }) => {
    const { backup: wanted } = flags;
    if (wanted !== undefined && args.length !== 1)
      throw new UsageError('With -backup, this command takes one argument: <volume>');
    if (wanted === undefined && (flags.repository ?? flags['passphrase-file']) !== undefined)
      throw new UsageError('-repository and -passphrase-file need -backup');
    const [name = '', file = ''] = wanted === undefined ? requireBoth(args) : args;
    if (file === '-' && io.isInputTerminal === true)
      throw new UsageError('An archive cannot come from a terminal: name a file');
    const { client, report, app } = await findApp(flags, io);
    const repository = wanted === undefined ? undefined : await findRepository(flags, io, () => client);
    const options = {
      replaces: flags.replace === true,
      allowsForeign: flags.foreign === true,
      allowsNew: flags['new-volumes'] === true,
    };
    // Aborting ends restic if the restore is refused after the first bytes.
    const reading = new AbortController();
    let origin = '';
    async function open(): Promise<LabeledArchive> {
      if (repository === undefined)
        return file === '-'
          ? openArchive(io.input(), 'standard input')
          : openArchive(createReadStream(file), `the file ${basename(file)}`);
      const restic = await Restic.open(repository, { environment: io.environment, signal: reading.signal });
      const own = volumeFile({ namespace: app.namespace, app: app.name, volume: name });
      const stored = chooseBackup(await restic.list(), wanted ?? '', own);
      const saved = parseVolumeFile(stored.file);
      if (saved === undefined) throw new Error(`${wanted} is not the backup of an app's volume`);
      origin = ` from ${describeBackup(stored)}`;
      const label = labelOf({ ...saved, name: saved.app }, saved.volume);
      return { label, tar: restic.read(stored), source: nameBackup(stored) };
    }
    await transfer(io, 'Error restoring the volume: ', (signal) =>
      restoreVolume({ client, report, signal }, app, name, { ...options, open }),
    ).finally(() => reading.abort());
    io.writeOut(`Restored the volume ${name}${origin}. \`steppe app start\` starts the app.\n`);
    return 0;
  },
});

function requireBoth([name = '', file = '']: readonly string[]): readonly [string, string] {
  if (name === '' || file === '') throw new UsageError('This command takes two arguments: <volume> <file>');
  return [name, file];
}

const transfer = <T>(io: CliIo, prefix: string, work: (signal: AbortSignal) => Promise<T>): Promise<T> =>
  withErrorPrefix(prefix, async () => {
    const done = await untilInterrupted(io, async (signal) => ({ result: await work(signal) }));
    if (done === undefined) throw new Error('interrupted');
    return done.result;
  });
