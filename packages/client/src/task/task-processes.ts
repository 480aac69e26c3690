import type { ProcessId } from '@steppe/runtime';
import { isAlive, isSameProcess, PROCESSES, processId, statOf } from '@steppe/runtime/internal';
import { constants } from 'node:os';
import { signalProcess } from '../drivers/supervisor/process-group.js';
import type { RunningTask, TaskStart } from '../drivers/task-driver.js';
import { listNames, readText } from '../host/text-reader.js';

export type TaskTrace = Pick<TaskStart, 'allocId' | 'taskName'> & Pick<RunningTask, 'handle'>;

/** The processes of a task, as found without its driver. */
export interface TaskProcesses {
  /** `unknown` if no process can be attributed to the task, which may be a virtual machine, for example. */
  check(): Promise<'running' | 'ended' | 'unknown'>;
  /** @param signal - SIGINT takes the place of an empty or unknown name */
  signal(signal: string): Promise<void>;
}

/** Position in the result of `statOf`. */
const PARENT = 1;

/** Finds the processes that have a task's allocation ID and name in their environment, and their descendants. */
export class TaskProcessesImpl implements TaskProcesses {
  readonly #variables: readonly string[];
  /** The pid may have been reused, so it can prove the end of the task, but is never signaled. */
  readonly #pid: number | undefined;
  #found: readonly ProcessId[] | undefined;
  #wasSeen = false;

  constructor({ allocId, taskName, handle: { pid } }: TaskTrace) {
    this.#variables = [`NOMAD_ALLOC_ID=${allocId}`, `NOMAD_TASK_NAME=${taskName}`];
    this.#pid = typeof pid === 'number' && pid > 0 ? pid : undefined;
  }

  async check(): Promise<'running' | 'ended' | 'unknown'> {
    if (this.#found?.some(isSameProcess) === true) return 'running';
    if (this.#found?.length !== 0 && (await this.#scan()).length > 0) return 'running';
    const hasEnded = this.#pid === undefined ? this.#wasSeen : !isAlive(this.#pid);
    return hasEnded ? 'ended' : 'unknown';
  }

  async signal(signal: string): Promise<void> {
    if (this.#found?.length === 0) return;
    const name = Object.hasOwn(constants.signals, signal) ? (signal as NodeJS.Signals) : 'SIGINT';
    for (const found of await this.#scan()) if (isSameProcess(found)) signalProcess(found.pid, name);
  }

  async #scan(): Promise<readonly ProcessId[]> {
    const found = new Map(this.#found?.filter(isSameProcess).map((each) => [each.pid, each]));
    const others: { readonly id: ProcessId; readonly parent: number }[] = [];
    for (const pid of (await listNames(PROCESSES).catch(() => [])).map(Number)) {
      if (Number.isNaN(pid) || pid === process.pid) continue;
      const id = processId(pid);
      // The process may have ended, or belong to another user.
      const environment = (await readText(`${PROCESSES}/${pid}/environ`).catch(() => '')).split('\0');
      if (this.#variables.every((variable) => environment.includes(variable))) found.set(pid, id);
      else others.push({ id, parent: Number(statOf(pid)?.[PARENT]) });
    }
    // The iteration includes the entries that it adds.
    for (const pid of found.keys()) for (const { id, parent } of others) if (parent === pid) found.set(id.pid, id);
    this.#wasSeen ||= found.size > 0;
    this.#found = [...found.values()];
    return this.#found;
  }
}
