import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { coresText } from '@steppe/values/internal';
import type { TaskStart } from '../drivers/task-driver.js';
import { gapsOf, registerGaps, type IsolationGap } from '../isolation/isolation-gap.js';
import { hasParent, prepareCgroups } from './cgroup-hierarchy.js';
import { cgroupPlan, type CgroupHierarchy, type CgroupPlan, type TaskLimits } from './cgroup-plan.js';
import { clientError } from '../errors.js';
import { applyPidsLimits, type PidsLimits } from './pids-limits.js';
import { shareCores } from './shared-cores.js';

export interface TaskCgroupsOptions {
  /** The cgroup mount point; default: `/sys/fs/cgroup`. */
  readonly root?: string;
  /** Name of the parent cgroup of all tasks, with or without `.slice`; default: `nomad`. */
  readonly parent?: string | undefined;
  readonly pidsLimits?: PidsLimits | undefined;
}

const nameOf = (parent = ''): string | undefined => parent.replace(/^\/+|\.slice$/g, '') || undefined;

/** The name of the parent cgroup as tasks see it; `undefined` for the default. */
export function parentCgroup(parent: string | undefined): string | undefined {
  const name = nameOf(parent);
  return name === undefined ? undefined : `${name}.slice`;
}

/** Limits the resources of processes with cgroups, where the system has them and the agent may use them. */
export class TaskCgroups {
  readonly #options: TaskCgroupsOptions;
  readonly #logger: Logger;
  #place:
    | { readonly place: CgroupHierarchy; readonly pids: number | undefined }
    | { readonly problem: string }
    | undefined;
  #hasWarned = false;
  #shareFailure: string | undefined;

  constructor(options: TaskCgroupsOptions, { logger }: { readonly logger: Logger }) {
    this.#options = options;
    this.#logger = logger;
    registerGaps(this, () => this.#findGaps());
  }

  /** Why tasks cannot be limited; `undefined` if they can. */
  get problem(): string | undefined {
    const found = this.#find();
    return 'problem' in found ? found.problem : undefined;
  }

  /** The cores that tasks can reserve or share; empty if the cpuset controller is unavailable. */
  get cores(): readonly number[] {
    const found = this.#find();
    return 'problem' in found ? [] : found.place.cores;
  }

  /** Sets the cores for all tasks that have not reserved any, including those that run. */
  share(cores: readonly number[]): void {
    const found = this.#find();
    if ('problem' in found || found.place.cores.length === 0) return;
    try {
      shareCores(found.place, cores);
      this.#shareFailure = undefined;
    } catch (error) {
      this.#shareFailure = errorMessage(error);
      this.#logger.warn('tasks may use cores that others have reserved', {
        shared_cores: coresText(cores),
        error: errorMessage(error),
      });
    }
  }

  /**
   * The limits of a task; `undefined` if this agent cannot limit tasks. @throws DRIVER_START_REFUSED if the task could
   * use more or other cores than it has reserved
   */
  planFor(
    { allocId, taskName, resources, surroundings }: TaskStart,
    changes: Partial<TaskLimits> = {},
  ): CgroupPlan | undefined {
    const found = this.#find();
    const cores = surroundings?.cores ?? [];
    if (cores.length > 0 && this.cores.length === 0) throw withoutCores(this.problem);
    if ('problem' in found) {
      if (!this.#hasWarned) this.#logger.warn('tasks run without resource limits', { error: found.problem });
      this.#hasWarned = true;
      return undefined;
    }
    const { cpu, memoryMb, memoryMaxMb } = resources;
    return cgroupPlan(found.place, `${allocId}.${taskName}`, {
      cpu,
      memoryMb,
      memoryMaxMb,
      cores,
      pids: found.pids,
      ...changes,
    });
  }

  #findGaps(): readonly IsolationGap[] {
    const found = this.#find();
    if ('problem' in found) return gapsOf('NO_CGROUPS', found.problem);
    return [
      ...(found.pids === undefined ? gapsOf('NO_PIDS_LIMIT', withoutPids(found.place)) : []),
      ...gapsOf('CORES_SHARED', this.#shareFailure),
    ];
  }

  #find() {
    // Uninstalling another agent of this machine removes a parent that has no tasks.
    if (this.#place !== undefined && ('problem' in this.#place || hasParent(this.#place.place))) return this.#place;
    try {
      const { root, parent, pidsLimits } = this.#options;
      const place = prepareCgroups({ root, parent: nameOf(parent), logger: this.#logger });
      const pids = applyPidsLimits(place, pidsLimits);
      if (pids === undefined) {
        this.#logger.warn('tasks run without a limit on processes', { error: withoutPids(place) });
      }
      this.#place = { place, pids };
    } catch (error) {
      this.#place = { problem: errorMessage(error) };
    }
    return this.#place;
  }
}

/** Limits of a task for a driver that may have no cgroups. @throws DRIVER_START_REFUSED as {@link TaskCgroups.planFor} */
export function limitsOf(
  cgroups: TaskCgroups | undefined,
  task: TaskStart,
  changes?: Partial<TaskLimits>,
): CgroupPlan | undefined {
  if (cgroups === undefined && (task.surroundings?.cores.length ?? 0) > 0) throw withoutCores();
  return cgroups?.planFor(task, changes);
}

const withoutPids = ({ root }: CgroupHierarchy): string =>
  `the pids controller in ${root} is missing or cannot be written`;

const withoutCores = (problem = 'this agent cannot use the cpuset controller'): Error =>
  clientError({ code: 'DRIVER_START_REFUSED' }, `cannot reserve cores for the task: ${problem}`);
