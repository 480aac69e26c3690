import type { Node, NodeRegistration } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { HOST_VOLUMES } from '@steppe/state/internal';
import { formerEligibility } from './admission/former-nodes.js';

/** Initial values of the fields that only servers set. */
const NEW_NODE = {
  status: 'initializing',
  statusDescription: '',
  events: [],
  createIndex: 0,
  modifyIndex: 0,
} as const satisfies Partial<Node>;

/** Combines the fields that a node may set with those that the servers have stored for it. */
export function registeredNode(
  reader: StateReader,
  registration: NodeRegistration,
  known: Node | undefined,
): Omit<Node, 'statusUpdatedAt' | 'computedClass'> {
  const { id, datacenter, name, nodeClass, nodePool, httpAddress, tlsEnabled } = registration;
  const { attributes, meta, drivers, resources, reserved, hostVolumes, hostNetworks } = registration;
  const { defaultIneligible = false, maxAllocs = 0, gcVolumesOnNodeGc = false, prefersIpv6 = false } = registration;
  const { csiControllerPlugins, csiNodePlugins } = registration;
  const {
    csiControllerPlugins: _controllers,
    csiNodePlugins: _plugins,
    hostVolumes: _volumes,
    hostNetworks: _networks,
    maxAllocs: _max,
    gcVolumesOnNodeGc: _gc,
    prefersIpv6: _ipv6,
    ...stored
  }: Partial<Node> = known ?? {};
  return {
    ...NEW_NODE,
    schedulingEligibility: formerEligibility(reader, id) || (defaultIneligible ? 'ineligible' : 'eligible'),
    ...stored,
    id,
    datacenter,
    name,
    nodeClass,
    nodePool,
    httpAddress,
    tlsEnabled,
    attributes,
    meta,
    drivers,
    resources,
    reserved,
    ...(hostVolumes && { hostVolumes: ownVolumes(reader, id, hostVolumes) }),
    ...(hostNetworks && { hostNetworks }),
    ...(csiControllerPlugins && { csiControllerPlugins }),
    ...(csiNodePlugins && { csiNodePlugins }),
    ...(maxAllocs > 0 && { maxAllocs }),
    ...(gcVolumesOnNodeGc && { gcVolumesOnNodeGc }),
    ...(prefersIpv6 && { prefersIpv6 }),
  };
}

type HostVolumes = NonNullable<NodeRegistration['hostVolumes']>;

/** Drops volumes that were created on another node, which would attract the jobs that have claimed them. */
function ownVolumes(reader: StateReader, nodeId: string, volumes: HostVolumes): HostVolumes {
  const isOwn = ({ created }: HostVolumes[string]): boolean =>
    created === undefined || (reader.get(HOST_VOLUMES, created.id)?.nodeId ?? nodeId) === nodeId;
  return Object.fromEntries(Object.entries(volumes).filter(([, volume]) => isOwn(volume)));
}
