import { PROCESSES } from '@steppe/runtime/internal';
import { join } from 'node:path';
import { isWritten, readCgroupFile } from './cgroup-files.js';
import { pidsText, type CgroupHierarchy } from './cgroup-plan.js';

/** Limits on processes and threads: 0 for the default, and -1 for none. */
export interface PidsLimits {
  /** For each task, like `client.task_pids_limit`. */
  readonly task?: number;
  /** For all tasks together, like `client.total_pids_limit`. */
  readonly total?: number;
}

export const DEFAULT_PIDS_LIMIT = 4_096;
/** The rest is for the agent, the shims, containers and the machine's own programs. */
const SHARE_OF_TASKS = 0.75;

/**
 * Limits the processes of all tasks together.
 * @returns the limit for each task, which may be infinite; `undefined` without the pids controller
 */
export function applyPidsLimits(
  { version, root, parent }: CgroupHierarchy,
  limits: PidsLimits = {},
): number | undefined {
  const [top, name] = version === 1 ? [join(root, 'pids'), parent] : [root, `${parent}.slice`];
  const total = chosen(limits.total, Math.floor(readCapacity(top) * SHARE_OF_TASKS));
  if (!isWritten(join(top, name, 'pids.max'), pidsText(total))) return undefined;
  // On a small machine, one task must not use up the total.
  return chosen(limits.task, Math.min(DEFAULT_PIDS_LIMIT, Math.ceil(total / 2)));
}

function chosen(configured: number | undefined, fallback: number): number {
  const limit = configured || fallback;
  return limit < 0 ? Number.POSITIVE_INFINITY : limit;
}

/** The kernel limits both pids and threads. In a container, the top cgroup may have a lower limit. */
function readCapacity(top: string): number {
  const ofKernel = ['pid_max', 'threads-max'].map((name) => join(PROCESSES, 'sys', 'kernel', name));
  const limits = [...ofKernel, join(top, 'pids.max')].map((path) => Number(readCgroupFile(path)));
  return Math.min(...limits.filter((limit) => limit > 0));
}
