import type { ApiClient, HostVolumeStub } from '@steppe/api';
import { parseAppVolume } from '@steppe/domain/internal';
import { createHash, randomBytes } from 'node:crypto';
import type { Strings, VolumeMount } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { sourcesOf } from './volume-fault.js';

export interface VolumePlan {
  readonly mounts: readonly VolumeMount[];
  /** Maps directories of the project to the mounts that they link to. */
  readonly links: Strings;
  readonly home: string | undefined;
}

/**
 * Returns the prefix of an app's host volumes. Policies can name only letters, digits and hyphens. The name that
 * follows the prefix has no `--`, so no two apps share a volume.
 */
export const volumePrefix = (app: string): string => `steppe-${app}--`;

/** Returns the name that a host volume has in the settings of its app. */
export const keyOf = (source: string): string => parseAppVolume(source)?.name ?? source;

export const volumesNamed = ({ volumes = [] }: AppState, source: string): readonly HostVolumeStub[] =>
  volumes.filter(({ Name }) => Name === source);

/**
 * Chooses the host volume for a name in the settings. Names are unique on a node, so a new one includes a hash of its
 * namespace.
 */
export function chooseSource(app: AppState, name: string, isPlain: boolean): string {
  const plain = `${volumePrefix(app.name)}${name}`;
  const scoped = `${plain}.${createHash('sha256').update(app.namespace).digest('hex').slice(0, 8)}`;
  const known = [
    ...app.versions.flatMap(sourcesOf),
    ...(app.volumes ?? []).map(({ Name }) => Name),
    ...app.record.Volumes.map(({ Source }) => Source),
  ].filter((source) => source === plain || (source.startsWith(`${plain}.`) && parseAppVolume(source) !== undefined));
  return known.find((source) => volumesNamed(app, source).length > 0) ?? known[0] ?? (isPlain ? plain : scoped);
}

/** Returns another name for a new volume, which no other namespace can predict. */
export const randomSource = (source: string): string => `${source.split('.', 1)[0]}.${randomBytes(4).toString('hex')}`;

export const isVolumeOf = (prefix: string, name: string): boolean =>
  name.startsWith(prefix) && !/^-|--/.test(name.slice(prefix.length));

export const listAppVolumes = async (client: ApiClient, prefix: string): Promise<readonly HostVolumeStub[]> =>
  (await client.get('/v1/volumes', { type: 'host' })).filter(({ Name }) => isVolumeOf(prefix, Name));
