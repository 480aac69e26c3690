import {
  ALLOCATED_RESOURCES_WIRE,
  allPortsOf,
  totalsOf,
  type AllocatedResources,
} from '../allocation/allocated-resources.js';
import { ALLOC_METRIC_WIRE } from '../allocation/alloc-metric.js';
import { ALLOCATION_WIRE, type Allocation } from '../allocation/allocation.js';
import { redactAllocation } from '../allocation/preemption-visibility.js';
import { NETWORK_WIRE, type JobNetwork } from '../job/resources.js';
import { encodeTaskStates } from './task-states.js';

/** Encodes an allocation for the API, without its job. */
export function encodeAllocation(allocation: Allocation): object {
  const { allocatedResources, clientStatus, metrics, networkStatus, taskStates } = allocation;
  // The large parts have another format here, so the schema does not get them.
  const rest = { ...redactAllocation(allocation), allocatedResources: undefined, metrics: undefined, taskStates: {} };
  const wire = ALLOCATION_WIRE.encodeSparse(rest);
  if (metrics !== undefined) wire['Metrics'] = ALLOC_METRIC_WIRE.encode(metrics);
  if (clientStatus !== 'pending' && networkStatus === undefined) wire['NetworkStatus'] = HOST_NETWORK;
  wire['TaskStates'] = encodeTaskStates(taskStates);
  return Object.assign(wire, allocatedResources && resourcesOf(allocatedResources));
}

type Amounts = Readonly<Record<'cores' | 'cpuShares' | 'memoryMb' | 'memoryMaxMb' | 'diskMb', number>>;

/** Includes the fields that Steppe does not support. The keys are in byte order, so `encodeJson` need not sort them. */
const encodeResources = (amounts: Amounts, networks: readonly JobNetwork[] | undefined): object => ({
  CPU: amounts.cpuShares,
  Cores: amounts.cores,
  Devices: null,
  DiskMB: amounts.diskMb,
  IOPS: 0,
  MemoryMB: amounts.memoryMb,
  MemoryMaxMB: amounts.memoryMaxMb,
  NUMA: null,
  Networks: encodeNetworks(networks),
  SecretsMB: 0,
});

/** For allocations that use the network of their node. */
const HOST_NETWORK = { Address: '', AddressIPv6: '', DNS: null, InterfaceName: '' };

/** The resources of an allocation, also in the formats that older clients read. */
function resourcesOf(resources: AllocatedResources) {
  const { cpuShares, memoryMb, diskMb } = totalsOf(resources);
  const { tasks, shared } = resources;
  const memoryMaxMb = Object.values(tasks).reduce(
    (sum, { memory }) => sum + Math.max(memory?.memoryMb ?? 0, memory?.memoryMaxMb ?? 0),
    0,
  );
  const ofGroup = shared?.networks ?? [];
  const ofTasks = Object.values(tasks).flatMap(({ networks = [] }) => networks);
  return {
    AllocatedResources: {
      Shared: ALLOCATED_RESOURCES_WIRE.encode(withAllPorts(resources))['Shared'],
      TaskLifecycles: Object.fromEntries(Object.keys(tasks).map((name) => [name, null])),
      Tasks: Object.fromEntries(
        Object.entries(tasks).map(([name, { cpu, memory, networks }]) => [
          name,
          {
            Cpu: { CpuShares: cpu?.cpuShares ?? 0, ReservedCores: cpu?.cores ?? null },
            Devices: null,
            Memory: { MemoryMB: memory?.memoryMb ?? 0, MemoryMaxMB: memory?.memoryMaxMb ?? 0 },
            Networks: encodeNetworks(networks),
          },
        ]),
      ),
    },
    Resources: encodeResources(
      {
        cores: Object.values(tasks).reduce((sum, { cpu }) => sum + coresOf(cpu), 0),
        cpuShares,
        memoryMb,
        memoryMaxMb,
        diskMb,
      },
      [...ofTasks, ...ofGroup],
    ),
    SharedResources: encodeResources({ cores: 0, cpuShares: 0, memoryMb: 0, memoryMaxMb: 0, diskMb }, ofGroup),
    TaskResources: Object.fromEntries(
      Object.entries(tasks).map(([name, { cpu, memory, networks }]) => [
        name,
        encodeResources(
          {
            cores: coresOf(cpu),
            cpuShares: cpu?.cpuShares ?? 0,
            memoryMb: memory?.memoryMb ?? 0,
            memoryMaxMb: memory?.memoryMaxMb ?? 0,
            diskMb: 0,
          },
          networks,
        ),
      ]),
    ),
  };
}

const coresOf = (cpu: AllocatedResources['tasks'][string]['cpu']): number => cpu?.cores?.length ?? 0;

/** Readers find the ports of tasks that have their own network among those of the group. */
const withAllPorts = (resources: AllocatedResources): AllocatedResources =>
  resources.shared === undefined
    ? resources
    : { ...resources, shared: { ...resources.shared, ports: allPortsOf(resources) } };

const encodeNetworks = (networks: readonly JobNetwork[] = []): unknown =>
  networks.length === 0 ? null : networks.map((network) => NETWORK_WIRE.encodeSparse(network));
