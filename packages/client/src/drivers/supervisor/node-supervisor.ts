import type { Clock } from '@steppe/runtime';
import { isSameProcess, processId, sleep } from '@steppe/runtime';
import { closeSync, existsSync } from 'node:fs';
import { constants } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import type { CgroupPlan } from '../../cgroups/cgroup-plan.js';
import { createCgroup, endCgroup } from '../../cgroups/task-cgroup.js';
import type { TaskExit } from '../task-driver.js';
import { demandStartable, KEEPER_HEART, KEEPER_STDERR, KEEPER_STDOUT, runKeeper, startKeeper } from './keeper.js';
import type { Pipe, PipeStore } from './pipe-store.js';
import { pipeOf } from './pipe-store.js';
import { killGroup } from './process-group.js';
import { exitOfSignal, RunNotes } from './run-notes.js';
import type { RunRecord, SupervisedCommand } from './supervised-command.js';
import type { SystemTools } from './system-tools.js';
import type { RunOutput } from './watch-run.js';
import { endLimits, watchRun } from './watch-run.js';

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
 * running, and the next supervisor takes them over when an agent asks for their exit status.
 */
export class NodeSupervisor {
  readonly #deps: NodeSupervisorDeps;
  readonly #self = processId(process.pid);
  /** Runs that are active or whose exit status could not be recorded yet, by the folder of their notes. */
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
    const notes = new RunNotes(command.notes);
    const known = this.#runs.get(command.notes)?.record ?? notes.read();
    if (known !== undefined) {
      const isThere = this.#runs.get(command.notes)?.record === known || isSameProcess(known);
      const isNews = command.after !== undefined && known.run !== command.after;
      // The request was repeated because the previous supervisor was killed in between.
      const isSame = known.run === command.run;
      if ((isNews || isSame) && (isThere || notes.exit() !== undefined)) return known;
      // The caller considers the earlier run ended. Makes sure of that, because two runs must not overlap.
      if (isSameProcess(known)) killGroup(known.pid, 'SIGKILL');
      if (hasCgroup(known)) await endLimits(known, KILLED, this.#deps.clock);
    }
    demandStartable(command, this.#deps.tools);
    return this.#launch(command, notes);
  }

  /** Resolves with the exit status of a run when it has ended. */
  async exit(folder: string, run: string): Promise<TaskExit> {
    const notes = new RunNotes(folder);
    const known = this.#runs.get(folder);
    if (known?.record.run === run) return known.exit;
    const record = notes.read();
    if (record?.run !== run) return UNKNOWN;
    if (isSameProcess(record)) return this.#watch(record, notes, this.#takeOver(record, notes));
    // The keeper records the exit status unless it is killed together with the task.
    return endLimits(record, notes.exit() ?? KILLED, this.#deps.clock);
  }

  #launch(command: SupervisedCommand, notes: RunNotes): Promise<RunRecord> {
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
      const [stdout, stderr, heart] = [pipe(), pipe(), heartbeatMs > 0 ? pipe() : undefined];
      const exit = notes.reserveExit();
      open.push(exit);
      if (cgroup !== undefined) limit(cgroup);
      const files = { stdout: stdout.write, stderr: stderr.write, heart: heart?.write, exit };
      const keeper = startKeeper(command, files, tools);
      keeper.once('error', () => undefined);
      if (keeper.pid === undefined) throw new Error('the system cannot start another process');
      const record = { run, ...processId(keeper.pid), supervisor: this.#self, logs, user, cgroup, heartbeatMs };
      try {
        notes.write(record);
      } catch (error) {
        // The keeper has not been told to start the command, so nothing is running yet.
        keeper.kill('SIGKILL');
        throw error;
      }
      const { started, ended } = runKeeper(keeper);
      const output = { stdout: stdout.read, stderr: stderr.read, heart: heart?.read };
      void this.#watch(record, notes, watchRun(record, output, { clock, ended }));
      return started.then(() => record);
    } catch (error) {
      for (const { read } of taken) closeSync(read);
      if (cgroup !== undefined) void endCgroup(cgroup, clock);
      throw error;
    } finally {
      for (const file of open) closeSync(file);
    }
  }

  /** Takes over a run from another supervisor. */
  async #takeOver(record: RunRecord, notes: RunNotes): Promise<TaskExit> {
    const { clock } = this.#deps;
    // Other systems cannot open the pipes again, so the supervisor of an earlier release has to go on reading them.
    while (process.platform !== 'linux' && isSameProcess(record) && isSameProcess(record.supervisor)) {
      await sleep(clock, POLL_MS);
    }
    // An unreachable supervisor would still read part of the output.
    while (isSameProcess(record) && record.supervisor.pid !== this.#self.pid && isSameProcess(record.supervisor)) {
      process.kill(record.supervisor.pid, 'SIGKILL');
      await sleep(clock, SHORT_MS);
    }
    const ended = async (): Promise<TaskExit> => {
      // The keeper waits until the remaining output has been read.
      while (notes.exit() === undefined && isSameProcess(record)) await sleep(clock, POLL_MS);
      return notes.exit() ?? KILLED;
    };
    while (isSameProcess(record)) {
      const output = outputOf(record);
      if (output !== undefined) {
        quietly(() => notes.write({ ...record, supervisor: this.#self }));
        return watchRun(record, output, { clock, ended: ended() });
      }
      // Without a reader, the task would block on its output.
      if (process.platform !== 'linux') killGroup(record.pid, 'SIGKILL');
      await sleep(clock, POLL_MS);
    }
    return endLimits(record, await ended(), clock);
  }

  #watch(record: RunRecord, notes: RunNotes, exit: Promise<TaskExit>): Promise<TaskExit> {
    const run = { record, exit };
    this.#runs.set(notes.folder, run);
    void this.#holdUntilNoted(run, notes);
    return exit;
  }

  /** Usually the keeper has recorded the exit status already, but the disk may be full or the reason may differ. */
  async #holdUntilNoted(run: Run, notes: RunNotes): Promise<void> {
    const exit = await run.exit;
    const isNewest = (): boolean => this.#runs.get(notes.folder) === run;
    while (isNewest() && notes.isThere && !isDeepStrictEqual(notes.exit(), exit)) {
      if (!quietly(() => notes.writeExit(exit))) await sleep(this.#deps.clock, RETRY_MS);
    }
    if (isNewest()) this.#runs.delete(notes.folder);
    if (this.isIdle) this.#deps.onIdle();
  }
}

const KILLED = exitOfSignal(constants.signals.SIGKILL);
const UNKNOWN: TaskExit = { exitCode: -1, signal: 0, oomKilled: false, reason: 'exit status unknown' };

const hasCgroup = ({ cgroup }: RunRecord): boolean => cgroup?.folders.some((folder) => existsSync(folder)) === true;

function limit(cgroup: CgroupPlan): void {
  try {
    createCgroup(cgroup);
  } catch (error) {
    throw new Error(`failed to limit its resources: ${(error as Error).message}`, { cause: error });
  }
}

/** Opens the output pipes of a running task; `undefined` if that fails. */
function outputOf({ pid, heartbeatMs }: RunRecord): RunOutput | undefined {
  const open: number[] = [];
  try {
    const descriptors = [KEEPER_STDOUT, KEEPER_STDERR, ...(heartbeatMs > 0 ? [KEEPER_HEART] : [])];
    for (const descriptor of descriptors) open.push(pipeOf(pid, descriptor));
    const [stdout = -1, stderr = -1, heart] = open;
    return { stdout, stderr, heart };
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
