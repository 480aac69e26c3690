import type { AllocReport, AssignedAllocation, CheckResult, TaskGroup } from '@steppe/domain';
import { hasRoutedService, isServerTerminal } from '@steppe/domain/internal';
import type { Timer } from '@steppe/runtime';
import type { Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { TaskUsage, TaskUsageOptions } from '../drivers/task-driver.js';
import { clientError, taskUnknown, type ClientError } from '../errors.js';
import type { Handovers } from '../handover/handovers.js';
import { directoryFailure } from '../hooks/directories-hook.js';
import { isHookFailure } from '../hooks/hook-failure.js';
import type { AllocPorts } from '../ports/alloc-ports.js';
import { isStopDeferred } from '../prefetch/stop-rules.js';
import { isRebooted, type Boot } from './boot.js';
import { StateMachine } from '../concurrency/state-machine.js';
import type { TaskRunner } from '../task/task-runner.js';
import { AllocParts, type NodeDeps } from './alloc-parts.js';
import {
  canRestart,
  newAllocMachine,
  pendingRestart,
  restartOf,
  type AllocEffect,
  type AllocInput,
  type AllocMachine,
  type AllocStop,
  type AllocTransitionContext,
  type TaskView,
} from './alloc-phase.js';
import type { AllocRecord } from './alloc-record.js';
import { allocTransition } from './alloc-transition.js';
import { clientStatusOf } from './client-status.js';
import type { HostedTask } from '../task/hosted-task.js';
import { RUNNER_EVENTS, TASK_EVENTS, type UntimedEvent } from '../task-events.js';
import { taskKind } from '../task/task-lifecycle.js';
import { groupOf } from './task-starts.js';

export interface AllocRunnerDeps extends NodeDeps {
  /** Holds the allocation back until its predecessors have ended and the node has capacity. */
  readonly handovers: Pick<Handovers, 'receive'>;
  /** Without it, no reboot is noticed. */
  readonly boot?: Boot | undefined;
  /** Called on every change; resolves when the change is stored. */
  readonly onChange: (runner: AllocRunner) => Promise<void>;
  /** Whether the machine is shutting down, so that `start` must only halt what runs already; default: never. */
  readonly isShuttingDown?: () => boolean;
  /** Resolves once the servers know the services of the allocation, or after a timeout; default: at once. */
  readonly reported?: (runner: AllocRunner, timeoutMs: number) => Promise<void>;
}

export interface AllocRunnerOptions {
  /** `client.max_kill_timeout`. Also limits the poststop tasks of an allocation that the servers have deleted. */
  readonly maxKillTimeoutMs: number;
  /** The record stored before the agent restarted. */
  readonly record?: AllocRecord;
}

/** Selects the tasks of an allocation to restart. */
export interface TaskRestart {
  /** Task name; empty for all running tasks. */
  readonly task: string;
  readonly allTasks: boolean;
}

export interface TaskSignal {
  /** Task name; empty for all running tasks. */
  readonly task: string;
  /** Such as `SIGHUP`. */
  readonly signal: string;
}

/** Performs the effects of one allocation's state machine, and feeds their results back. */
export class AllocRunner {
  readonly id: string;
  /** Resolves when all its tasks are dead and their network is removed. */
  readonly ended: Promise<void>;
  readonly #maxKillTimeoutMs: number;
  readonly #deps: AllocRunnerDeps;
  readonly #parts: AllocParts;
  readonly #tasks: readonly TaskRunner[];
  readonly #machine: StateMachine<AllocMachine, AllocInput, AllocEffect>;
  #assigned: AssignedAllocation;
  #boot: string | undefined;
  #capacity: Promise<void> | undefined;
  /** The latest wait or preparation. */
  #attempt: { readonly abort: AbortController; readonly done: Promise<unknown> } | undefined;
  #timer: Timer | undefined;
  #ports: AllocPorts | undefined;
  #isTasksChangedQueued = false;

  constructor(assigned: AssignedAllocation, { maxKillTimeoutMs, record }: AllocRunnerOptions, deps: AllocRunnerDeps) {
    this.id = assigned.allocation.id;
    this.#maxKillTimeoutMs = maxKillTimeoutMs;
    this.#deps = deps;
    this.#assigned = assigned;
    const rebooted = record !== undefined && deps.boot !== undefined && isRebooted(record, deps.boot);
    this.#boot = rebooted ? (record.boot ?? EARLIER_BOOT) : deps.boot?.id;
    this.#machine = new StateMachine(newAllocMachine(record, { isRebooted: rebooted }), {
      transition: (machine, input) => allocTransition(machine, input, this.#context()),
      perform: (effect) => this.#perform(effect),
      onTransition: (before, after) => {
        if (pendingRestart(before) !== pendingRestart(after)) void deps.onChange(this);
      },
    });
    this.#parts = new AllocParts(
      { maxKillTimeoutMs, record, isRebooted: rebooted },
      {
        ...deps,
        assigned: () => this.#assigned,
        request: (input) => this.#machine.dispatch(input),
        onChange: () => deps.onChange(this),
        onPhase: () => this.#queueTasksChanged(),
        reported: async (timeoutMs) => deps.reported?.(this, timeoutMs),
      },
    );
    this.#tasks = [...this.#parts.tasks.values()];
    this.ended = this.#machine.until(({ phase }) => phase.kind === 'ended');
  }

  get taskRunners(): readonly TaskRunner[] {
    return this.#tasks;
  }

  get assigned(): AssignedAllocation {
    return this.#assigned;
  }

  get group(): TaskGroup | undefined {
    return groupOf(this.#assigned);
  }

  get hasCsiPlugin(): boolean {
    return this.#tasks.some(({ task }) => task.csiPlugin !== undefined);
  }

  /** Current status, as reported to the servers. */
  get report(): AllocReport {
    const { id } = this;
    const { hooks, refusal } = this.#parts;
    const taskStates = Object.fromEntries(this.#tasks.map(({ name, state }) => [name, state]));
    return refusal === undefined
      ? { id, ...clientStatusOf(Object.values(taskStates)), taskStates, ...hooks.report() }
      : { id, clientStatus: 'failed', clientDescription: refusal, taskStates };
  }

  /** The latest results of its health checks. */
  get checks(): readonly CheckResult[] {
    return this.#parts.hooks.checks();
  }

  /** Whether all its tasks are dead. */
  get isTerminal(): boolean {
    return this.#tasks.every(({ isDead }) => isDead);
  }

  /** Whether its tasks are being killed, or will be. */
  get isEnding(): boolean {
    const { allocation } = this.#assigned;
    return this.#machine.state.stop !== undefined || isServerTerminal(allocation) || isStopDeferred(allocation);
  }

  /** Whether it waits only for its poststop tasks. */
  get isInPoststop(): boolean {
    return this.#machine.state.phase.kind === 'poststop';
  }

  /** When its last task ended, in Unix milliseconds; 0 if none has. */
  get endedAtMs(): number {
    return Math.max(0, ...this.#tasks.map(({ state }) => state.finishedAtMs));
  }

  /** How long it may take to kill the tasks one after the other, in milliseconds. */
  get killTimeoutMs(): number {
    return this.#tasks.reduce((sum, task) => sum + (task.isDead ? 0 : task.killTimeoutMs), 0);
  }

  get record(): Omit<AllocRecord, 'acknowledged'> {
    const { allocation, job } = this.#assigned;
    const network = this.#parts.network.current;
    const hooks = this.#parts.memory.stored;
    const restart = pendingRestart(this.#machine.state);
    return {
      allocation,
      job,
      tasks: Object.fromEntries(this.#tasks.map(({ name, machine }) => [name, machine.record])),
      renewals: this.#parts.identity.tokens.renewals,
      ...(network === undefined ? {} : { network }),
      ...(hooks === undefined ? {} : { hooks }),
      ...(restart && {
        restart: { reason: restart.cause.displayMessage, allTasks: restart.allTasks, isFailure: restart.isFailure },
      }),
      ...(this.#boot === undefined ? {} : { boot: this.#boot }),
    };
  }

  /**
   * Runs the allocation in the background.
   * @param options - `capacity`: resolves when the node has capacity for it
   */
  start({ capacity }: { readonly capacity?: Promise<void> | undefined } = {}): void {
    this.#capacity = capacity;
    // Without tasks, nothing else would report the end.
    if (this.#tasks.length === 0) void this.#deps.onChange(this);
    if (this.#tasks.every(({ state }) => state.events.length === 0)) this.note(TASK_EVENTS.received());
    if (this.#deps.isShuttingDown?.() === true) {
      // Plugins are halted after the users of their volumes.
      if (!this.hasCsiPlugin) void this.halt();
      return;
    }
    this.#parts.identity.start();
    this.#followDesiredStatus();
    this.#machine.dispatch({ kind: 'start' });
  }

  /** Called when the servers confirm the allocation: tasks that could not be recovered may now be started again. */
  confirm(): void {
    this.#machine.dispatch({ kind: 'confirm' });
  }

  /** Applies a change from the servers. */
  update(assigned: AssignedAllocation): void {
    const isNewJob = !isDeepStrictEqual(assigned.job, this.#assigned.job);
    this.#assigned = assigned;
    this.#parts.update({ isNewJob });
    this.#followDesiredStatus();
    this.confirm();
    void this.#deps.onChange(this);
  }

  /**
   * Stops all tasks, the leader first and sidecars last. Poststop tasks still run, unless `withoutPoststop`. Resolves
   * when all tasks are dead or the runner is detached.
   */
  stop({ noShutdownDelay = false, withoutPoststop = false } = {}): Promise<void> {
    return this.#stop({ noShutdownDelay, poststop: withoutPoststop ? 'skip' : 'run' });
  }

  /** Stops all tasks for `stop_on_client_after`. Their events tell the servers that the work is not done. */
  stopDisconnected(): Promise<void> {
    // The servers start a replacement once the job's own delays have passed.
    this.#parts.ingressDelay.abandon();
    return this.#stop({ cause: RUNNER_EVENTS.disconnected(), noShutdownDelay: false, poststop: 'run' });
  }

  /** Kills all tasks as failed, regardless of their restart policies. */
  fail(cause: UntimedEvent): void {
    this.#machine.dispatch({ kind: 'stop', stop: { cause, isFailure: true, noShutdownDelay: true, poststop: 'run' } });
  }

  /** Stops all tasks, because the servers have deleted the allocation. */
  abandon(): Promise<void> {
    // Servers sign no tokens for a deleted allocation.
    this.#parts.identity.release();
    // Nobody can see or stop its poststop tasks any more.
    return this.#stop({ noShutdownDelay: false, poststop: 'limit' });
  }

  /** Stops the processes of its tasks for a shutdown of the machine. The next agent starts them again. */
  halt(): Promise<void> {
    this.#machine.dispatch({ kind: 'halt' });
    return this.#machine.until(({ phase }) => phase.kind !== 'halting');
  }

  /** Detaches from the tasks, which keep running when the agent stops. */
  async detach(): Promise<void> {
    this.#machine.dispatch({ kind: 'detach' });
    await Promise.all([this.#attempt?.done, ...this.#tasks.map((task) => task.settled())]);
    await this.#parts.memory.settled();
  }

  /** After {@link detach}: resolves when no call of a hook is in progress, and all hooks have been released. */
  waitUntilReleased(): Promise<void> {
    return this.#parts.hooks.settled();
  }

  /** Current resource usage of running tasks, by name. */
  async usage(options?: TaskUsageOptions): Promise<Readonly<Record<string, TaskUsage>>> {
    const used = await Promise.all(this.#tasks.map(async (task) => [task.name, await task.usage(options)] as const));
    return Object.fromEntries(used.filter((entry): entry is [string, TaskUsage] => entry[1] !== undefined));
  }

  /**
   * Restarts the named task, or all running tasks, regardless of their restart policies. With `allTasks`, tasks that
   * have ended run again too. Resolves when the running tasks have ended.
   * @throws CLIENT_ALLOC_NOT_RUNNING, CLIENT_TASK_UNKNOWN, CLIENT_TASK_NOT_RUNNING
   */
  async restart({ task, allTasks }: TaskRestart): Promise<void> {
    const who = allTasks ? 'all tasks' : task === '' ? 'running tasks' : 'task';
    const cause = TASK_EVENTS.restartSignaled(`User requested ${who} to restart`);
    if (!allTasks && task !== '') return this.#parts.contexts.task(task).restart(cause);
    if (!allTasks) this.#select(task);
    if (!canRestart(this.#machine.state)) throw this.#notRunning();
    this.#machine.dispatch({ kind: 'restart', restart: { cause, allTasks, isFailure: false } });
    await this.#machine.until(({ phase }) => restartOf(phase) === undefined && phase.kind !== 'preparing');
    // The tasks have ended by themselves in the meantime.
    if (this.#machine.state.stop?.cause !== undefined) throw this.#notRunning();
  }

  /**
   * Sends a signal to the named task, or to all running tasks.
   * @throws CLIENT_ALLOC_NOT_RUNNING, CLIENT_TASK_UNKNOWN, CLIENT_TASK_NOT_RUNNING, DRIVER_SIGNAL_INVALID
   */
  async signal({ task, signal }: TaskSignal): Promise<void> {
    await Promise.all(this.#select(task).map((runner) => runner.signal(signal)));
  }

  /** @throws CLIENT_TASK_UNKNOWN */
  task(name: string): HostedTask {
    const task = this.#parts.contexts.task(name);
    const definition = task.task();
    const hasOwnFiles = this.#parts.starts.abilities(definition).fileSystem === 'own';
    const running = task.running();
    const profile = running?.profile?.bind(running);
    return { definition, hasOwnFiles, state: task.state(), profile, execute: (command) => task.execute(command) };
  }

  /** The driver settings of a task, as far as they are known before its hooks have run. */
  resolveEarlyConfig(task: string): Promise<Readonly<Record<string, unknown>>> {
    return this.#parts.starts.resolveEarlyConfig(task);
  }

  /** Connects to a declared port. @throws CLIENT_ALLOC_NOT_RUNNING, CLIENT_PORT_UNAVAILABLE */
  async connect(label: string, signal: AbortSignal): Promise<Socket> {
    const loaded = await import('../ports/alloc-ports.js');
    if (this.#tasks.every(({ running }) => running === undefined)) throw this.#notRunning();
    this.#ports ??= new loaded.AllocPorts({
      allocation: this.#parts.contexts.allocation({ name: 'ports' }),
      isIsolated: ({ name }) => this.task(name).hasOwnFiles,
      ended: this.ended,
      clock: this.#deps.clock,
    });
    return this.#ports.connect(label, signal);
  }

  /** Records an event for the named task; default: for all tasks. */
  note(event: UntimedEvent, name?: string): void {
    for (const task of this.#tasks) if (name === undefined || task.name === name) task.note(event);
  }

  /** Returns the named task, running or not; without a name, all running tasks. */
  #select(name: string): readonly TaskRunner[] {
    const tasks = this.#tasks.filter((task) => (name === '' ? task.running !== undefined : task.name === name));
    if (tasks.length === 0) throw name === '' ? this.#notRunning() : taskUnknown(name);
    return tasks;
  }

  #notRunning(): ClientError {
    return clientError(
      { code: 'CLIENT_ALLOC_NOT_RUNNING', allocId: this.id },
      `Allocation ${JSON.stringify(this.id)} is not running`,
    );
  }

  #followDesiredStatus(): void {
    const { allocation } = this.#assigned;
    const noShutdownDelay = allocation.desiredTransition?.noShutdownDelay ?? false;
    if (isServerTerminal(allocation)) void this.stop({ noShutdownDelay });
  }

  #stop(order: Omit<AllocStop, 'isFailure'>): Promise<void> {
    this.#machine.dispatch({ kind: 'stop', stop: { ...order, isFailure: false } });
    return this.#machine.until(({ phase }) => phase.kind === 'ended' || phase.kind === 'detached');
  }

  #context(): AllocTransitionContext {
    return {
      tasks: this.#tasks.map(viewOf),
      shutdownDelayMs: this.group?.shutdownDelayMs ?? 0,
      isRouted: hasRoutedService(this.#assigned.job, this.group?.services ?? []),
      poststopLimitMs: this.#maxKillTimeoutMs,
      monotonicMs: this.#deps.clock.monotonic(),
    };
  }

  /** Changes that happen together cause one transition. */
  #queueTasksChanged(): void {
    if (this.#isTasksChangedQueued) return;
    this.#isTasksChangedQueued = true;
    queueMicrotask(() => {
      this.#isTasksChangedQueued = false;
      this.#machine.dispatch({ kind: 'tasksChanged' });
    });
  }

  #perform(effect: AllocEffect): void {
    const { hooks, ingressDelay, tasks } = this.#parts;
    switch (effect.kind) {
      case 'task':
        tasks.get(effect.name)?.dispatch(effect.input);
        this.#queueTasksChanged();
        break;
      case 'wait':
        this.#try('waiting', (signal) => this.#wait(signal));
        break;
      case 'prepare':
        this.#try('preparing', (signal) => hooks.prepare(signal));
        break;
      case 'setTimer':
        this.#timer = (effect.awaitsIngress === true ? ingressDelay : this.#deps.clock).setTimer(effect.ms, () =>
          this.#machine.dispatch({ kind: 'timeout' }),
        );
        break;
      case 'cancelTimer':
        this.#timer?.cancel();
        break;
      case 'abort':
        this.#attempt?.abort.abort();
        break;
      case 'recordBoot':
        this.#boot = this.#deps.boot?.id;
        void this.#deps.onChange(this);
        break;
      case 'withdraw':
        void hooks.stopping().then(() => this.#machine.dispatch({ kind: 'withdrawn' }));
        break;
      case 'killing':
        hooks.killing();
        break;
      case 'release':
        void hooks.ended().then(() => this.#machine.dispatch({ kind: 'released' }));
        break;
      case 'detach':
        hooks.release();
    }
  }

  #wait(signal: AbortSignal): Promise<void> {
    const confirmed = this.#machine.until(({ isConfirmed }) => isConfirmed);
    const note = (event: UntimedEvent): void => this.note(event);
    return this.#deps.handovers.receive(this, { confirmed, capacity: this.#capacity, note, signal });
  }

  #try(during: 'waiting' | 'preparing', work: (signal: AbortSignal) => Promise<void>): void {
    const abort = new AbortController();
    const result = work(abort.signal).then(
      (): AllocInput => ({ kind: during === 'waiting' ? 'admitted' : 'prepared' }),
      (error: unknown): AllocInput => {
        const { event } = (isHookFailure(error) ? error : directoryFailure(error)).detail;
        const fields = { alloc_id: this.id, error: this.#parts.redaction.text(event.displayMessage) };
        if (!abort.signal.aborted) this.#deps.logger.warn('failed to set up allocation', fields);
        return { kind: 'failed', during, event };
      },
    );
    const done = result.then((input) => this.#machine.dispatch(input));
    this.#attempt = { abort, done: Promise.all([this.#attempt?.done, done]).then(() => undefined) };
  }
}

/** Placeholder for the boot id of a record that has none. */
const EARLIER_BOOT = 'earlier';

const viewOf = ({ name, task, machine, state }: TaskRunner): TaskView => ({
  name,
  kind: taskKind(task),
  isLeader: task.leader,
  phase: machine.phase,
  hasStarted: machine.hasStarted,
  hasRun: state.startedAtMs > 0,
  hasFailed: state.failed,
});
