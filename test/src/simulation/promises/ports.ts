// Which port an allocation gets, and on which address.
import type { Allocation, Node, TaskGroup } from '@steppe/domain';
import type { JobNetwork } from '@steppe/domain/internal';
import { NODES } from '@steppe/state/internal';
import { STATIC_PORT } from '../job-file.js';
import { IPV4, IPV6 } from '../machine.js';
import { expectThat } from './ledger.js';
import type { Decision } from './plans.js';

const askedBy = ({ networks, tasks }: TaskGroup): JobNetwork | undefined =>
  networks[0] ?? tasks[0]?.resources?.networks[0];

export const hasStaticPort = (group: TaskGroup): boolean => askedBy(group)?.reservedPorts.length === 1;
const hasDynamicPort = (group: TaskGroup): boolean => askedBy(group)?.dynamicPorts.length === 1;
const sharesPort = (group: TaskGroup): boolean => askedBy(group)?.reservedPorts[0]?.ignoreCollision === true;

/** The bridge and the private network have only IPv4. */
function addressOf(node: Node, group: TaskGroup): string {
  const { mode, dynamicPorts } = askedBy(group) ?? {};
  return node.prefersIpv6 === true && mode !== 'bridge' && dynamicPorts?.[0]?.hostNetwork !== 'private' ? IPV6 : IPV4;
}

export function lacksPort(node: Node, group: TaskGroup, others: readonly TaskGroup[]): boolean {
  if (askedBy(group) === undefined || sharesPort(group)) return false;
  const rivals = others.filter((other) => addressOf(node, other) === addressOf(node, group));
  if (hasStaticPort(group)) return node.reserved.ports !== '' || rivals.some(hasStaticPort);
  return rivals.filter(hasDynamicPort).length > node.resources.maxDynamicPort - node.resources.minDynamicPort;
}

/** As `ADDRESS:PORT`. */
export function portsOf({ allocatedResources }: Allocation): readonly string[] {
  const ofTask = (allocatedResources?.tasks['main']?.networks ?? []).flatMap(({ ip, reservedPorts, dynamicPorts }) =>
    [...reservedPorts, ...dynamicPorts].map(({ value }) => `${ip}:${value}`),
  );
  const exclusive = allocatedResources?.shared?.ports.filter(({ ignoreCollision }) => !ignoreCollision) ?? [];
  return [...ofTask, ...exclusive.map(({ hostIp, value }) => `${hostIp}:${value}`)];
}

export function hasItsPort(node: Node, group: TaskGroup, placed: Allocation): boolean {
  const { tasks, shared } = placed.allocatedResources ?? {};
  const network = shared?.networks[0] ?? tasks?.['main']?.networks?.[0];
  const port = network?.reservedPorts[0] ?? network?.dynamicPorts[0];
  if (port === undefined) return askedBy(group) === undefined;
  const { minDynamicPort, maxDynamicPort } = node.resources;
  return (
    (hasStaticPort(group)
      ? port.value === STATIC_PORT
      : port.value >= minDynamicPort && port.value <= maxDynamicPort) &&
    port.to === (network?.mode === 'bridge' ? port.value : 0) &&
    network?.ip === addressOf(node, group) &&
    portsOf(placed).join() === (sharesPort(group) ? '' : `${network.ip}:${port.value}`)
  );
}

/** Concurrent plans would always collide if each took the lowest free ports. */
export function checkRandomPorts({ state, added }: Decision): void {
  const offsets = added.flatMap(({ nodeId, allocatedResources }) => {
    const { minDynamicPort = 0, maxDynamicPort = 0 } = state.get(NODES, nodeId)?.resources ?? {};
    const port = allocatedResources?.shared?.networks[0]?.dynamicPorts[0]?.value;
    return port === undefined || maxDynamicPort - minDynamicPort < 10_000 ? [] : port - minDynamicPort;
  });
  expectThat(offsets.length < 3 || Math.max(...offsets) > 10, 'dynamic ports are random', offsets.join());
}
