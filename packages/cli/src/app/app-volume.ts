import { compressWithLabel, labelOf, restoreVolume, saveVolume } from '@steppe/apps/internal';
import { chooseBackup, parseVolumeFile, Restic, volumeFile } from '@steppe/operations/backups/internal';
import { replaceFile } from '@steppe/runtime/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { createReadStream, lstatSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { describeBackup, findRepository, REPOSITORY_FLAGS } from '../backups/fetch-backup.js';
import type { CliIo } from '../shared/cli-io.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { COMMON_FLAGS, findApp } from './find-app.js';

export const appVolumeSave = defineCommand({
  flags: COMMON_FLAGS,
  takes: '<volume> <file>',
  help: 'Saves the files of a volume as a gzipped tar archive, or writes that to standard output with "-". The file must be new, and appears only when it is complete.',
  run: async ({ flags, args, io }) => {
    const [name, file] = requireBoth(args);
    if (file === '-' && io.isTerminal) throw new UsageError('An archive cannot go to a terminal: name a file');
    if (file !== '-') requireNewFile(file);
    const { client, report, app } = await findApp(flags, io);
    await transfer(io, 'Error saving the volume: ', (signal) =>
      saveVolume({ client, report, signal }, app, name, async (archive) => {
        if (file !== '-') return replaceFile(file, archive, { temporary: `${file}.${process.pid}.partial` });
        for await (const chunk of archive) {
          io.writeOut(chunk);
          await io.written();
        }
      }),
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
  help: 'Fills a volume of a stopped app from a gzipped tar archive, from standard input with "-", or with -backup from a repository, which needs restic on this machine. The volume changes only after the whole archive has been unpacked, so its node needs room for both.',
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
    // The generator opens the source lazily, so that an error of the source always has a listener.
    async function* read(): AsyncIterable<Uint8Array> {
      if (repository === undefined) return yield* file === '-' ? io.input() : createReadStream(file);
      const restic = await Restic.open(repository, { environment: io.environment, signal: reading.signal });
      const own = volumeFile({ namespace: app.namespace, app: app.name, volume: name });
      const stored = chooseBackup(await restic.list(), wanted ?? '', own);
      const saved = parseVolumeFile(stored.file);
      if (saved === undefined) throw new Error(`${wanted} is not the backup of a volume`);
      origin = ` from ${describeBackup(stored)}`;
      yield* compressWithLabel(restic.read(stored), labelOf({ ...saved, name: saved.app }, saved.volume));
    }
    const next = await transfer(io, 'Error restoring the volume: ', (signal) =>
      restoreVolume({ client, report, signal }, app, name, { ...options, archive: read() }),
    ).finally(() => reading.abort());
    io.writeOut(`Restored the volume ${name}${origin}. ${next}\n`);
    return 0;
  },
});

function requireBoth([name = '', file = '']: readonly string[]): readonly [string, string] {
  if (name === '' || file === '') throw new UsageError('This command takes two arguments: <volume> <file>');
  return [name, file];
}

/** Refuses to overwrite a file, because an earlier archive may be the only good copy of the data. */
function requireNewFile(file: string): void {
  if (statSync(dirname(file), { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new UsageError(`${dirname(file)} is not a directory`);
  if (lstatSync(file, { throwIfNoEntry: false }) !== undefined)
    throw new UsageError(`${file} exists already. Name a new file, or "-" for standard output`);
}

const transfer = <T>(io: CliIo, prefix: string, work: (signal: AbortSignal) => Promise<T>): Promise<T> =>
  withErrorPrefix(prefix, async () => {
    const done = await untilInterrupted(io, async (signal) => ({ result: await work(signal) }));
    if (done === undefined) throw new Error('interrupted');
    return done.result;
  });
