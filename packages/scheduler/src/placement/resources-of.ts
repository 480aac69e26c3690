import type { SchedulerConfiguration, TaskGroup } from '@steppe/domain';
import type { AllocatedResources } from '@steppe/domain/internal';
import type { AssignedCores } from '../rank/assign-cores.js';
import type { AssignedPorts } from '../rank/assign-ports.js';

/** Ports and cores that were selected for an allocation. */
export interface Assigned {
  readonly ports: AssignedPorts;
  readonly cores: AssignedCores;
}

/** Resources that an allocation of a group receives. */
export function resourcesOf(
  group: TaskGroup,
  { ports: { ports, networks, taskNetworks }, cores }: Assigned,
  { memoryOversubscription }: SchedulerConfiguration,
): AllocatedResources {
  return {
    tasks: Object.fromEntries(
      group.tasks.map(({ name, resources }) => {
        const own = taskNetworks[name];
        return [
          name,
          {
            cpu: cores[name] ?? { cpuShares: resources?.cpu ?? 0 },
            memory: {
              memoryMb: resources?.memoryMb ?? 0,
              memoryMaxMb: memoryOversubscription ? (resources?.memoryMaxMb ?? 0) : 0,
            },
            ...(own === undefined ? {} : { networks: own }),
          },
        ];
      }),
    ),
    shared: { diskMb: group.ephemeralDisk?.sizeMb ?? 0, networks, ports },
  };
}
