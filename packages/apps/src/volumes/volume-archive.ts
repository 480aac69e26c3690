import { abortable } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import { randomUUID } from 'node:crypto';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { constraintsOf } from '../jobs/app-runtime.js';
import type { VolumeMount } from '../record/app-spec.js';
import type { DeployedApp } from '../record/app-state.js';
import { readLabel, type Chunks } from './archive-label.js';
import { findTarget } from './find-target.js';
import { createSuccessor, listDynamicVolumes } from './host-volumes.js';
import { problemText, volumeProblem } from './own-volumes.js';
import { restoreVolumes } from './restore-volumes.js';
import { readVolumeStatus } from './volume-files.js';
import { keyOf } from './volume-names.js';

/** A tar archive without entries has only zeros, of which tar writes at most this many. */
const EMPTY_ARCHIVE = Buffer.alloc(10_240);

/** A tar archive, with the label of the volume that it was saved from. */
export interface LabeledArchive {
  readonly label: string | undefined;
  readonly tar: Chunks;
  /** Says where the archive comes from. */
  readonly source: string;
}

interface Restoring {
  readonly open: () => Promise<LabeledArchive>;
  /** Whether the volume may already have files, which are then deleted. */
  readonly replaces: boolean;
  /** Whether files may also be replaced by an archive that was not saved from this volume. */
  readonly allowsForeign: boolean;
  /** Whether to give up the volume of a removed node, and create a new one. */
  readonly allowsNew: boolean;
}

/** Opens a gzipped tar archive. One without a label must have entries, because it is probably a mistake otherwise. */
export async function openArchive(archive: Chunks, source: string): Promise<LabeledArchive> {
  const { label, chunks } = await readLabel(archive);
  async function* tar(): Chunks {
    let isEmpty = label === undefined;
    // An error destroys the last stream, and so reaches the loop.
    for await (const chunk of pipeline(chunks, createGunzip({ chunkSize: 1 << 18 }), () => undefined)) {
      isEmpty &&= EMPTY_ARCHIVE.subarray(0, chunk.length).equals(chunk);
      yield chunk;
    }
    if (isEmpty) throw new Error('the archive has no files');
  }
  return { label, tar: tar(), source };
}

/** Restores one volume of a stopped app. */
export async function restoreVolume(
  session: Session,
  app: DeployedApp,
  name: string,
  { open, replaces, allowsForeign, allowsNew }: Restoring,
): Promise<void> {
  const { client, signal } = session;
  const { source } = mountNamed(app, name);
  if (!app.job.Stop)
    throw appError(
      'APP_REFUSED',
      'Files cannot be restored under a running app. Stop it with `steppe app stop` first.',
    );
  const all = await listDynamicVolumes(client, app.namespace, (each) => isMounted(app, each.name));
  const nodes = await client.get('/v1/nodes', {});
  const target = findTarget(
    all.filter((each) => each.name === source),
    nodes,
  );
  const problem = target.volume === undefined ? volumeProblem(app, source) : undefined;
  if (problem !== undefined && !allowsNew) throw appError('APP_REFUSED', problemText(problem));
  const status = target.volume && (await readVolumeStatus(session, target.volume));
  if (status?.IsEmpty === false && !replaces && !status.IsHeld)
    throw appError(
      'APP_REFUSED',
      'The volume has files. To delete them in favour of those of the archive, add -replace.',
    );

  const archive = await (signal ? abortable(open(), signal) : open());
  const { label } = archive;
  if (label !== labelOf(app, name) && !allowsForeign) {
    const origin =
      label === undefined ? 'not from `steppe app volume save`' : `from ${oneLine(label)}, not ${labelOf(app, name)}`;
    if (status?.IsEmpty === false)
      throw appError('APP_REFUSED', `The archive is ${origin}. To replace the files with it anyway, add -foreign.`);
    session.report({ type: 'warning', message: `the archive is ${origin}` });
  }
  const { predecessor } = target;
  // All volumes of an app are on one node.
  const nodeId = all.find((each) => nodes.some(({ ID }) => ID === each.nodeId))?.nodeId ?? '';
  const lost = predecessor ?? { name: source, namespace: app.namespace, origin: randomUUID() };
  const volume = target.volume ?? (await createSuccessor(client, lost, nodeId, constraintsOf(app.spec.runtime)));
  await restoreVolumes({ ...session, clientFor: () => client }, [
    { volume, predecessor, read: () => archive.tar, source: archive.source },
  ]);
}

const isMounted = ({ spec }: DeployedApp, name: string): boolean =>
  spec.runtime.volumes.some(({ source }) => source === name);

export const labelOf = (app: Pick<DeployedApp, 'namespace' | 'name'>, name: string): string =>
  `${app.namespace}/${app.name}/${name}`;

export function mountNamed({ spec: { runtime } }: DeployedApp, name: string): VolumeMount {
  const mount = runtime.volumes.find(({ source }) => keyOf(source) === name);
  if (mount !== undefined) return mount;
  const names = runtime.volumes.map(({ source }) => keyOf(source)).join(', ');
  throw appError('APP_SETTING_INVALID', `The app has no volume "${name}"; it has ${names || 'none'}`);
}
