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
  return {
    ...ALLOCATION_WIRE.encodeSparse(redactAllocation(allocation)),
    ...(metrics === undefined ? {} : { Metrics: ALLOC_METRIC_WIRE.encode(metrics) }),
    ...(clientStatus === 'pending' || networkStatus !== undefined ? {} : { NetworkStatus: HOST_NETWORK }),
    ...(allocatedResources === undefined ? {} : resourcesOf(allocatedResources)),
    TaskStates: encodeTaskStates(taskStates),
  };
}

/** Fields of resources that Steppe does not support. */
const NO_RESOURCES = { Devices: null, IOPS: 0, NUMA: null, SecretsMB: 0 };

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
    Resources: {
      ...NO_RESOURCES,
      Cores: Object.values(tasks).reduce((sum, { cpu }) => sum + coresOf(cpu), 0),
      CPU: cpuShares,
      MemoryMB: memoryMb,
      MemoryMaxMB: memoryMaxMb,
      DiskMB: diskMb,
      Networks: encodeNetworks([...ofTasks, ...ofGroup]),
    },
    SharedResources: {
      ...NO_RESOURCES,
      Cores: 0,
      CPU: 0,
      MemoryMB: 0,
      MemoryMaxMB: 0,
      DiskMB: diskMb,
      Networks: encodeNetworks(ofGroup),
    },
    TaskResources: Object.fromEntries(
      Object.entries(tasks).map(([name, { cpu, memory, networks }]) => [
        name,
        {
          ...NO_RESOURCES,
          Cores: coresOf(cpu),
          CPU: cpu?.cpuShares ?? 0,
          MemoryMB: memory?.memoryMb ?? 0,
          MemoryMaxMB: memory?.memoryMaxMb ?? 0,
          DiskMB: 0,
          Networks: encodeNetworks(networks),
        },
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
