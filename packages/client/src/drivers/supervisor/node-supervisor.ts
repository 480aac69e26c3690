import { sleep, type Clock } from '@steppe/runtime';
import { isSameProcess, killGroup, processId } from '@steppe/runtime/internal';
import { closeSync, existsSync } from 'node:fs';
import { constants } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import type { CgroupPlan } from '../../cgroups/cgroup-plan.js';
import { createCgroup, endCgroup } from '../../cgroups/task-cgroup.js';
import type { TaskExit } from '../task-driver.js';
import { assertStartable, SHIM_HEARTBEAT, SHIM_STDERR, SHIM_STDOUT, runShim, startShim } from './shim.js';
import { openPipe, type Pipe, type PipeStore } from './pipe-store.js';
import { exitOfSignal, RunStateFile } from './run-state-file.js';
import type { RunRecord, SupervisedCommand } from './supervised-command.js';
import type { SystemTools } from '../../host/system-tools.js';
import { endLimits, watchRun, type RunOutput } from './watch-run.js';

export interface NodeSupervisorDeps {
  readonly clock: Clock;
  readonly pipes: PipeStore;
  readonly tools: SystemTools;
  /** Called when no task is running. */
  readonly onIdle: () => void;
}

interface Run {
  readonly record: RunRecord;
  readonly exit: Promise<TaskExit>;
}

const SHORT_MS = 1;
const POLL_MS = 100;
const RETRY_MS = 5_000;

/**
 * Runs all tasks of a node: starts them, writes their logs and records their exit status. If it is killed, tasks keep
 * running, and the next supervisor adopts them when an agent asks for their exit status.
 */
export class NodeSupervisor {
  readonly #deps: NodeSupervisorDeps;
  readonly #self = processId(process.pid);
  /** Runs that are active or whose exit status could not be recorded yet, by their state directory. */
  readonly #runs = new Map<string, Run>();

  constructor(deps: NodeSupervisorDeps) {
    this.#deps = deps;
  }

  get isIdle(): boolean {
    return this.#runs.size === 0;
  }

