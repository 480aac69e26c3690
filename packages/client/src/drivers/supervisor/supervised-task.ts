import type { Clock, ProcessId, Timer } from '@steppe/runtime';
import { isSameProcess, killGroup, raceDeadline, taskProcessTitle } from '@steppe/runtime/internal';
import { randomUUID } from 'node:crypto';
import { constants } from 'node:os';
import { dirname } from 'node:path';
import { privateDirectory, recordsDirectory } from '../../alloc-fs/records.js';
import { pidsCgroup, watchRefusedForks } from '../../cgroups/refused-forks.js';
import { clientError } from '../../errors.js';
import { handOver } from '../hand-over.js';
import { usageOfGroup } from '../process-usage.js';
import type { RunningTask, TaskExit, TaskStart, TaskUsage } from '../task-driver.js';
import type { ProcessNetwork } from '../resolver-file.js';
import { enterNetwork } from './enter-network.js';
import { findChild, signalProcess } from './process-group.js';
import { RunStateFile } from './run-state-file.js';
import type { RunRecord, SupervisedCommand } from './supervised-command.js';
import { Supervisors, type SupervisorClient, type SupervisorDeps } from './supervisor-client.js';

/** The command of a task. */
export interface TaskCommand {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** See {@link SupervisedCommand}. */
  readonly heartbeatMs: number;
  readonly user?: SupervisedCommand['user'];
  /** See {@link SupervisedCommand}. */
  readonly owner?: SupervisedCommand['owner'];
  readonly oomScoreAdj?: SupervisedCommand['oomScoreAdj'];
  /** Network of the group; default: the node's. */
  readonly network?: ProcessNetwork | undefined;
  readonly cgroup?: SupervisedCommand['cgroup'];
  /** Command prefix that isolates the command, whose path is then resolved inside the isolation. */
  readonly launcher?: readonly string[];
  /** Working directory; default: the task's directory. */
  readonly folder?: string;
  /** See {@link RunningTask}. */
  readonly notes?: readonly string[];
}

export type Handle = Pick<RunRecord, 'run' | 'pid' | 'start' | 'boot'>;

/** Values that identify a task on disk. */
export type TaskLocation = Pick<TaskStart, 'taskFolder' | 'before'> &
  Partial<Pick<TaskStart, 'logFolder' | 'onUnreadableRecord' | 'report'>>;

const MIB = 1_024 * 1_024;
/** Kill timeout for tasks without a configured one. */
const KILL_TIMEOUT_MS = 5_000;

export interface SupervisedTasksDeps extends SupervisorDeps {
  /**
   * Finds the process that receives users' signals, if it exists. Default: the first child.
   * @param shim - pid of the task's shim
   */
  readonly mainProcess?: (shim: number) => number | undefined;
}

/** Starts task commands under the node's supervisor, and recovers them. */
export class SupervisedTasks {
  readonly #supervisors: Supervisors;
  readonly #mainProcess: (shim: number) => number | undefined;
  readonly #clock: Clock;

  constructor({ mainProcess = findChild, ...deps }: SupervisedTasksDeps) {
    this.#supervisors = new Supervisors(deps);
    this.#mainProcess = mainProcess;
    this.#clock = deps.clock;
  }

  /**
   * Starts a task. If there is already a run newer than `task.before`, returns that one, even if it has ended. @throws
   * DRIVER_START_FAILED
   */
  async start(task: TaskStart, command: TaskCommand): Promise<RunningTask> {
    const stateFile = stateFileOf(task);
    if (command.user !== undefined) await handOver(task.taskFolder, command.user);
    try {
      const record = await this.#supervisorOf(task).start(supervised(task, command, stateFile));
      return this.#superviseTask(task, record, command.notes);
    } catch (error) {
      throw clientError(
        { code: 'DRIVER_START_FAILED', task: task.taskName },
        `failed to start ${command.command}: ${(error as Error).message}`,
      );
    }
  }

  /** Recovers a task; `undefined` if no trace of it is left. */
  recover(handle: Readonly<Record<string, unknown>>, task: TaskStart): RunningTask | undefined {
    const known = handle as unknown as Handle;
    // Without its state file the task cannot be adopted, and it must not overlap with its next run.
    if (stateFileOf(task).read()?.pid !== known.pid && isSameProcess(known)) killGroup(known.pid, 'SIGKILL');
    return this.find(task, known);
  }

  /**
   * Finds a running or ended task by its state file. `undefined` if there is none, or only the run that `task.before`
   * names.
   * @param handle - limits the search to this run
   */
  find(task: TaskLocation, handle?: Handle): RunningTask | undefined {
    const stateFile = stateFileOf(task);
    const record = stateFile.read();
    if (record === undefined) return undefined;
    if (record.run !== (handle?.run ?? record.run) || record.run === runBefore(task)) return undefined;
    // A supervisor that is still running knows the exit status.
    const isKnown = isSameProcess(record) || stateFile.exit() !== undefined || isSameProcess(record.supervisor);
    return isKnown ? this.#superviseTask(task, record) : undefined;
  }

  /** Stops the task in a directory whose allocation no longer exists. */
  async clear(taskDirectory: string): Promise<void> {
    await this.find({ taskFolder: taskDirectory })?.stop({ signal: '', timeoutMs: KILL_TIMEOUT_MS });
  }

