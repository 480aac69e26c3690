import { COMMAND_PART, partId } from '@steppe/domain/apps/internal';
import { abortable } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import { execIn } from '#workstation';
import { hasEnded } from '../apply/batch-allocation.js';
import { withOneOff, type OneOff } from '../apply/one-off-command.js';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { UNCHANGED } from '../helper/volume-files.js';
import { APP_TASK } from '../jobs/app-runtime.js';
import type { VolumeMount } from '../record/app-spec.js';
import type { DeployedApp } from '../record/app-state.js';
import { listAppAllocations } from '../status/app-allocations.js';
import { acceptVolume } from '../status/backup-record.js';
import { readLabel, type Chunks } from './archive-label.js';
import { withoutRestoreMarks, markUnrestored, markRestored, replaceLostVolumes } from './lost-volumes.js';
import { keyOf } from './volume-names.js';

export const MEMORY_MB = 128;

interface Restoring {
  readonly archive: Chunks;
  /** Whether the volume may already have files, which are then deleted. */
  readonly replaces: boolean;
  /** Whether files may also be replaced by an archive that was not saved from this volume. */
  readonly allowsForeign: boolean;
  /** Whether to give up the volumes of a removed node, and create new ones. */
  readonly allowsNew: boolean;
}

/**
 * Restores a volume from an archive. The volume changes only after the whole archive has been unpacked.
 * @returns a sentence with the next step for the user
 */
export async function restoreVolume(
  session: Session,
  app: DeployedApp,
  name: string,
  { archive, replaces, allowsForeign, allowsNew }: Restoring,
): Promise<string> {
  const { source, destination } = mountNamed(app, name);
  await requireUnused(session, app);
  const { label, chunks } = await (session.signal ? abortable(readLabel(archive), session.signal) : readLabel(archive));
  if (label !== labelOf(app, name) && !allowsForeign) {
    const origin =
      label === undefined ? 'not from `steppe app volume save`' : `from ${oneLine(label)}, not ${labelOf(app, name)}`;
    if (replaces)
      throw appError('APP_REFUSED', `The archive is ${origin}. To replace the files with it anyway, add -foreign.`);
    session.report({ type: 'warning', message: `the archive is ${origin}` });
  }
  const args = ['restore', destination, ...(replaces ? ['replace'] : []), ...(label === undefined ? [] : ['saved'])];
  const target = allowsNew ? await replaceLostVolumes(session, app) : app;
  await withOneOff(session, withoutRestoreMarks(target), MEMORY_MB, async (oneOff) => {
    let recording: Promise<boolean> | undefined;
    let hasFailed = false;
    // The files are swapped after the last chunk. The app is checked again before that, because somebody may have
    // started it during a long transfer.
    const input = beforeLast(chunks, async () => {
      if (hasFailed) return;
      await (recording = markUnrestored(session, target, source));
      await requireUnused(session, app, oneOff.allocation.ID);
    });
    let output = '';
    try {
      for await (const chunk of runHelper(session, oneOff, args, input)) output += Buffer.from(chunk).toString();
    } catch (error) {
      hasFailed = true;
      const isRecorded = await recording?.catch(() => false);
      if (isRecorded === true && output.includes(UNCHANGED)) await markRestored(session, target, source);
      throw error;
    }
  });
  const unrestored = await markRestored(session, target, source);
  await acceptVolume(session.client, app.name, name);
  return unrestored.length > 0
    ? `The app can start when these are restored too: ${unrestored.join(', ')}.`
    : '`steppe app start` starts the app.';
}

export const labelOf = (app: Pick<DeployedApp, 'namespace' | 'name'>, name: string): string =>
  `${app.namespace}/${app.name}/${name}`;

export function mountNamed({ spec: { runtime } }: DeployedApp, name: string): VolumeMount {
  const mount = runtime.volumes.find(({ source }) => keyOf(source) === name);
  if (mount !== undefined) return mount;
  const names = runtime.volumes.map(({ source }) => keyOf(source)).join(', ');
  throw appError('APP_SETTING_INVALID', `The app has no volume "${name}"; it has ${names || 'none'}`);
}

async function requireUnused({ client }: Session, app: DeployedApp, own?: string): Promise<void> {
  const { name } = app;
  if (!(await client.get('/v1/job/{id}', { id: name })).Stop)
    throw appError(
      'APP_REFUSED',
      'Files cannot be restored under a running app. Stop it with `steppe app stop` first.',
    );
  for (const { ID, JobID, ClientStatus } of await listAppAllocations(client, name)) {
    if (ID === own || !['pending', 'running'].includes(ClientStatus)) continue;
    // A stopped one-off command is ignored, because its allocation outlives it for a moment.
    if (JobID.startsWith(partId(name, `${COMMAND_PART}/`)) && (await client.get('/v1/job/{id}', { id: JobID })).Stop)
      continue;
    throw appError('APP_REFUSED', `The job "${JobID}" still uses the volume. Try again when it has ended.`);
  }
}

async function* beforeLast(chunks: Chunks, check: () => Promise<void>): Chunks {
  let held: Uint8Array | undefined;
  for await (const chunk of chunks) {
    if (held !== undefined) yield held;
    held = chunk;
  }
  await check();
  if (held !== undefined) yield held;
}

/** Runs the helper in an allocation and yields its standard output. Throws if it fails. */
export async function* runHelper(
  session: Session,
  { allocation, helperCommandOf }: OneOff,
  args: readonly string[],
  input: Chunks | readonly never[],
): Chunks {
  const { ID: id, Namespace } = allocation;
  if (hasEnded(allocation))
    throw new Error(`Its allocation could not start; see \`steppe alloc status -namespace=${Namespace} ${id}\`.`);
  yield* execIn(session, { id, task: APP_TASK, words: helperCommandOf(args) }, input);
}
