import { errorMessage } from '@steppe/values';
import { PassThrough } from 'node:stream';
import { execIn } from '#workstation';
import { hasEnded } from '../apply/batch-allocation.js';
import { withOneOff } from '../apply/one-off-command.js';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { BACKUP_OUTCOMES, COPIES_DIRECTORY } from '../helper/backup-copies.js';
import { APP_TASK } from '../jobs/app-runtime.js';
import type { DeployedApp } from '../record/app-state.js';
import { compressWithLabel, type Chunks } from './archive-label.js';
import { addressOf } from './host-volumes.js';
import { requireVolumes } from './own-volumes.js';
import { labelOf, mountNamed } from './volume-archive.js';
import { readVolume } from './volume-files.js';
import { keyOf, volumesNamed } from './volume-names.js';

const MIN_MEMORY_MB = 128;
const OUTCOMES: ReadonlyMap<string, string> = new Map(Object.entries(BACKUP_OUTCOMES));
const UNFINISHED = 'Its node has not run the "backup" command to its end, and may be lost or short of memory.';

/**
 * Reads a volume of the app by its source, as a tar archive whose iterator throws if it is incomplete.
 * @param onTorn - is told why the files may not fit together, before the archive ends
 */
type VolumeReader = (source: string, onTorn: (reason: string) => void) => Chunks;

/**
 * Saves one volume as a compressed archive.
 * @param write - receives the archive, whose iterator throws if it is incomplete or may be torn
 */
export async function saveVolume(
  session: Session,
  app: DeployedApp,
  name: string,
  write: (archive: Chunks) => Promise<void>,
): Promise<void> {
  const { source } = mountNamed(app, name);
  const refuse = (reason: string): never => {
    throw appError(
      'APP_REFUSED',
      `The copy may not be consistent, because ${reason}. Try again, stop the app, or give it a "backup" command.`,
    );
  };
  await withAppVolumes(session, app, (read) => write(compressWithLabel(read(source, refuse), labelOf(app, name))));
}

/**
 * Runs the `backup` command of an app, if it has one, and keeps its copies while `use` reads volumes. The output of the
 * command is reported as warnings, and is never part of an error.
 */
export async function withAppVolumes(
  session: Session,
  app: DeployedApp,
  use: (read: VolumeReader) => Promise<void>,
): Promise<void> {
  const { backup, runtime } = app.spec;
  const readerFor =
    (allocId?: string): VolumeReader =>
    (source, onTorn) => {
      const [volume] = volumesNamed(app, source);
      if (volume === undefined) throw appError('APP_REFUSED', `This token may not list the volume ${source}.`);
      const copies = allocId && `${allocId}/${COPIES_DIRECTORY}/${keyOf(source)}`;
      return readVolume(session, addressOf(volume), { copies, onReport: ({ Torn }) => Torn && onTorn(Torn) });
    };
  requireVolumes(app, app.spec);
  if (backup === undefined) return use(readerFor());
  await withOneOff(session, app, Math.max(MIN_MEMORY_MB, runtime.memory), async ({ allocation, helperCommandOf }) => {
    const { ID: id, Namespace } = allocation;
    if (hasEnded(allocation))
      throw new Error(`Its allocation could not start; see \`steppe alloc status -namespace=${Namespace} ${id}\`.`);
    const words = helperCommandOf(['backup', backup, ...runtime.volumes.map(({ source }) => keyOf(source))]);
    // The helper prints the outcome, and then keeps the allocation until its input ends.
    const input = new PassThrough();
    const output = execIn(session, { id, task: APP_TASK, words }, input);
    const warn = (error: unknown): undefined => {
      session.signal?.throwIfAborted();
      for (const message of errorMessage(error).split('\n')) session.report({ type: 'warning', message });
    };
    try {
      const outcome = await output.next().catch(warn);
      const problem = OUTCOMES.get(Buffer.from(outcome?.value ?? '').toString()) ?? UNFINISHED;
      if (problem !== '') throw new Error(problem);
      await use(readerFor(id));
    } finally {
      input.end();
      await output.next().catch(() => undefined);
    }
  });
}
