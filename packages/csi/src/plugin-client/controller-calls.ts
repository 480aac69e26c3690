import {
  CSI_REPLIES,
  type CsiCall,
  type CsiMethod,
  type CsiReply,
  type CsiRequests,
  type CsiResult,
} from '@steppe/domain/csi/internal';
import { wireCapability } from '../wire/capability.js';
import type { ReplyOf, RequestOf } from '../wire/methods.js';
import { CsiCallError } from './call-error.js';
import { checkReply, invalidReply } from './check-reply.js';
import type { PluginClient } from './plugin-client.js';
import { redactRequest } from './redact-request.js';

export type ControllerMethod = Exclude<CsiMethod, 'NodeExpandVolume' | 'ConfirmRelease'>;

/** Makes one attempt at a call that a server has requested. */
export async function callController<M extends ControllerMethod>(
  client: PluginClient,
  { method, request }: CsiCall<M>,
  signal?: AbortSignal,
): Promise<CsiResult<M>> {
  const { toWire, fromWire } = TRANSLATIONS[method];
  try {
    const sent = toWire(request);
    const reply = fromWire(await client.call(method, sent, signal), sent);
    checkReply<unknown>(method, CSI_REPLIES[method], reply);
    return { reply };
  } catch (error) {
    if (error instanceof CsiCallError) return { failure: error.failure };
    throw error;
  }
}

interface Translation<M extends ControllerMethod> {
  readonly toWire: (request: CsiRequests[M]) => Partial<RequestOf<M>>;
  readonly fromWire: (reply: ReplyOf<M>, sent: object) => CsiReply<M>;
}

const same = <T>(value: T): T => value;
const withInt32Limit = <T extends CsiRequests['ListVolumes']>(page: T): T => ({
  ...page,
  maxEntries: Math.min(page.maxEntries, 2 ** 31 - 1),
});

const TRANSLATIONS: { readonly [M in ControllerMethod]: Translation<M> } = {
  CreateVolume: { toWire: creationOf, fromWire: (reply) => volumeOf('CreateVolume', reply) },
  DeleteVolume: { toWire: same, fromWire: same },
  ValidateVolumeCapabilities: {
    toWire: (request) => ({ ...request, capabilities: request.capabilities.map(wireCapability) }),
    fromWire: ({ confirmed, message }, sent) => ({
      isConfirmed: confirmed !== undefined,
      message: redactRequest(message, sent),
    }),
  },
  ControllerPublishVolume: {
    toWire: (request) => ({ ...request, capability: wireCapability(request.capability) }),
    fromWire: same,
  },
  ControllerUnpublishVolume: { toWire: same, fromWire: same },
  ControllerExpandVolume: {
    toWire: (request) => ({ ...request, range: request, capability: wireCapability(request.capability) }),
    fromWire: same,
  },
  ListVolumes: {
    toWire: withInt32Limit,
    fromWire: ({ entries, nextToken }) => ({
      volumes: entries.map(({ volume, status }) => ({
        ...volumeOf('ListVolumes', { volume }),
        externalNodeIds: status?.externalNodeIds ?? [],
        isAbnormal: status?.condition?.isAbnormal ?? false,
        status: status?.condition?.message ?? '',
      })),
      nextToken,
    }),
  },
  CreateSnapshot: { toWire: same, fromWire: (reply) => snapshotOf('CreateSnapshot', reply) },
  DeleteSnapshot: { toWire: same, fromWire: same },
  ListSnapshots: {
    toWire: withInt32Limit,
    fromWire: ({ entries, nextToken }) => ({
      snapshots: entries.map((entry) => snapshotOf('ListSnapshots', entry)),
      nextToken,
    }),
  },
};

/** The specification forbids an empty range, source or topology requirement. */
function creationOf(request: CsiRequests['CreateVolume']): RequestOf<'CreateVolume'> {
  const snapshot = request.snapshotId === '' ? undefined : { id: request.snapshotId };
  const volume = request.cloneId === '' ? undefined : { id: request.cloneId };
  const required = request.requiredTopologies.map((segments) => ({ segments }));
  const preferred = request.preferredTopologies.map((segments) => ({ segments }));
  return {
    ...request,
    capabilities: request.capabilities.map(wireCapability),
    range: request.capacityMin + request.capacityMax === 0 ? undefined : request,
    source: (snapshot ?? volume) === undefined ? undefined : { snapshot, volume },
    topologies: required.length + preferred.length === 0 ? undefined : { required, preferred },
  };
}

function volumeOf(method: string, { volume }: ReplyOf<'CreateVolume'>): CsiReply<'CreateVolume'> {
  if (volume === undefined || volume.externalId === '') throw invalidReply(method, 'it has no volume ID');
  const { source, topologies, ...rest } = volume;
  return {
    ...rest,
    snapshotId: source?.snapshot?.id ?? '',
    cloneId: source?.volume?.id ?? '',
    topologies: topologies.map(({ segments }) => segments),
  };
}

function snapshotOf(method: string, { snapshot }: ReplyOf<'CreateSnapshot'>): CsiReply<'CreateSnapshot'> {
  if (snapshot === undefined || snapshot.id === '') throw invalidReply(method, 'it has no snapshot ID');
  const { createTime = { seconds: 0, nanos: 0 }, ...rest } = snapshot;
  return { ...rest, createTimeMs: createTime.seconds * 1_000 + Math.floor(createTime.nanos / 1e6) };
}
