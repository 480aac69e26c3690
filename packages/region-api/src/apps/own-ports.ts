// A job can write any address and port into a service, so the ingress may connect only to the ports that are allocated
// to that job.
import type { AllocatedPort, Allocation } from '@steppe/domain';
import { allPortsOf, INGRESS_JOB, type StoredService } from '@steppe/domain/internal';
import { JOB_VERSIONS, type StateReader } from '@steppe/state';
import { ALLOCATIONS, jobKey, jobVersionKey, NODES } from '@steppe/state/internal';

const isLoopback = (address: string): boolean => address.startsWith('127.') || address === '::1';

const portsOf = ({ allocatedResources }: Allocation): readonly AllocatedPort[] =>
  allocatedResources === undefined ? [] : allPortsOf(allocatedResources);

export function encodeOwnPorts(
  reader: StateReader,
  { allocId, address }: StoredService,
): { readonly OwnPorts: readonly number[]; readonly OwnsAddress: boolean } {
  const allocation = reader.get(ALLOCATIONS, allocId);
  if (allocation === undefined || (isLoopback(address) && !isBesideIngress(reader, allocation)))
    return { OwnPorts: [], OwnsAddress: false };
  const OwnPorts = portsOf(allocation).flatMap(({ hostIp, value }) => (hostIp === address ? value : []));
  return { OwnPorts, OwnsAddress: OwnPorts.length === 0 && hasNetworkAt(reader, allocation, address) };
}

/**
 * Whether an allocation is on the same machine as the ingress. On any other machine, a local address would lead
 * somewhere else. An ingress that listens on loopback shares its machine with all nodes.
 */
const isBesideIngress = (reader: StateReader, { nodeId }: Allocation): boolean =>
  [...reader.find(ALLOCATIONS, 'job', jobKey(INGRESS_JOB))].some(
    (each) =>
      (each.clientStatus === 'running' || each.clientStatus === 'pending') &&
      (each.nodeId === nodeId || portsOf(each).some(({ hostIp }) => isLoopback(hostIp))),
  );

/** Whether an address belongs to a network that the node or a driver has created for the allocation. */
function hasNetworkAt(reader: StateReader, allocation: Allocation, address: string): boolean {
  const { namespace, jobId: id, jobVersion, taskGroup, nodeId, networkStatus } = allocation;
  const node = reader.get(NODES, nodeId);
  const job = reader.get(JOB_VERSIONS, jobVersionKey({ namespace, id }, jobVersion));
  const group = job?.taskGroups.find(({ name }) => name === taskGroup);
  if (node === undefined || group === undefined || isLoopback(address)) return false;
  const ofNode = (node.resources.interfaces ?? []).flatMap(({ addresses }) => addresses.map((each) => each.address));
  if (address === node.attributes['unique.network.ip-address'] || ofNode.includes(address)) return false;
  const isWritten = [group, ...group.tasks].some(({ services }) => services.some((each) => each.address !== ''));
  if (isWritten && address !== networkStatus?.address) return false;
  return group.networks.some(({ mode }) => mode.startsWith('cni/')) || isBesideIngress(reader, allocation);
}
