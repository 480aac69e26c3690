import type { Allocation, HostVolume, NodeRegistration, Task, TaskGroup } from '@steppe/domain';
import { volumeName, type VolumeMount } from '@steppe/domain/internal';
import type { TaskDriver } from '../drivers/task-driver.js';
import { taskAbilities } from '../drivers/task-abilities.js';
import type { TaskMount } from '../drivers/alloc-context.js';

export interface VolumeMountsInput {
  readonly allocation: Allocation;
  readonly group: TaskGroup;
  readonly task: Task;
  readonly node: NodeRegistration;
  /** Replaces references in destinations; default: they stay. */
  readonly interpolate?: (text: string) => string;
}

interface Mounted {
  readonly mount: VolumeMount;
  /** Name of the volume on the node. */
  readonly name: string;
  readonly isReadOnly: boolean;
  /** Empty unless the group may write to the volume, because relabeling changes its files. */
  readonly selinuxLabel: string;
  /** `undefined` if the node does not have it, or no longer. */
  readonly volume: HostVolume | undefined;
}

/** Volumes of the node that a task mounts; those that the node does not have are left out. */
export const taskMounts = (input: VolumeMountsInput): readonly TaskMount[] =>
  mountedVolumes(input).flatMap(({ mount, isReadOnly, selinuxLabel, volume }) =>
    volume === undefined
      ? []
      : [
          {
            source: volume.path,
            target: input.interpolate?.(mount.destination) ?? mount.destination,
            readOnly: isReadOnly || volume.readOnly,
            propagation: propagationOf(mount),
            ...(selinuxLabel === '' || volume.readOnly ? {} : { selinuxLabel }),
          },
        ],
  );

/** Why a task cannot start with its volumes; `undefined` if it can. */
export function volumeProblem(input: VolumeMountsInput, driver: TaskDriver | undefined): string | undefined {
  const volumes = mountedVolumes(input);
  if (volumes.length === 0 || driver === undefined) return undefined;
  if (taskAbilities(driver, input.task).fileSystem !== 'own') {
    return `task driver "${driver.name}" for "${input.task.name}" does not support host volumes`;
  }
  const missing = volumes.filter(({ volume }) => volume === undefined).map(({ name }) => name);
  if (missing.length > 0) return `host volume validation error: missing ${missing.join(', ')}`;
  const refused = volumes.filter(({ isReadOnly, volume }) => volume?.readOnly === true && !isReadOnly);
  return refused.length === 0
    ? undefined
    : `host volume validation error: read-only ${refused.map(({ name }) => name).join(', ')}`;
}

function mountedVolumes({ allocation, group, task, node }: VolumeMountsInput): readonly Mounted[] {
  const { hostVolumes = {} } = node;
  return task.volumeMounts.flatMap((mount) => {
    const request = Object.hasOwn(group.volumes, mount.volume) ? group.volumes[mount.volume] : undefined;
    if (request?.type !== 'host') return [];
    const name = volumeName(request, allocation);
    const volume = Object.hasOwn(hostVolumes, name) ? hostVolumes[name] : undefined;
    const selinuxLabel = request.readOnly ? '' : mount.selinuxLabel;
    return [{ mount, name, volume, selinuxLabel, isReadOnly: request.readOnly || mount.readOnly }];
  });
}

export const propagationOf = ({ propagationMode }: VolumeMount): TaskMount['propagation'] =>
  propagationMode === 'host-to-task' || propagationMode === 'bidirectional' ? propagationMode : 'private';
