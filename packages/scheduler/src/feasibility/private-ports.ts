import type { Job, Node, TaskGroup } from '@steppe/domain';
import { privateLabels, privatePortsProblem, steppeVersionIn } from '@steppe/domain/internal';
import { DEFAULT_HOST_NETWORK, hostAddresses } from '../resources/host-addresses.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import { resolveTarget } from './target.js';

export const OPEN_PRIVATE_PORTS = 'private ports cannot be enforced';

/** The host networks in which a group has private ports. The ingress guards its own ports itself. */
export function privateNetworks(job: Job, group: TaskGroup, state: SchedulingState): readonly string[] {
  const labels = privateLabels(job, group, state.isServed?.(job.namespace) === true);
  if (labels.length === 0 || state.holdsPlace(job.namespace, job.id)) return [];
  return [group, ...group.tasks.map(({ resources }) => resources)]
    .flatMap((owner) => owner?.networks ?? [])
    .flatMap(({ reservedPorts, dynamicPorts }) => [...reservedPorts, ...dynamicPorts])
    .flatMap(({ label, hostNetwork }) => (labels.includes(label) ? hostNetwork || DEFAULT_HOST_NETWORK : []));
}

/**
 * Whether a node would leave private ports open in these networks. A port on loopback needs no firewall. A node of
 * 0.6.0 is exempt, because a pending upgrade must not block placements.
 */
export const leavesOpen = (node: Node, networks: readonly string[]): boolean =>
  networks.length > 0 &&
  privatePortsProblem(node.attributes) !== undefined &&
  steppeVersionIn(node.attributes['nomad.version'])?.startsWith('0.6.') !== true &&
  networks
    .flatMap((network) => hostAddresses(node, resolveTarget(network, node) ?? ''))
    .some((address) => !address.startsWith('127.') && address !== '::1');