  /**
   * Starts a command, unless there is a newer run that the caller does not know about.
   * @returns the new or existing run, which may have ended. @throws an `Error` with the reason why the command cannot
   * be started
   */
  async start(command: SupervisedCommand): Promise<RunRecord> {
    const stateFile = new RunStateFile(command.notes);
    const known = this.#runs.get(command.notes)?.record ?? stateFile.read();
    if (known !== undefined) {
      const exists = this.#runs.get(command.notes)?.record === known || isSameProcess(known);
      const isNewer = command.after !== undefined && known.run !== command.after;
      // The request was repeated because the previous supervisor was killed in between.
      const isSame = known.run === command.run;
      if ((isNewer || isSame) && (exists || stateFile.exit() !== undefined)) return known;
      // The caller considers the previous run ended. Enforce that, because two runs must not overlap.
      if (isSameProcess(known)) killGroup(known.pid, 'SIGKILL');
      if (hasCgroup(known)) await endLimits(known, KILLED, this.#deps.clock);
    }
    assertStartable(command, this.#deps.tools);
    return this.#launch(command, stateFile);
  }

  /** Resolves with the exit status of a run when it has ended. */
  async exit(directory: string, run: string): Promise<TaskExit> {
    const stateFile = new RunStateFile(directory);
    const known = this.#runs.get(directory);
    if (known?.record.run === run) return known.exit;
    const record = stateFile.read();
    if (record?.run !== run) return UNKNOWN;
    if (isSameProcess(record)) return this.#watch(record, stateFile, this.#takeOver(record, stateFile));
    // The shim records the exit status unless it is killed together with the task.
    return endLimits(record, stateFile.exit() ?? KILLED, this.#deps.clock);
  }

  #launch(command: SupervisedCommand, stateFile: RunStateFile): Promise<RunRecord> {
    const { run, logs, user = command.owner, cgroup, heartbeatMs } = command;
    const { pipes, tools, clock } = this.#deps;
    const open: number[] = [];
    const taken: Pipe[] = [];
    const pipe = (): Pipe => {
      const next = pipes.take(user);
      taken.push(next);
      open.push(next.write);
      return next;
    };
    try {
      const [stdout, stderr, heartbeat] = [pipe(), pipe(), heartbeatMs > 0 ? pipe() : undefined];
      const exit = stateFile.reserveExit();
      open.push(exit);
      if (cgroup !== undefined) applyLimits(cgroup);
      const files = { stdout: stdout.write, stderr: stderr.write, heartbeat: heartbeat?.write, exit };
      const shim = startShim(command, files, tools);
      shim.once('error', () => undefined);
      if (shim.pid === undefined) throw new Error('the system cannot start another process');
      const record = { run, ...processId(shim.pid), supervisor: this.#self, logs, user, cgroup, heartbeatMs };
      try {
        stateFile.write(record);
      } catch (error) {
        // The shim has not been told to start the command, so nothing is running yet.
        shim.kill('SIGKILL');
        throw error;
      }
      const { started, ended } = runShim(shim);
      const output = { stdout: stdout.read, stderr: stderr.read, heartbeat: heartbeat?.read };
      void this.#watch(record, stateFile, watchRun(record, output, { clock, ended, records: stateFile.folder }));
      return started.then(() => record);
    } catch (error) {
      for (const { read } of taken) closeSync(read);
      if (cgroup !== undefined) void endCgroup(cgroup, clock);
      throw error;
    } finally {
      for (const file of open) closeSync(file);
    }
  }

  /** Adopts a run from another supervisor. */
  async #takeOver(record: RunRecord, stateFile: RunStateFile): Promise<TaskExit> {
    const { clock } = this.#deps;
    // Other systems cannot reopen the pipes, so the supervisor of an earlier release has to keep reading them.
    while (process.platform !== 'linux' && isSameProcess(record) && isSameProcess(record.supervisor)) {
      await sleep(clock, POLL_MS);
    }
    // An unreachable supervisor would still read part of the output.
    while (isSameProcess(record) && record.supervisor.pid !== this.#self.pid && isSameProcess(record.supervisor)) {
      process.kill(record.supervisor.pid, 'SIGKILL');
      await sleep(clock, SHORT_MS);
    }
    const ended = async (): Promise<TaskExit> => {
      // The shim waits until the remaining output has been read.
      while (stateFile.exit() === undefined && isSameProcess(record)) await sleep(clock, POLL_MS);
      return stateFile.exit() ?? KILLED;
    };
    while (isSameProcess(record)) {
      const output = openOutput(record);
      if (output !== undefined) {
        quietly(() => stateFile.write({ ...record, supervisor: this.#self }));
        return watchRun(record, output, { clock, ended: ended(), records: stateFile.folder, isAdopted: true });
      }
      // Without a reader, the task would block on its output.
      if (process.platform !== 'linux') killGroup(record.pid, 'SIGKILL');
      await sleep(clock, POLL_MS);
    }
    return endLimits(record, await ended(), clock);
  }

  #watch(record: RunRecord, stateFile: RunStateFile, exit: Promise<TaskExit>): Promise<TaskExit> {
    const run = { record, exit };
    this.#runs.set(stateFile.folder, run);
    void this.#holdUntilRecorded(run, stateFile);
    return exit;
  }

  /** Usually the shim has recorded the exit status already, but the disk may be full or the reason may differ. */
  async #holdUntilRecorded(run: Run, stateFile: RunStateFile): Promise<void> {
    const exit = await run.exit;
    const isNewest = (): boolean => this.#runs.get(stateFile.folder) === run;
    while (isNewest() && stateFile.exists && !isDeepStrictEqual(stateFile.exit(), exit)) {
      if (!quietly(() => stateFile.writeExit(exit))) await sleep(this.#deps.clock, RETRY_MS);
    }
    if (isNewest()) this.#runs.delete(stateFile.folder);
    if (this.isIdle) this.#deps.onIdle();
  }
}

const KILLED = exitOfSignal(constants.signals.SIGKILL);
const UNKNOWN: TaskExit = { exitCode: -1, signal: 0, oomKilled: false, reason: 'exit status unknown' };

const hasCgroup = ({ cgroup }: RunRecord): boolean =>
  cgroup?.folders.some((directory) => existsSync(directory)) === true;

function applyLimits(cgroup: CgroupPlan): void {
  try {
    createCgroup(cgroup);
  } catch (error) {
    throw new Error(`failed to limit its resources: ${(error as Error).message}`, { cause: error });
  }
}

/** Opens the output pipes of a running task; `undefined` if that fails. */
function openOutput({ pid, heartbeatMs }: RunRecord): RunOutput | undefined {
  const open: number[] = [];
  try {
    const descriptors = [SHIM_STDOUT, SHIM_STDERR, ...(heartbeatMs > 0 ? [SHIM_HEARTBEAT] : [])];
    for (const descriptor of descriptors) open.push(openPipe(pid, descriptor));
    const [stdout = -1, stderr = -1, heartbeat] = open;
    return { stdout, stderr, heartbeat };
  } catch {
    for (const descriptor of open) closeSync(descriptor);
    return undefined;
  }
}

/** @returns whether the action succeeded */
function quietly(action: () => void): boolean {
  try {
    action();
    return true;
  } catch {
    return false;
  }
}
