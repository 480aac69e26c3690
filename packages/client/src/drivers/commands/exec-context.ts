import type { CgroupPlan } from '../../cgroups/cgroup-plan.js';

/** How to exec a command in a task. */
export interface ExecContext {
  /** Command prefix that switches to the task's user, filesystem and network. */
  readonly launcher: readonly string[];
  /** Programs between the launcher and the command, which run with the task's user and environment; default: none. */
  readonly prefix?: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Working directory on the node; `undefined` if the launcher chooses it. */
  readonly folder: string | undefined;
  /** The task's own limits, which the command shares. */
  readonly cgroup?: CgroupPlan | undefined;
}
