import { restoreVolume, saveVolume } from '@steppe/apps/internal';
import { replaceFile } from '@steppe/runtime/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { createReadStream, lstatSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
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
  },
  takes: '<volume> <file>',
  help: 'Fills a volume of a stopped app from a gzipped tar archive, or from standard input with "-". The volume changes only after the whole archive has been unpacked, so its node needs room for both.',
  run: async ({ flags, args, io }) => {
    const [name, file] = requireBoth(args);
    if (file === '-' && io.isInputTerminal === true)
      throw new UsageError('An archive cannot come from a terminal: name a file');
    const { client, report, app } = await findApp(flags, io);
    // The file is opened only when somebody listens for its errors.
    async function* read(): AsyncIterable<Uint8Array> {
      yield* file === '-' ? io.input() : createReadStream(file);
    }
    const options = { archive: read(), replaces: flags.replace === true, allowsForeign: flags.foreign === true };
    const start = await transfer(io, 'Error restoring the volume: ', (signal) =>
      restoreVolume({ client, report, signal }, app, name, options),
    );
    io.writeOut(`Restored the volume ${name}. ${start} starts the app.\n`);
    return 0;
  },
});

function requireBoth([name = '', file = '']: readonly string[]): readonly [string, string] {
  if (name === '' || file === '') throw new UsageError('This command takes two arguments: <volume> <file>');
  return [name, file];
}

/** An earlier archive may be the only good copy of the data. */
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
