// Reads the stored ingress without trusting it. Any token with rights in the ingress's namespace can write its job and
// volumes, while these commands run with a management token. They therefore adopt only what gives such a writer no new
// rights.
import type { ApiClient, HostVolumeStub, Job } from '@steppe/api';
import { isRefusal, unlessMissing } from '@steppe/api/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { goQuote } from '@steppe/values';
import { wildcardMatcher, withErrorPrefix } from '@steppe/values/internal';
import { CERTIFICATES, INGRESS, ingressSettingsOf, servedBy, type IngressSettings } from '#ingress-job';
import { appError } from '../errors.js';
import type { IngressSession } from './ingress-session.js';

const NAMESPACE_NAME = /^[a-zA-Z0-9-]{1,128}$/;
const VOLUME_NAME = /^certificates(?:-[0-9a-f]{8})?$/;
const FALLBACK_MEMORY_MB = 256;

export interface StoredIngress {
  readonly job: Job | undefined;
  /** Whether the job or the ACL policy names the session's namespace. */
  readonly isEnabled: boolean;
  /** Whether both the job and the ACL policy name the session's namespace. */
  readonly isServed: boolean;
  /** The other namespaces that both the job and the ACL policy name. */
  readonly others: readonly string[];
}

export async function readStoredIngress({ client, namespace, report }: IngressSession): Promise<StoredIngress> {
  if (namespace === '*') throw appError('APP_SETTING_INVALID', 'Name one namespace with -namespace');
  const [job, patterns] = await withErrorPrefix('Error reading the ingress, which needs a management token: ', () =>
    Promise.all([unlessMissing(client.get('/v1/job/{id}', INGRESS_JOB)), readPolicy(client)]),
  );
  const listed = servedBy(job);
  const allowed = listed.filter(
    (name) => NAMESPACE_NAME.test(name) && patterns.some((each) => wildcardMatcher(each)(name)),
  );
  const dropped = listed.filter((each) => each !== namespace && !allowed.includes(each));
  if (dropped.length > 0) {
    const message = `leaving out the namespaces ${dropped.map(goQuote).join(', ')}, which the job of the ingress lists but its policy does not allow. \`steppe ingress enable -namespace=NAME\` adds one.`;
    report({ type: 'warning', message });
  }
  return {
    job,
    isEnabled: [...listed, ...patterns].includes(namespace),
    isServed: allowed.includes(namespace),
    others: [...new Set(allowed)].filter((each) => each !== namespace),
  };
}

/**
 * The namespace patterns that the ingress's ACL policy allows. Only a management token can write that policy. Without
 * ACLs, every namespace is allowed.
 */
async function readPolicy(client: ApiClient): Promise<readonly string[]> {
  try {
    const policy = await unlessMissing(client.get('/v1/acl/policy/{name}', { name: INGRESS }));
    return (policy?.RulesJSON?.Namespaces ?? []).flatMap(({ Name, Capabilities }) =>
      Capabilities?.includes('read-job') === true ? Name : [],
    );
  } catch (error) {
    if (isRefusal(error, 'ACL_DISABLED')) return ['*'];
    throw error;
  }
}

export interface IngressVolumes {
  /** The volume that the job mounts, or else the only one that exists. */
  readonly volume: HostVolumeStub | undefined;
  /** All volumes of the ingress, including those that a move has left behind. */
  readonly all: readonly HostVolumeStub[];
}

/** @throws APP_REFUSED if it is not clear which volume the ingress has */
export async function readVolumes(client: ApiClient, job: Job | undefined): Promise<IngressVolumes> {
  const all = (await client.get('/v1/volumes', { type: 'host' })).filter(({ Name }) => VOLUME_NAME.test(Name));
  const mounted = all.filter(({ Name }) => mountedBy(job) === Name);
  const candidates = mounted.length > 0 ? mounted : all;
  const remove = `steppe volume delete -namespace=${INGRESS} -type=host`;
  if (candidates.length > 1)
    throw appError(
      'APP_REFUSED',
      `The ingress has several volumes for its certificates: ${all.map(({ ID }) => ID).join(', ')}. Delete the spare ones with \`${remove} ID\`.`,
    );
  // A volume that was registered instead of created can be any directory of the node, so it must not get the keys.
  const registered = all.find((each) => each.PluginID === '' && !mounted.includes(each));
  if (registered !== undefined)
    throw appError(
      'APP_REFUSED',
      `\`steppe ingress enable\` did not create the volume ${goQuote(registered.Name)}. Remove it with \`${remove} ${registered.ID}\`, which keeps its directory.`,
    );
  return { volume: candidates[0], all };
}

/**
 * Returns the stored settings if they can be trusted. They choose the program that gets the keys, so their writer must
 * have been allowed to mount the volume with those keys.
 * @param volume - the name of that volume; `undefined` if it has gone with its node
 * @throws APP_REFUSED if the job does not mount it
 */
export function requireOwnSettings(job: Job | undefined, volume: string | undefined): IngressSettings | undefined {
  const settings = ingressSettingsOf(job);
  const mounted = mountedBy(job);
  const mountsKeys = volume === undefined ? VOLUME_NAME.test(mounted ?? '') : mounted === volume;
  if (settings === undefined || mountsKeys) return settings;
  throw appError(
    'APP_REFUSED',
    `The job ${INGRESS} does not mount the volume ${goQuote(volume ?? CERTIFICATES)}, so its settings are not trusted. Remove it with \`steppe job stop -purge -namespace=${INGRESS} ${INGRESS}\`, and run \`steppe ingress enable\` for each namespace.`,
  );
}

function mountedBy(job: Job | undefined): string | undefined {
  const request = job?.TaskGroups?.[0]?.Volumes?.[CERTIFICATES];
  return request?.Type === 'host' && !request.ReadOnly && !request.PerAlloc ? request.Source : undefined;
}

export const proxyMemoryOf = (job: Job | undefined): number =>
  job?.TaskGroups?.[0]?.Tasks?.[0]?.Resources?.MemoryMB ?? FALLBACK_MEMORY_MB;
