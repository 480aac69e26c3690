import { UnexpectedResponse, type ApiClient, type Constraint } from '@steppe/api';
import { statusOf } from '@steppe/api/internal';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { join, posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { untilReady } from '#workstation';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { constraintsOf, VOLUME_ACCESS } from '../jobs/app-runtime.js';
import { attributes, block } from '../jobs/hcl-text.js';
import { isFile } from '../project/node-command.js';
import { updateRecord } from '../record/app-record.js';
import type { Runtime, Strings, VolumeMount } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { addressOf, NOBODY, type VolumeAddress } from './host-volumes.js';
import { problemText, volumeProblem } from './own-volumes.js';
import {
  chooseSource,
  keyOf,
  listAppVolumes,
  randomSource,
  volumePrefix,
  volumesNamed,
  type VolumePlan,
} from './volume-names.js';

/** How many volumes that an app no longer mounts stay in its record. */
const MAX_FORMER = 20;
const SANDBOX_PATHS = /^\/(?:local|alloc|secrets|proc|dev|tmp|usr|etc|bin|sbin|lib|lib64|volumes|\.steppe)(?:\/|$)/;

/**
 * Plans the mounts of an app.
 * @param volumes - the setting that maps each name to an absolute path, a directory of the project, or `~`
 */
export function planVolumes(app: AppState, volumes: Strings, project: string, isStaged: boolean): VolumePlan {
  const isPlain = app.namespace === 'default' || isStaged;
  const all = Object.entries(volumes).map(([name, given]) => {
    const path = posix.normalize(given).replace(/\/$/, '');
    if (name.includes('--'))
      throw appError('APP_REFUSED', `The name of the volume "${name}" cannot have two hyphens in a row.`);
    if (SANDBOX_PATHS.test(path))
      throw appError(
        'APP_REFUSED',
        `The volume "${name}" cannot be at ${path}, which belongs to the sandbox. Use a path such as /data.`,
      );
    return {
      name,
      path,
      source: chooseSource(app, name, isPlain),
      destination: path.startsWith('/') ? path : `/volumes/${name}`,
    };
  });
  for (const each of all) {
    const outer = all.find((other) => other !== each && `${each.path}/`.startsWith(`${other.path}/`));
    if (outer !== undefined)
      throw appError('APP_REFUSED', `The volume "${each.name}" cannot be inside of the volume "${outer.name}".`);
  }
  const inProject = all.filter(({ path }) => !/^[/~]/.test(path));
  const file = inProject.find(({ path }) => isFile(join(project, path)))?.path;
  if (file !== undefined)
    throw appError(
      'APP_PROJECT_INVALID',
      `A volume is a directory, but ${file} is a file. Move it into a directory, and name that.`,
    );
  return {
    mounts: all.map(({ source, destination }) => ({ source, destination })),
    links: Object.fromEntries(inProject.map(({ path, destination }) => [path, destination])),
    home: all.find(({ path }) => path === '~')?.destination,
  };
}

interface Creation {
  readonly name: string;
  readonly constraints: readonly Constraint[];
  readonly nodeId?: string | undefined;
}

/** Creates a volume for a sandboxed task, and waits for it. @returns the ID of its node */
export function createVolume(client: ApiClient, { name, constraints, nodeId }: Creation): Promise<string> {
  const Volume = {
    Name: name,
    PluginID: 'mkdir',
    NodeID: nodeId ?? '',
    Constraints: constraints,
    RequestedCapabilities: [VOLUME_ACCESS],
    Parameters: { mode: '0700', uid: NOBODY, gid: NOBODY },
  } as const;
  return withErrorPrefix(`Error creating the volume ${name}: `, async () => {
    const { Volume: created } = await client.put('/v1/volume/host/create', {}, { Volume });
    await untilReady(client, created);
    return created.NodeID;
  });
}

/**
 * Creates the volumes that an app lacks, all on one node, and records them. The plan has already allowed replacing the
 * volumes that `app` shows as lost.
 * @returns the app's mounts, with a new source for each volume whose name another namespace has taken
 */
export async function ensureVolumes(
  session: Session,
  app: AppState,
  runtime: Runtime,
): Promise<readonly VolumeMount[]> {
  const { client, report } = session;
  const sources = runtime.volumes.map(({ source }) => source);
  if (sources.length === 0) return [];
  // The volumes are listed again, because the build may have taken minutes.
  let now = await withCurrentVolumes(client, app);
  const lost = sources.flatMap((source) => {
    const problem = volumeProblem(now, source);
    if (problem !== undefined && (problem.kind === 'duplicate' || volumeProblem(app, source) === undefined))
      throw appError('APP_REFUSED', problemText(problem));
    return problem?.kind === 'unavailable' ? volumesNamed(now, source) : [];
  });
  for (const volume of lost) await abandonVolume(session, addressOf(volume));
  now = await recordVolumes(client, { ...now, volumes: now.volumes?.filter((each) => !lost.includes(each)) }, sources);
  const absent = sources.filter((source) => volumesNamed(now, source).length === 0);
  if (absent.length === 0) return runtime.volumes;
  let nodeId = now.volumes?.find(({ Name }) => sources.includes(Name))?.NodeID;
  for (const planned of absent) {
    const at = sources.indexOf(planned);
    const create = (name: string): Promise<string> =>
      createVolume(client, { name, constraints: constraintsOf(runtime), nodeId });
    const announce = async (name: string): Promise<string> => {
      sources[at] = name;
      now = await recordVolumes(client, now, sources);
      return name;
    };
    try {
      nodeId = await create(planned);
    } catch (error) {
      // A refusal may mean that another namespace has the name on that node, which this token cannot see. So a random
      // name is tried next.
      now = await withCurrentVolumes(client, now);
      if (!isRefused(error) || volumesNamed(now, planned).length > 0) throw error;
      nodeId = await create(await announce(randomSource(planned))).catch(async (second: unknown) => {
        if (!isRefused(second)) throw second;
        await announce(planned);
        throw error;
      });
      report({ type: 'notice', message: `The name ${planned} was refused; another namespace may have taken it.` });
    }
    const message = `Created the empty volume ${sources[at]} on node ${oneLine(nodeId.slice(0, 8))}. The app runs only there, and is down while that node is.`;
    report({ type: 'notice', message });
  }
  now = await withCurrentVolumes(client, now);
  // Somebody may have created or deleted a volume meanwhile.
  const [problem] = sources.flatMap((source) => volumeProblem(now, source) ?? []);
  if (problem !== undefined) throw appError('APP_REFUSED', problemText(problem));
  await recordVolumes(client, now, sources);
  return runtime.volumes.map((mount, at) => ({ ...mount, source: sources[at] ?? mount.source }));
}

const isRefused = (error: unknown): boolean =>
  error instanceof Error && error.cause instanceof UnexpectedResponse && error.cause.code === 'VOLUME_REFUSED';

const withCurrentVolumes = async (client: ApiClient, app: AppState): Promise<AppState> => ({
  ...app,
  volumes: await withErrorPrefix('Error listing the volumes: ', () => listAppVolumes(client, volumePrefix(app.name))),
});

/** Stores the app's volumes in its record. An entry without an ID lets the servers create that volume. */
async function recordVolumes(client: ApiClient, app: AppState, sources: readonly string[]): Promise<AppState> {
  const Volumes = [
    ...sources.map((Source) => {
      const { ID = '', NodeID = '' } = volumesNamed(app, Source)[0] ?? {};
      return { Name: keyOf(Source), Source, ID, NodeID };
    }),
    ...app.record.Volumes.filter(({ Source, ID }) => ID !== '' && !sources.includes(Source)).slice(0, MAX_FORMER),
  ];
  if (isDeepStrictEqual(Volumes, app.record.Volumes)) return app;
  await updateRecord(client, app, { Volumes });
  return { ...app, record: { ...app.record, Volumes } };
}

/**
 * Deletes the registration of a lost or moved volume, so that its node does not offer it if it returns. With `force`, no file is
 * deleted.
 */
export async function abandonVolume(
  { client, report }: Session,
  { id, name: Name, namespace: Namespace, nodeId: NodeID }: VolumeAddress,
): Promise<void> {
  const { HostPath } = await client.get('/v1/volume/host/{id}', { id });
  await client.delete('/v1/volume/host/{id}', { id, force: true }).catch((cause: unknown) => {
    if (statusOf(cause) !== 403) throw cause;
    throw appError(
      'APP_REFUSED',
      `This token may not give up the volume ${Name}. Run \`steppe volume delete -type=host -force -namespace=${Namespace} ${id}\` with another, and repeat this command.`,
    );
  });
  const message = `Gave up the volume ${Name} on node ${NodeID.slice(0, 8)}. Any files stay in ${HostPath} there.`;
  report({ type: 'notice', message });
}

/** Prints a volume as a file for `steppe volume create`. */
export const volumeText = (name: string, constraints: readonly Constraint[]): string =>
  `${[
    attributes({ name, type: 'host', plugin_id: 'mkdir' }),
    ...constraints.map(({ LTarget: attribute, Operand: operator, RTarget: value }) =>
      block('constraint', attributes({ attribute, operator, value })),
    ),
    block(
      'capability',
      attributes({ access_mode: VOLUME_ACCESS.AccessMode, attachment_mode: VOLUME_ACCESS.AttachmentMode }),
    ),
    block('parameters', attributes({ mode: '0700', uid: NOBODY, gid: NOBODY })),
  ].join('\n\n')}\n`;
