import { errorMessage } from '@steppe/values';
import { posix } from 'node:path';
import { withOneOff, type OneOff } from '../apply/one-off-command.js';
import type { Session } from '../events.js';
import { COPIES_DIRECTORY } from '../helper/backup-copies.js';
import type { VolumeMount } from '../record/app-spec.js';
import type { DeployedApp } from '../record/app-state.js';
import { compressWithLabel, type Chunks } from './archive-label.js';
import { labelOf, MEMORY_MB, mountNamed, runHelper } from './volume-archive.js';
import { keyOf } from './volume-names.js';

/**
 * The directory of the copies as a task sees it. Volumes need the sandbox, where `/alloc` is the allocation's
 * directory.
 */
const COPIES = posix.join('/alloc', COPIES_DIRECTORY);
/** Sets `STEPPE_BACKUP_DIR` for a command. It uses the shell, because `env` may not be on the app's `PATH`. */
const AS_BACKUP = ['/bin/sh', '-c', `export STEPPE_BACKUP_DIR=${COPIES}; exec "$@"`, 'sh'];
/** This marker in the output distinguishes a failed `backup` command from a lost connection. */
const FAILED = 'steppe-backup-failed';

/**
 * Saves one volume as a compressed archive.
 * @param write - receives the archive, whose iterator throws if it is incomplete
 */
export async function saveVolume(
  session: Session,
  app: DeployedApp,
  name: string,
  write: (archive: Chunks) => Promise<void>,
): Promise<void> {
  const mount = mountNamed(app, name);
  await withPrepared(session, app, (read) => write(compressWithLabel(read(mount), labelOf(app, name))));
}

/**
 * Passes each volume to `store` as a plain tar archive, whose iterator throws if it is incomplete. The output of the
 * app's programs is reported as warnings, and is never part of an error.
 */
export const backUpVolumes = (
  session: Session,
  app: DeployedApp,
  store: (volume: string, tar: Chunks) => Promise<void>,
): Promise<void> =>
  withPrepared(session, app, async (read) => {
    for (const mount of app.spec.runtime.volumes) {
      const name = keyOf(mount.source);
      await store(
        name,
        withoutOutput(session, read(mount), () => `The files of the volume ${name} could not be read.`),
      );
    }
  });

/** Runs the `backup` command of the app, and holds its allocation while `use` reads volumes. */
async function withPrepared(
  session: Session,
  app: DeployedApp,
  use: (read: (mount: VolumeMount) => Chunks) => Promise<void>,
): Promise<void> {
  const { backup, runtime } = app.spec;
  const copiesOf = ({ source }: VolumeMount): string => posix.join(COPIES, keyOf(source));
  const memory = Math.max(MEMORY_MB, backup === undefined ? 0 : runtime.memory);
  await withOneOff(session, app, memory, async (oneOff) => {
    const run = (commandOf: OneOff['commandOf'], words: readonly string[]): Chunks => {
      const helperCommandOf: OneOff['commandOf'] = (args) => [...AS_BACKUP, ...commandOf(args)];
      return runHelper(session, { ...oneOff, helperCommandOf }, words, []);
    };
    if (backup !== undefined) {
      const directories = runtime.volumes.map(copiesOf).join(' ');
      const line = `mkdir -p ${directories} && /bin/sh -c "$1" >&2 </dev/null || { echo ${FAILED}; exit 1; }`;
      let problem = 'Its node has not run the "backup" command to its end, and may be lost or short of memory.';
      const output = run(oneOff.commandOf, ['/bin/sh', '-c', line, 'sh', backup]);
      for await (const chunk of withoutOutput(session, output, () => problem))
        if (Buffer.from(chunk).includes(FAILED)) problem = 'Its "backup" command has failed.';
    }
    await use((mount) =>
      run(oneOff.helperCommandOf, ['save', mount.destination, ...(backup === undefined ? [] : [copiesOf(mount)])]),
    );
  });
  if (!app.job.Stop && backup === undefined)
    session.report({
      type: 'warning',
      message: 'the app was not stopped, so files that it wrote meanwhile, as of a database, may not fit together',
    });
}

async function* withoutOutput({ report, signal }: Session, output: Chunks, problem: () => string): Chunks {
  try {
    yield* output;
  } catch (error) {
    signal?.throwIfAborted();
    for (const message of errorMessage(error).split('\n')) report({ type: 'warning', message });
    // oxlint-disable-next-line preserve-caught-error -- its message is the output
    throw new Error(problem());
  }
}
