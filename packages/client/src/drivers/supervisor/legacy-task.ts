import { isSameProcess, PROCESSES, processId, sleep, statOf, type Clock, type ProcessId } from '@steppe/runtime';
import { killGroup } from '@steppe/runtime/internal';
import { readdirSync } from 'node:fs';
import { constants } from 'node:os';
import type { TaskExit, TaskStart } from '../task-driver.js';
import { legacyExit } from './legacy-run-state.js';
import { findSupervisorDir } from './own-processes.js';

/** A task started by an earlier version of the agent, with its own supervisor. */
export interface LegacyRun extends ProcessId {
  readonly supervisor: ProcessId;
}

export const isLegacyRun = (handle: object): handle is LegacyRun => 'supervisor' in handle;

const POLL_MS = 250;
// Field position after the process name, see proc(5).
const PARENT = 1;

/** Waits for the end of such a task: its supervisor records the exit status and then exits. */
export async function exitOfLegacyRun(
  { supervisor, ...task }: LegacyRun,
  { taskFolder }: Pick<TaskStart, 'taskFolder'>,
  { clock }: { readonly clock: Clock },
): Promise<TaskExit> {
  while (isSameProcess(supervisor)) await sleep(clock, POLL_MS);
  const exit = legacyExit(taskFolder);
  if (exit !== undefined) return exit;
  // The supervisor was killed, so the task's exit status and output would be lost.
  if (isSameProcess(task)) killGroup(task.pid, 'SIGKILL');
  return {
    exitCode: -1,
    signal: constants.signals.SIGKILL,
    oomKilled: false,
    reason: 'the supervisor of the task was killed',
  };
}

/**
 * Finds running legacy tasks, by task directory. They may have no record if their agent was killed before writing one.
 */
export function findLegacyRuns(): ReadonlyMap<string, LegacyRun> {
  const pids = listProcesses();
  const supervisors = new Map<number, string>();
  for (const pid of pids) {
    const directory = findSupervisorDir(pid);
    if (directory !== undefined) supervisors.set(pid, directory);
  }
  const found = new Map<string, LegacyRun>();
  for (const pid of pids) {
    const parent = Number(statOf(pid)?.[PARENT]);
    const directory = supervisors.get(parent);
    if (directory !== undefined) found.set(directory, { ...processId(pid), supervisor: processId(parent) });
  }
  return found;
}

function listProcesses(): readonly number[] {
  try {
    return readdirSync(PROCESSES)
      .filter((name) => /^\d+$/.test(name))
      .map(Number);
  } catch {
    return [];
  }
}
