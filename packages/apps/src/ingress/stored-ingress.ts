// A token with rights in the namespace of the ingress can write its job and volumes. The commands run with a management
// token, so they take over from there only what gives that writer nothing new.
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

export interface StoredIngress {
  readonly job: Job | undefined;
  /** Whether the job or the policy names the namespace of the session. */
  readonly isEnabled: boolean;
  /** Whether both do. */
  readonly isServed: boolean;
  /** The other namespaces that it serves. */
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

/** The patterns of the namespaces that the policy allows, which only a management token can write. Without ACLs, all. */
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

export interface Place {
  /** The one that the job mounts, or the only one. */
  readonly volume: HostVolumeStub | undefined;
  /** Also those that a move has left behind. */
  readonly all: readonly HostVolumeStub[];
}

/** @throws APP_REFUSED if it is not clear which volume the ingress has */
export async function readPlace(client: ApiClient, job: Job | undefined): Promise<Place> {
  const all = (await client.get('/v1/volumes', { type: 'host' })).filter(({ Name }) => VOLUME_NAME.test(Name));
  const mounted = all.filter(({ Name }) => mountedBy(job) === Name);
  const candidates = mounted.length > 0 ? mounted : all;
  const remove = `steppe volume delete -namespace=${INGRESS} -type=host`;
  if (candidates.length > 1)
    throw appError(
      'APP_REFUSED',
      `The ingress has several volumes for its certificates: ${all.map(({ ID }) => ID).join(', ')}. Delete the spare ones with \`${remove} ID\`.`,
    );
  // A registered volume can be any directory of the node.
  const registered = all.find((each) => each.PluginID === '' && !mounted.includes(each));
  if (registered !== undefined)
    throw appError(
      'APP_REFUSED',
      `\`steppe ingress enable\` did not create the volume ${goQuote(registered.Name)}. Remove it with \`${remove} ${registered.ID}\`, which keeps its directory.`,
    );
  return { volume: candidates[0], all };
}

/**
 * The settings choose the program that gets the keys, so whoever wrote them must have been allowed to mount these.
 * @param volume - `undefined` if it has gone with its node
 * @throws APP_REFUSED otherwise
 */
export function requireOwnSettings(job: Job | undefined, volume: string | undefined): IngressSettings | undefined {
  const settings = ingressSettingsOf(job);
  if (
    settings === undefined ||
    (volume === undefined ? VOLUME_NAME.test(mountedBy(job) ?? '') : mountedBy(job) === volume)
  )
    return settings;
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
  job?.TaskGroups?.[0]?.Tasks?.[0]?.Resources?.MemoryMB ?? 256;
