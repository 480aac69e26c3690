import type { CgroupPlan } from '../../cgroups/cgroup-plan.js';

/** Where and how a command runs beside a task. */
export interface ExecContext {
  /** Programs and arguments to put in front of the command, which give it the task's user, files and network. */
  readonly launcher: readonly string[];
  /** Programs between the launcher and the command, which run with the task's user and environment; default: none. */
  readonly prefix?: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Working directory on the node; `undefined` if the launcher chooses it. */
  readonly folder: string | undefined;
  /** The task's own limits, which the command shares. */
  readonly cgroup?: CgroupPlan | undefined;
}
