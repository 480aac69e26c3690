import type { KnownVolume } from '@steppe/apps/internal';
import type { Environment } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import { isAbsolute } from 'node:path';
import { escape, unescape } from 'node:querystring';

const REQUIRED_FOR_S3 = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'] as const;
/** The variables with which restic reaches the storage. */
const CREDENTIAL_VARIABLES = [...REQUIRED_FOR_S3, 'AWS_SESSION_TOKEN', 'AWS_DEFAULT_REGION'];

/** A restic repository, with the secrets that open it. */
export interface Repository {
  /** The address contains no secret, so messages may quote it. */
  readonly url: string;
  readonly passphrase: string;
  /** Environment variables for restic. Only the names in `CREDENTIAL_VARIABLES` are passed on. */
  readonly credentials: Readonly<Record<string, string>>;
}

/**
 * The name of the file of `steppe backup` in a repository. Names are flat, because restic 0.14 takes no path for its
 * input.
 */
export const CLUSTER_FILE = 'cluster.backup';

export interface VolumeName {
  readonly namespace: string;
  readonly app: string;
  readonly volume: string;
}

/** The name of a volume's plain tar archive. No part can contain a plus sign. */
export const volumeFile = ({ namespace, app, volume }: VolumeName): string =>
  `volume+${namespace}+${app}+${volume}.tar`;

export function parseVolumeFile(file: string): VolumeName | undefined {
  const [, namespace, app, volume] = /^volume\+([^+]+)\+([^+]+)\+([^+]+)\.tar$/.exec(file) ?? [];
  return namespace === undefined || app === undefined || volume === undefined ? undefined : { namespace, app, volume };
}

/** The name of the copy of the ingress's Traefik. */
export const TRAEFIK_FILE = 'traefik';

interface HostVolumeName extends Pick<KnownVolume, 'namespace' | 'name' | 'origin'> {
  /** Whether the file is an archive of the volume, or the output of its job's action. */
  readonly kind: 'tar' | 'dump';
}

/** The name of the backup of a volume that belongs to no app. Its origin stays the same when it moves. */
export const hostVolumeFile = (volume: Omit<HostVolumeName, 'kind'>, kind: HostVolumeName['kind']): string =>
  `host+${[volume.namespace, volume.name, volume.origin].map((part) => escape(part)).join('+')}.${kind}`;

export function parseHostVolumeFile(file: string): HostVolumeName | undefined {
  const [, namespace, name = '', origin = '', kind] = /^host\+([^+]*)\+([^+]+)\+([^+]+)\.(tar|dump)$/.exec(file) ?? [];
  if (namespace === undefined) return undefined;
  const parts = { namespace: unescape(namespace), name: unescape(name), origin: unescape(origin) };
  return { ...parts, kind: kind === 'dump' ? kind : 'tar' };
}

/** Picks the named environment variables that have a value. */
export const variablesIn = (
  environment: Environment,
  names: readonly string[] = CREDENTIAL_VARIABLES,
): Record<string, string> =>
  Object.fromEntries(names.flatMap((name) => (environment[name] ? [[name, environment[name]]] : [])));

/** Throws if an address or its credentials cannot work. The check needs neither restic nor the network. */
export function checkRepository({ url, credentials }: Omit<Repository, 'passphrase'>): void {
  if (isAbsolute(url)) return;
  // The address is not quoted, because a wrong one may contain a password.
  if (!/^s3:(?:https?:\/\/)?[\w.:[\]-]+\/[\w.-][^\s@]*$/.test(url))
    throw new Error('The repository must be s3:https://HOST/BUCKET, with an optional path, or an absolute directory');
  // Without credentials, restic would use those of the machine, from the metadata service of its cloud.
  const missing = REQUIRED_FOR_S3.filter((name) => !credentials[name]);
  if (missing.length > 0) throw new Error(`The repository ${url} needs credentials: set ${missing.join(' and ')}`);
}

/** Names the content of a file in a repository, such as `volume default/shop/data`. */
export function contentOf(file: string): string {
  const name = parseVolumeFile(file);
  if (name !== undefined) return oneLine(`volume ${name.namespace}/${name.app}/${name.volume}`);
  const host = parseHostVolumeFile(file);
  if (host !== undefined)
    return oneLine(`${host.kind === 'dump' ? 'dump' : 'volume'} ${host.namespace && `${host.namespace}/`}${host.name}`);
  return file === CLUSTER_FILE ? 'cluster' : file === TRAEFIK_FILE ? 'program traefik' : oneLine(file);
}

/** Like {@link contentOf}, for use within a sentence. */
export const describeFile = (file: string): string =>
  contentOf(file) === oneLine(file) ? oneLine(file) : `the ${contentOf(file)}`;
