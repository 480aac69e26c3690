import type { AllocatedPort, Allocation, Node, Port, TaskGroup } from '@steppe/domain';
import type { JobNetwork } from '@steppe/domain/internal';
import { resolveTarget } from '../feasibility/target.js';
import { DEFAULT_HOST_NETWORK, hostAddresses } from '../resources/host-addresses.js';
import { PortSet } from '../resources/port-set.js';
import type { EvaluationRandom } from './seeded-order.js';

/** Random attempts at finding a free port before all ports are searched. */
const RANDOM_TRIES = 20;

/** The ports of an allocation, and the networks that asked for them. */
export interface AssignedPorts {
  readonly ports: readonly AllocatedPort[];
  readonly networks: readonly JobNetwork[];
  /** Networks of tasks that have their own, by name. */
  readonly taskNetworks: Readonly<Record<string, readonly JobNetwork[]>>;
}

export const NO_PORTS: AssignedPorts = { ports: [], networks: [], taskNetworks: {} };

interface PortOptions {
  readonly proposed: readonly Allocation[];
  /** Ports that the group gets on no address, not even with `ignore_collision`. */
  readonly withheld?: readonly number[] | undefined;
  readonly random: EvaluationRandom;
}

/** Assigns ports to a group on a node; returns the reason if that fails. */
export function assignPorts(
  node: Node,
  group: TaskGroup,
  { proposed, withheld = [], random }: PortOptions,
): AssignedPorts | string {
  const tasks = group.tasks.filter(({ resources }) => (resources?.networks.length ?? 0) > 0);
  if (group.networks.length === 0 && tasks.length === 0) return NO_PORTS;
  const used = new PortSet(node, withheld);
  for (const allocation of proposed) used.reserveFor(allocation);
  // Ports are forwarded to the networks of groups over IPv4 only.
  const isIpv6 = node.prefersIpv6 === true && group.networks.every(({ mode }) => mode === '' || mode === 'host');
  const search = { node, used, random, isIpv6 };
  const ports = portsOfGroup(group, search);
  if (typeof ports === 'string') return `network: ${ports}`;
  const taskNetworks: Record<string, readonly JobNetwork[]> = {};
  for (const { name, resources } of tasks) {
    const networks: JobNetwork[] = [];
    for (const asked of resources?.networks ?? []) {
      const network = taskNetwork(asked, search);
      if (typeof network === 'string') return `network: ${network}`;
      networks.push(network);
    }
    taskNetworks[name] = networks;
  }
  const ip = ports[0]?.hostIp ?? hostAddresses(node, DEFAULT_HOST_NETWORK)[0] ?? '';
  return { ports, networks: group.networks.map((network) => ({ ...withPorts(network, ports), ip })), taskNetworks };
}

interface PortSearch {
  readonly node: Node;
  readonly used: PortSet;
  readonly random: EvaluationRandom;
  /** The preferred address family. */
  readonly isIpv6: boolean;
}

function portsOfGroup({ networks }: TaskGroup, search: PortSearch): readonly AllocatedPort[] | string {
  const ports: AllocatedPort[] = [];
  // A dynamic port must not take the number of a static one.
  for (const port of [
    ...networks.flatMap((each) => each.reservedPorts),
    ...networks.flatMap((each) => each.dynamicPorts),
  ]) {
    const name = resolveTarget(port.hostNetwork || DEFAULT_HOST_NETWORK, search.node) ?? '';
    const addresses = ofFamily(hostAddresses(search.node, name), (address) => address, search);
    if (addresses.length === 0) return `no addresses available for ${name} network`;
    const found = assign(port, addresses, search);
    if (typeof found === 'string') return found;
    ports.push(found);
  }
  return ports;
}

/**
 * Leaves out the other address family unless there is nothing else. Programs usually listen on all addresses, so a port
 * that is in use in one family is also unusable in the other.
 */
function ofFamily<T>(places: readonly T[], addressOf: (place: T) => string, { isIpv6 }: PortSearch): readonly T[] {
  const preferred = places.filter((place) => addressOf(place).includes(':') === isIpv6);
  return preferred.length > 0 ? preferred : places;
}

/** Assigns all ports of a task's own network on one address of the node's main interface. */
function taskNetwork(asked: JobNetwork, search: PortSearch): JobNetwork | string {
  const asksForPorts = asked.reservedPorts.length + asked.dynamicPorts.length > 0;
  let problem = 'no networks available';
  for (const { ip, device } of ofFamily(search.node.resources.networks, (network) => network.ip, search)) {
    const ports = portsOn(ip, asked, search);
    if (typeof ports !== 'string') return { ...withPorts(asked, ports), ip, device };
    problem = ports;
  }
  return asksForPorts ? problem : asked;
}

function portsOn(
  ip: string,
  { reservedPorts, dynamicPorts }: JobNetwork,
  search: PortSearch,
): readonly AllocatedPort[] | string {
  const collision = reservedPorts.find(({ value }) => !search.used.isFree(value, ip));
  if (collision !== undefined) return collisionOf(collision);
  const ports: AllocatedPort[] = [];
  for (const port of [...reservedPorts, ...dynamicPorts]) {
    const found = assign(port, [ip], search);
    if (typeof found === 'string') return found;
    ports.push(found);
  }
  return ports;
}

/** Takes a port on the first address where it is free. */
function assign(asked: Port, addresses: readonly string[], { node, used, random }: PortSearch): AllocatedPort | string {
  const { label, to, ignoreCollision } = asked;
  for (const hostIp of addresses) {
    const value = asked.value || freePort(node, hostIp, { used, random });
    if (value === undefined || !(ignoreCollision ? used.canShare(value) : used.isFree(value, hostIp))) continue;
    // As in Nomad, -1 uses the assigned port on both sides.
    const port = { label, value, to: to === -1 ? value : to, hostIp, ...(ignoreCollision && { ignoreCollision }) };
    used.take(port);
    return port;
  }
  return asked.value > 0 ? collisionOf(asked) : 'dynamic port selection failed';
}

const collisionOf = ({ label, value }: Port): string => `reserved port collision ${label}=${value}`;

function freePort(
  { resources }: Node,
  address: string,
  { used, random }: Pick<PortSearch, 'used' | 'random'>,
): number | undefined {
  const { minDynamicPort: min, maxDynamicPort: max } = resources;
  const size = max - min + 1;
  for (let i = 0; i < RANDOM_TRIES; i += 1) {
    const port = min + random.below(size);
    if (used.isFree(port, address)) return port;
  }
  for (let port = min; port <= max; port += 1) if (used.isFree(port, address)) return port;
  return undefined;
}

/** Writes the assigned numbers into a network, where older clients read them. */
function withPorts(network: JobNetwork, ports: readonly AllocatedPort[]): JobNetwork {
  const assigned = new Map(ports.map((port) => [port.label, port]));
  const filled = (port: Port): Port => {
    const { value, to } = assigned.get(port.label) ?? port;
    return { ...port, value, to };
  };
  return {
    ...network,
    reservedPorts: network.reservedPorts.map(filled),
    dynamicPorts: network.dynamicPorts.map(filled),
  };
}