  #superviseTask(
    task: TaskLocation,
    { run, pid, start, boot, cgroup }: RunRecord,
    notes?: readonly string[],
  ): RunningTask {
    const exit = this.#supervisorOf(task).exit(recordsDirectory(task.taskFolder), run);
    return new SupervisedTask(
      { run, pid, start, ...(boot === undefined ? {} : { boot }) },
      {
        clock: this.#clock,
        exit,
        notes,
        forkWatch: watchRefusedForks(pidsCgroup(cgroup), { clock: this.#clock, report: task.report }),
        shim: pid,
        mainProcess: () => this.#mainProcess(pid),
      },
    );
  }

  /** All allocations in the same allocation directory share one supervisor. */
  #supervisorOf({ taskFolder }: TaskLocation): SupervisorClient {
    return this.#supervisors.at(privateDirectory(dirname(dirname(taskFolder))));
  }
}

export const stateFileOf = (task: TaskLocation): RunStateFile =>
  new RunStateFile(recordsDirectory(task.taskFolder), task.onUnreadableRecord);

function runBefore({ before }: TaskLocation): string | undefined {
  if (before === undefined) return undefined;
  const { run } = before;
  return typeof run === 'string' ? run : '';
}

function supervised(task: TaskStart, command: TaskCommand, stateFile: RunStateFile): SupervisedCommand {
  const { maxFiles, maxFileSizeMb, disabled } = task.logs;
  const { network, user, folder = task.taskFolder } = command;
  return {
    run: randomUUID(),
    after: runBefore(task),
    title: taskProcessTitle('task', task),
    ...commandLine(command, folder),
    env: command.env,
    heartbeatMs: command.heartbeatMs,
    ...(network === undefined ? { user, owner: command.owner } : { owner: user }),
    oomScoreAdj: command.oomScoreAdj,
    cgroup: command.cgroup,
    folder,
    notes: stateFile.folder,
    logs: { folder: task.logFolder, task: task.taskName, maxFiles, maxBytes: maxFileSizeMb * MIB, disabled },
  };
}

function commandLine(
  { launcher, network, ...given }: TaskCommand,
  directory: string,
): Pick<SupervisedCommand, 'command' | 'args' | 'isolated'> {
  const { command, args } = given;
  if (launcher !== undefined) return { command: '', args: [], isolated: { launcher, command, args } };
  if (network === undefined) return { command, args };
  const isolated = {
    launcher: enterNetwork({ ...given, folder: directory }, network),
    command,
    args,
    entersFolder: true,
  };
  return { command: '', args: [], isolated };
}

interface SupervisedTaskDeps {
  readonly clock: Clock;
  readonly exit: Promise<TaskExit>;
  readonly notes?: readonly string[] | undefined;
  readonly forkWatch?: Timer | undefined;
  /** Pid of the shim, which does not count towards the task's usage. */
  readonly shim?: number;
  readonly mainProcess?: () => number | undefined;
}

/** A task whose processes form a group, and whose end a supervisor reports. */
export class SupervisedTask implements RunningTask {
  readonly handle: Readonly<Record<string, unknown>>;
  readonly exit: Promise<TaskExit>;
  readonly notes: readonly string[];
  readonly #clock: Clock;
  readonly #process: ProcessId;
  readonly #forkWatch: Timer | undefined;
  readonly #shim: number | undefined;
  readonly #mainProcess: () => number | undefined;

  constructor(
    handle: Handle | ProcessId,
    { clock, exit, notes = [], forkWatch, shim, mainProcess = () => undefined }: SupervisedTaskDeps,
  ) {
    this.handle = { ...handle };
    this.notes = notes;
    this.#process = handle;
    this.#clock = clock;
    this.#shim = shim;
    this.#mainProcess = mainProcess;
    this.#forkWatch = forkWatch;
    this.exit = exit.finally(() => forkWatch?.cancel());
  }

  /** Its pid may have been reused by then. The supervisor kills what is left of its group. */
  get hasEnded(): boolean {
    return !isSameProcess(this.#process);
  }

  async signal(signal: string): Promise<void> {
    const name = signalOf(signal);
    if (this.hasEnded) return;
    // The task's children often have no signal handler, and would be terminated.
    const main = name === 'SIGKILL' ? undefined : this.#mainProcess();
    if (main === undefined) killGroup(this.#process.pid, name);
    else signalProcess(main, name);
  }

  async stop({ signal, timeoutMs }: { readonly signal: string; readonly timeoutMs: number }): Promise<void> {
    if (!this.hasEnded) this.#signalGroups(signalOf(signal === '' ? 'SIGINT' : signal));
    await raceDeadline({ clock: this.#clock, timeoutMs }, () => this.exit).catch(() => {
      if (!this.hasEnded) this.#signalGroups('SIGKILL');
    });
    await this.exit;
  }

  /** Programs such as `timeout` leave the shim's process group and lead their own. */
  #signalGroups(signal: NodeJS.Signals | 0): void {
    const main = this.#mainProcess();
    killGroup(this.#process.pid, signal);
    if (main !== undefined) killGroup(main, signal);
  }

  async usage(): Promise<TaskUsage> {
    return usageOfGroup(this.#process.pid, this.#shim === undefined ? {} : { but: this.#shim });
  }

  async processes(): Promise<readonly number[]> {
    // The shim is the ancestor of those that have left its process group.
    return this.hasEnded ? [] : [this.#process.pid, ...usageOfGroup(this.#process.pid).pids];
  }

  async detach(): Promise<void> {
    // The supervisor keeps running on its own.
    this.#forkWatch?.cancel();
  }
}

/** @throws DRIVER_SIGNAL_INVALID */
function signalOf(name: string): NodeJS.Signals | 0 {
  const signal = name.startsWith('SIG') ? name : `SIG${name}`;
  if (signal === 'SIGNULL') return 0;
  if (signal in constants.signals) return signal as NodeJS.Signals;
  throw clientError({ code: 'DRIVER_SIGNAL_INVALID', signal: name }, `invalid signal "${name}"`);
}
