import { sleep, type Clock, type ProcessId } from '@steppe/runtime';
import { isSameProcess, killGroup, PROCESSES, processId, statOf } from '@steppe/runtime/internal';
import { readdirSync } from 'node:fs';
import { constants } from 'node:os';
import type { TaskExit, TaskStart } from '../drivers/task-driver.js';
import { readTaskDirExit } from './migrate-run-record.js';
import { findSupervisorDir } from './confirm-process.js';

/** A task from the first build of 0.1.0, which started a supervisor for each task. */
export interface OwnSupervisorRun extends ProcessId {
  readonly supervisor: ProcessId;
}

export const hasOwnSupervisor = (handle: object): handle is OwnSupervisorRun => 'supervisor' in handle;

const POLL_MS = 250;
// Field position after the process name, see proc(5).
const PARENT = 1;

/** Waits for the end of such a task: its supervisor records the exit status and then exits. */
export async function awaitOwnSupervisor(
  { supervisor, ...task }: OwnSupervisorRun,
  { taskFolder }: Pick<TaskStart, 'taskFolder'>,
  { clock }: { readonly clock: Clock },
): Promise<TaskExit> {
  while (isSameProcess(supervisor)) await sleep(clock, POLL_MS);
  const exit = readTaskDirExit(taskFolder);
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
 * Finds the tasks with a supervisor of their own, by task directory. They may have no record if their agent was killed
 * before writing one.
 */
export function findOwnSupervisors(): ReadonlyMap<string, OwnSupervisorRun> {
  const pids = listProcesses();
  const supervisors = new Map<number, string>();
  for (const pid of pids) {
    const directory = findSupervisorDir(pid);
    if (directory !== undefined) supervisors.set(pid, directory);
  }
  const found = new Map<string, OwnSupervisorRun>();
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
