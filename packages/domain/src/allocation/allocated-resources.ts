import { flag, integer, list, map, object, optional, text, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { integerList } from '../job/integer-list.js';
import { NETWORK_WIRE, type JobNetwork } from '../job/resources.js';

const TASK_WIRE = wireSchema('AllocatedTaskResources', {
  cpu: object(
    'Cpu',
    wireSchema({
      cpuShares: integer('CpuShares'),
      /** Ids of the cores reserved for this task; absent if there are none. */
      cores: optional(integerList('ReservedCores')),
    }),
  ),
  memory: object('Memory', wireSchema({ memoryMb: integer('MemoryMB'), memoryMaxMb: integer('MemoryMaxMB') })),
  /** The task's own network with its assigned ports, for legacy jobs without a group network. */
  networks: optional(list('Networks', NETWORK_WIRE, { sparse: true })),
});

/** A port assigned to an allocation. */
const PORT_WIRE = wireSchema('AllocatedPort', {
  label: text('Label'),
  value: integer('Value'),
  to: integer('To'),
  hostIp: text('HostIP'),
  /** Whether other allocations may use the port as well. */
  ignoreCollision: optional(flag('IgnoreCollision')),
});
export type AllocatedPort = WireOf<typeof PORT_WIRE>;

/** The resources allocated to an allocation on its node. */
export const ALLOCATED_RESOURCES_WIRE = wireSchema('AllocatedResources', {
  tasks: map('Tasks', TASK_WIRE),
  shared: object(
    'Shared',
    wireSchema({
      diskMb: integer('DiskMB'),
      /** The networks of the group; older clients read the ports here. */
      networks: list('Networks', NETWORK_WIRE, { sparse: true }),
      /** Ports of the group. */
      ports: list('Ports', PORT_WIRE, { sparse: true }),
    }),
  ),
});
export type AllocatedResources = WireOf<typeof ALLOCATED_RESOURCES_WIRE>;

/** Totals over the tasks and their shared resources. */
export interface ResourceTotals {
  readonly cpuShares: number;
  readonly memoryMb: number;
  readonly diskMb: number;
  /** Number of cores that tasks have reserved. */
  readonly reservedCores: number;
  /** Number of tasks that share the other cores. */
  readonly sharingTasks: number;
  readonly ports: readonly AllocatedPort[];
}

export function totalsOf({ tasks, shared }: AllocatedResources): ResourceTotals {
  let cpuShares = 0;
  let memoryMb = 0;
  let reservedCores = 0;
  let sharingTasks = 0;
  for (const { cpu, memory } of Object.values(tasks)) {
    cpuShares += cpu?.cpuShares ?? 0;
    memoryMb += memory?.memoryMb ?? 0;
    if (cpu?.cores === undefined) sharingTasks += 1;
    else reservedCores += cpu.cores.length;
  }
  const { diskMb = 0, ports = [] } = shared ?? {};
  return { cpuShares, memoryMb, diskMb, reservedCores, sharingTasks, ports };
}

/** Ports of task-level networks. */
export const portsOfNetworks = (networks: readonly JobNetwork[] = []): readonly AllocatedPort[] =>
  networks.flatMap(({ ip, reservedPorts, dynamicPorts }) =>
    [...dynamicPorts, ...reservedPorts].map(({ label, value, to, ignoreCollision }) => ({
      label,
      value,
      to,
      hostIp: ip,
      ...(ignoreCollision && { ignoreCollision }),
    })),
  );

/** Ports of the group and of all its tasks. */
export function allPortsOf({ tasks, shared }: AllocatedResources): readonly AllocatedPort[] {
  const ofTasks = Object.values(tasks).flatMap(({ networks }) => portsOfNetworks(networks));
  const ofGroup = shared?.ports ?? [];
  return ofTasks.length === 0 ? ofGroup : [...ofGroup, ...ofTasks];
}
