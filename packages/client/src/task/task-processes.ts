import type { ProcessId } from '@steppe/runtime';
import { captureProgram, isAlive, isSameProcess, PROCESSES, processId, statOf } from '@steppe/runtime/internal';
import { constants } from 'node:os';
import { signalProcess } from '../drivers/supervisor/process-group.js';
import type { RunningTask, TaskStart } from '../drivers/task-driver.js';
import { listNames } from '../host/text-reader.js';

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

/** Prints those of the given processes whose environment has all the given variables. */
const MATCH_ENVIRONMENTS = `
const fs = require('node:fs');
const { directory, pids, variables } = JSON.parse(fs.readFileSync(0, 'utf8'));
for (const pid of pids) {
  try {
    const environment = fs.readFileSync(directory + '/' + pid + '/environ', 'utf8').split('\\0');
    if (variables.every((variable) => environment.includes(variable))) console.log(String(pid));
  } catch {
    // The process has ended, or belongs to another user.
  }
}`;

interface ScanOptions {
  /** Where the system lists its processes. */
  readonly directory: string;
  readonly timeoutMs: number;
}

/** Finds the processes that have a task's allocation ID and name in their environment, and their descendants. */
export class TaskProcessesImpl implements TaskProcesses {
  readonly #variables: readonly string[];
  /** The pid may have been reused, so it can prove the end of the task, but is never signaled. */
  readonly #pid: number | undefined;
  readonly #scanOptions: ScanOptions;
  #found: readonly ProcessId[] | undefined;
  #wasSeen = false;

  constructor(
    { allocId, taskName, handle: { pid } }: TaskTrace,
    scanOptions: ScanOptions = { directory: PROCESSES, timeoutMs: 10_000 },
  ) {
    this.#scanOptions = scanOptions;
    this.#variables = [`NOMAD_ALLOC_ID=${allocId}`, `NOMAD_TASK_NAME=${taskName}`];
    this.#pid = typeof pid === 'number' && pid > 0 ? pid : undefined;
  }

  async check(): Promise<'running' | 'ended' | 'unknown'> {
    if (this.#found?.some(isSameProcess) === true) return 'running';
    const found = this.#found?.length === 0 ? [] : await this.#scan();
    if (found === undefined) return 'unknown';
    if (found.length > 0) return 'running';
    const hasEnded = this.#pid === undefined ? this.#wasSeen : !isAlive(this.#pid);
    return hasEnded ? 'ended' : 'unknown';
  }

  async signal(signal: string): Promise<void> {
    if (this.#found?.length === 0) return;
    const name = Object.hasOwn(constants.signals, signal) ? (signal as NodeJS.Signals) : 'SIGINT';
    for (const found of (await this.#scan()) ?? this.#found ?? [])
      if (isSameProcess(found)) signalProcess(found.pid, name);
  }

  /** Returns `undefined` if the environments cannot be read at present. */
  async #scan(): Promise<readonly ProcessId[] | undefined> {
    const found = new Map(this.#found?.filter(isSameProcess).map((each) => [each.pid, each]));
    const pids = (await listNames(this.#scanOptions.directory).catch(() => [])).map(Number);
    const ids = pids.filter((pid) => !Number.isNaN(pid) && pid !== process.pid).map((pid) => processId(pid));
    const matching = await this.#matchEnvironments(ids.map(({ pid }) => pid));
    if (matching === undefined) return undefined;
    const others: { readonly id: ProcessId; readonly parent: number }[] = [];
    for (const id of ids) {
      if (matching.has(id.pid)) found.set(id.pid, id);
      else others.push({ id, parent: Number(statOf(id.pid)?.[PARENT]) });
    }
    // The iteration includes the entries that it adds.
    for (const pid of found.keys()) for (const { id, parent } of others) if (parent === pid) found.set(id.pid, id);
    this.#wasSeen ||= found.size > 0;
    this.#found = [...found.values()];
    return this.#found;
  }

  /**
   * A child process reads the environments. That of a process which writes to a mapped file on a stalled disk cannot be
   * read until the stall ends, and a thread of the agent could not be taken back from the attempt.
   */
  async #matchEnvironments(pids: readonly number[]): Promise<ReadonlySet<number> | undefined> {
    if (pids.length === 0) return new Set();
    const { directory, timeoutMs } = this.#scanOptions;
    const input = JSON.stringify({ directory, pids, variables: this.#variables });
    const result = await captureProgram(process.execPath, ['-e', MATCH_ENVIRONMENTS], {
      env: {},
      input,
      timeoutMs,
    }).catch(() => undefined);
    return result?.code === 0 ? new Set(result.stdout.toString().split('\n').map(Number)) : undefined;
  }
}
