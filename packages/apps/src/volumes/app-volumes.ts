import type { ApiClient, HostVolumeStub } from '@steppe/api';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { posix } from 'node:path';
import { appError } from '../errors.js';
import { messagesTo, type Session } from '../events.js';
import { attributes, block, constraint } from '../jobs/hcl-text.js';
import type { AppSpec, Runtime, Strings, VolumeMount } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { untilReady } from './host-volumes.js';

/** The user of sandboxed tasks. */
const NOBODY = '65534';
const OF_THE_SANDBOX = /^\/(?:local|alloc|secrets|proc|dev|tmp|usr|etc|bin|sbin|lib|lib64|volumes|\.steppe)(?:\/|$)/;

/** Policies can name only letters, digits and hyphens. The names after it have no `--`, so no two apps share a volume. */
export const volumePrefix = (app: string): string => `steppe-${app}--`;

export interface VolumePlan {
  readonly mounts: readonly VolumeMount[];
  /** Directories of the project, with the mounts that they lead to. */
  readonly links: Strings;
  readonly home: string | undefined;
}

/** @param volumes - the setting: absolute paths, directories of the project or `~`, by name */
export function planVolumes({ name: app }: Pick<AppState, 'name'>, volumes: Strings): VolumePlan {
  const all = Object.entries(volumes).map(([name, given]) => {
    const path = posix.normalize(given).replace(/\/$/, '');
    if (name.includes('--'))
      throw appError('APP_REFUSED', `The name of the volume "${name}" cannot have two hyphens in a row.`);
    if (OF_THE_SANDBOX.test(path))
      throw appError(
        'APP_REFUSED',
        `The volume "${name}" cannot be at ${path}, which belongs to the sandbox. Use a path such as /data.`,
      );
    return {
      name,
      path,
      source: `${volumePrefix(app)}${name}`,
      destination: path.startsWith('/') ? path : `/volumes/${name}`,
    };
  });
  for (const each of all) {
    const outer = all.find((other) => other !== each && `${each.path}/`.startsWith(`${other.path}/`));
    if (outer !== undefined)
      throw appError('APP_REFUSED', `The volume "${each.name}" cannot be inside of the volume "${outer.name}".`);
  }
  const inProject = all.filter(({ path }) => !/^[/~]/.test(path));
  return {
    mounts: all.map(({ source, destination }) => ({ source, destination })),
    links: Object.fromEntries(inProject.map(({ path, destination }) => [path, destination])),
    home: all.find(({ path }) => path === '~')?.destination,
  };
}

export const isVolumeOf = (prefix: string, name: string): boolean =>
  name.startsWith(prefix) && !/^-|--/.test(name.slice(prefix.length));

export const listAppVolumes = async (client: ApiClient, prefix: string): Promise<readonly HostVolumeStub[]> =>
  (await client.get('/v1/volumes', { type: 'host' })).filter(({ Name }) => isVolumeOf(prefix, Name));

/** The attributes that a node must have, with an operator and a value for each. */
export type Requirements = readonly (readonly [attribute: string, operator: string, value: string])[];

export const requirementsOf = ({ isolation, platform }: Runtime): Requirements => [
  ['driver.node.isolation', 'set_contains', isolation],
  ...(platform?.split('/').map((value, at) => [at === 0 ? 'kernel.name' : 'cpu.arch', '=', value] as const) ?? []),
];

interface Creation {
  readonly name: string;
  readonly requirements: Requirements;
  readonly nodeId?: string | undefined;
}

/** Creates a volume for a sandboxed task, and waits for it. @returns the ID of its node */
export function createVolume(client: ApiClient, { name, requirements, nodeId }: Creation): Promise<string> {
  const Volume = {
    Name: name,
    PluginID: 'mkdir',
    NodeID: nodeId ?? '',
    Constraints: requirements.map(([attribute, Operand, RTarget]) => ({
      LTarget: `\${attr.${attribute}}`,
      Operand,
      RTarget,
    })),
    RequestedCapabilities: [{ AccessMode: 'single-node-multi-writer', AttachmentMode: 'file-system' }],
    Parameters: { mode: '0700', uid: NOBODY, gid: NOBODY },
  } as const;
  return withErrorPrefix(`Error creating the volume ${name}: `, async () => {
    const { Volume: created } = await client.put('/v1/volume/host/create', {}, { Volume });
    await untilReady(client, created);
    return created.NodeID;
  });
}

/** Creates those of an app's volumes that do not exist, all on one node. */
export async function ensureVolumes({ client, report }: Session, _app: AppState, runtime: Runtime): Promise<void> {
  if (runtime.volumes.length === 0) return;
  const list = (): Promise<readonly HostVolumeStub[]> =>
    withErrorPrefix('Error listing the volumes: ', () => listAppVolumes(client, volumePrefix(runtime.name)));
  const known = await list();
  let nodeId = known.find(({ Name }) => runtime.volumes.some(({ source }) => source === Name))?.NodeID;
  for (const { source: name } of runtime.volumes.filter(({ source }) => !known.some(({ Name }) => Name === source))) {
    nodeId = await createVolume(client, { name, requirements: requirementsOf(runtime), nodeId });
    messagesTo(
      report,
      'notice',
    )(
      `Created the empty volume ${name} on node ${oneLine(nodeId.slice(0, 8))}. The app runs only there, and is down while that node is.`,
    );
  }
  const all = await list();
  const twice = runtime.volumes.find(({ source }) => all.filter(({ Name }) => Name === source).length > 1);
  // Two first deployments at once can cause this.
  if (twice !== undefined)
    throw appError(
      'APP_REFUSED',
      `Several nodes have a volume ${twice.source}, so the data would be split. Find them with \`steppe volume status -type=host\`, and delete the spare ones.`,
    );
}

/** A volume as a file for `steppe volume create`. */
export const volumeText = (name: string, requirements: Requirements): string =>
  `${[
    attributes({ name, type: 'host', plugin_id: 'mkdir' }),
    ...requirements.map((each) => constraint(...each)),
    block('capability', attributes({ access_mode: 'single-node-multi-writer', attachment_mode: 'file-system' })),
    block('parameters', attributes({ mode: '0700', uid: NOBODY, gid: NOBODY })),
  ].join('\n\n')}\n`;

/** Part of a plan. @returns warnings */
export const judgeVolumes = (
  app: AppState,
  { runtime }: AppSpec,
  _options: { readonly allowsNew: boolean },
): readonly string[] =>
  (app.spec?.runtime.volumes ?? [])
    .filter((old) => !runtime.volumes.some(({ source }) => source === old.source))
    .map(
      ({ source }) =>
        `the app no longer mounts the volume ${source}. Its data stays until you delete it with \`steppe volume delete\``,
    );
