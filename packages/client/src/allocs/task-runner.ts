import type { RestartPolicy, Task, TaskState } from '@steppe/domain';
import { TASK_STATE_WIRE, errorMessage, isSteppeError } from '@steppe/domain';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { Deferred } from '@steppe/runtime';
import type { RunningTask, TaskDriver, TaskExit, TaskStart, TaskUsage } from '../drivers/task-driver.js';
import { Interruption } from './interruption.js';
import type { RestartDecision } from './restart-tracker.js';
import { RestartTracker } from './restart-tracker.js';
import { clientError } from '../errors.js';
import { isHookFailure } from '../hooks/hook-failure.js';
import type { TaskRecord } from './alloc-record.js';
import type { UntimedEvent } from './task-events.js';
import { TASK_EVENTS } from './task-events.js';

export interface TaskRunnerDeps {
  /** `undefined` if this node does not have the driver. */
  readonly driver: TaskDriver | undefined;
  /**
   * Builds the start parameters from the current allocation, and prepares folders and files. Rejects with
   * CLIENT_HOOK_FAILED, or with any error to end the task.
   */
  readonly prepare: (options: { readonly signal: AbortSignal }) => Promise<Omit<TaskStart, 'before'>>;
  /** Builds the start parameters of a task that may be running already. */
  readonly resume: (options: { readonly signal: AbortSignal }) => Promise<Omit<TaskStart, 'before'>>;
  /** Resolves once the servers have confirmed, since this agent started, that the allocation is still wanted. */
  readonly confirmed: Promise<void>;
  /** Called when the state or the handle changed; resolves when the change is stored. */
  readonly onChange: () => Promise<void>;
  /** Called when the task runs and can receive signals. */
  readonly onRunning: () => void;
  /**
   * Called before the running task is stopped, which waits for the result if there is one, and after each end. Never
   * rejects.
   */
  readonly onStopping: () => Promise<void> | undefined;
  /** Called when the task is dead or detached. */
  readonly onRelease: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface TaskRunnerOptions {
  readonly task: Task;
  readonly restartPolicy: RestartPolicy;
  /** Whether the task is started again after it succeeded. */
  readonly onSuccess: boolean;
  /** `client.max_kill_timeout`. */
  readonly maxKillTimeoutMs: number;
  /** The record stored before the agent restarted. */
  readonly record?: TaskRecord | undefined;
}

/** Driver errors that a retry cannot fix. */
const HOPELESS = ['DRIVER_CONFIG_INVALID', 'DRIVER_DISABLED', 'DRIVER_START_REFUSED'] as const;
/** Number of latest events to keep. */
const MAX_EVENTS = 10;
export const NEW_TASK: TaskState = { ...TASK_STATE_WIRE.empty, state: 'pending' };

/**
 * Runs one task until it is dead: starts it, restarts it according to its policy, and kills it on request.
 */
export class TaskRunner {
  readonly name: string;
  readonly #deps: TaskRunnerDeps;
  readonly #restarts: RestartTracker;
  #interruption: Interruption;
  #started = new Deferred<void>();
  readonly #looked = new Deferred<void>();
  /** Whether the task may still be running from before the agent restarted, and has not been looked for yet. */
  #isUnseen: boolean;
  #ended = new Deferred<void>();
  /** Resolves when the requested restart has been prepared; `undefined` if no caller waits for one. */
  #renewed: Deferred<void> | undefined;
  #options: TaskRunnerOptions;
  #state: TaskState;
  #handle: TaskRecord['handle'];
  #before: TaskRecord['before'];
  #running: RunningTask | undefined;
  /** Whether {@link TaskRunner.run} is active. */
  #isActive = false;
  /** Whether the task has run since it was created or rewound. */
  #hasStarted: boolean;
  /** Whether a kill counts as a failure. */
  #isFailing = false;
  /** Whether a restarted task waits for the next call of {@link TaskRunner.run}. */
  #isHeld = false;

  constructor(options: TaskRunnerOptions, deps: TaskRunnerDeps) {
    const { record, restartPolicy, onSuccess, task } = options;
    this.name = task.name;
    this.#options = options;
    this.#deps = deps;
    this.#interruption = new Interruption(deps);
    this.#restarts = new RestartTracker({ policy: restartPolicy, onSuccess }, deps);
    this.#state = record?.state ?? NEW_TASK;
    this.#handle = record?.handle;
    this.#before = record?.before;
    this.#hasStarted = this.#state.startedAtMs > 0;
    if (this.#hasStarted) this.#started.resolve();
    this.#isUnseen = record !== undefined && !this.isDead;
    if (this.isDead) this.#settle();
  }

  get task(): Task {
    return this.#options.task;
  }

  get state(): TaskState {
    return this.#state;
  }

  get record(): TaskRecord {
    return {
      state: this.#state,
      ...(this.#handle === undefined ? {} : { handle: this.#handle }),
      ...(this.#before === undefined ? {} : { before: this.#before }),
    };
  }

  get isDead(): boolean {
    return this.#state.state === 'dead';
  }

  /** Whether the task is running and has not been interrupted. */
  get isRunning(): boolean {
    return this.#running !== undefined && !this.#interruption.happened;
  }

  /** `undefined` while the task does not run, or is being stopped. */
  get running(): RunningTask | undefined {
    return this.isRunning ? this.#running : undefined;
  }

  /** @throws CLIENT_TASK_NOT_RUNNING */
  demandRunning(): RunningTask {
    if (this.running !== undefined) return this.running;
    throw clientError(
      { code: 'CLIENT_TASK_NOT_RUNNING', task: this.name },
      `Task ${JSON.stringify(this.name)} is not running`,
    );
  }

  /** Whether the task has run, or died without running. */
  get hasStarted(): boolean {
    return this.#hasStarted || this.isDead;
  }

  /** How long the task may take to end after its kill signal, in milliseconds. */
  get killTimeoutMs(): number {
    return Math.min(this.task.killTimeoutMs, this.#options.maxKillTimeoutMs);
  }

  /** Resolves when the task has started for the first time, or died without running. */
  get started(): Promise<void> {
    return this.#started.promise;
  }

  /** Resolves when the agent has looked for a task that kept running without it, or when the task is dead. */
  get looked(): Promise<void> {
    return this.#looked.promise;
  }

  /** Resolves when the task is dead. */
  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  /** Applies a new job version to the running task; takes effect at its next start and at its end. */
  update(options: Pick<TaskRunnerOptions, 'task' | 'restartPolicy' | 'onSuccess'>): void {
    this.#options = { ...this.#options, ...options };
    this.#restarts.update({ policy: options.restartPolicy, onSuccess: options.onSuccess });
  }

  /** Records and logs a task event. */
  note(event: UntimedEvent): void {
    const { clock, logger } = this.#deps;
    const { type, displayMessage: msg, details } = event;
    logger.info('Task event', { task: this.name, type, msg, failed: details['fails_task'] === 'true' });
    this.#change({ events: [...this.#state.events, { ...event, timeMs: clock.now() }].slice(-MAX_EVENTS) });
  }

  /** Runs the task. Resolves when it is dead, detached, or rewound to wait for another run. Never rejects. */
  async run(): Promise<void> {
    if (this.isDead || this.#isActive) return;
    this.#isActive = true;
    let task = await this.#recover();
    this.#isUnseen = false;
    this.#looked.resolve();
    for (;;) {
      const left = await this.#runOn(task);
      if (this.isDead || !(await this.#startsAnew(left))) break;
      task = undefined;
    }
    this.#tellRenewed();
  }

  /**
   * Stops the running task as a kill does and starts it again at once, regardless of its policy. Resolves when it has
   * stopped.
   * @throws CLIENT_TASK_NOT_RUNNING
   */
  async restart(cause: UntimedEvent): Promise<void> {
    this.demandRunning();
    await this.#interrupt(cause);
  }

  /** Stops the task because it is not healthy; its restart policy decides about the next start. */
  restartUnhealthy(cause: UntimedEvent): void {
    if (!this.isRunning) return;
    this.note(cause);
    this.#interruption.restart({ isFailure: true });
  }

  /** Stops the task and resets it, to be started again by {@link TaskRunner.run}. Resolves when it has stopped. */
  async rewind(cause: UntimedEvent): Promise<void> {
    this.#isHeld = true;
    if (this.isDead) {
      this.note(cause);
      this.#ended = new Deferred();
      this.#renew();
    } else if (this.#isActive) {
      await this.#interrupt(cause);
    }
    this.#isHeld = false;
    this.#hasStarted = false;
    this.#started = new Deferred();
  }

  /** @param reason - shown in the task event; default: none. @throws CLIENT_TASK_NOT_RUNNING, DRIVER_SIGNAL_INVALID */
  async signal(signal: string, reason = ''): Promise<void> {
    await this.demandRunning().signal(signal);
    this.note(TASK_EVENTS.signaling(signal, reason));
  }

  /**
   * Sends the kill signal, and kills the task by force after its kill timeout. Resolves when it is dead.
   * @param options - `isFailure`: marks the task as failed
   */
  async kill(cause?: UntimedEvent, { noShutdownDelay = false, isFailure = false } = {}): Promise<void> {
    if (this.isDead) return;
    this.#isFailing ||= isFailure;
    if (cause !== undefined) this.note(cause);
    this.#interruption.kill({ noShutdownDelay });
    // The task may still run from before the agent restarted, so it has to be found first.
    if (this.#isUnseen || this.#handle !== undefined) void this.run();
    else if (!this.#isActive) this.#die({ failed: this.#isFailing });
    await this.ended;
  }

  /**
   * Detaches from the task and leaves it running: {@link TaskRunner.run} resolves, and another runner may recover it
   * from its record.
   */
  detach(): void {
    this.#interruption.detach();
    this.#deps.onRelease();
  }

  /** Marks the task as failed because it cannot run. */
  fail(event: UntimedEvent): void {
    if (this.isDead) return;
    this.note(event);
    this.#die({ failed: true });
  }

  /** Current resource usage; `undefined` while the task is not running. */
  async usage(): Promise<TaskUsage | undefined> {
    return this.#running?.usage();
  }

  /** Runs and restarts the task until it is dead or interrupted. @returns the task if it is still running */
  async #runOn(from: RunningTask | undefined): Promise<RunningTask | undefined> {
    let task = from;
    while (!this.isDead && !this.#interruption.happened) {
      task ??= await this.#start();
      if (task === undefined) continue;
      this.#running = task;
      this.#deps.onRunning();
      const exit = await this.#interruption.orSooner(exitOf(task));
      if (exit === undefined) return task;
      task = undefined;
      this.#gone(exit);
      // A requested restart happens however the task ended.
      if (this.#interruption.kind !== 'restart') {
        await this.#decide(this.#restarts.ended({ succeeded: succeeded(exit) }));
      }
    }
    return task;
  }

  /** Carries out the interruption. @returns whether to start the task again now */
  async #startsAnew(task: RunningTask | undefined): Promise<boolean> {
    if (this.#interruption.kind === 'restart') {
      const exit = task === undefined ? undefined : await this.#interruption.unlessDetached(this.#stopToRestart(task));
      if (exit !== undefined) this.#gone(exit);
      // A kill or detach may have been requested in the meantime.
      if (this.#interruption.kind === 'restart') {
        return this.#interruption.isFailure && !this.#isHeld ? this.#retry() : this.#renew();
      }
      if (exit !== undefined) return this.#startsAnew(undefined);
    }
    if (this.#interruption.kind === 'kill') await this.#end(task);
    else if (task !== undefined) await this.#letGo(task);
    return false;
  }

  /** @returns whether to start the task again now */
  #renew(): boolean {
    const { clock } = this.#deps;
    this.#interruption = new Interruption(this.#deps);
    this.#isFailing = false;
    this.#change({
      state: 'pending',
      failed: false,
      finishedAtMs: 0,
      restarts: this.#state.restarts + 1,
      lastRestartMs: clock.now(),
    });
    this.note(TASK_EVENTS.restarting(0, ''));
    this.#isActive = !this.#isHeld;
    this.#tellRenewed();
    return this.#isActive;
  }

  /** Applies the restart policy after the task was stopped as unhealthy. @returns whether to start the task again now */
  async #retry(): Promise<boolean> {
    this.#interruption = new Interruption(this.#deps);
    await this.#decide(this.#restarts.ended({ succeeded: false }));
    this.#tellRenewed();
    return !this.isDead;
  }

  #tellRenewed(): void {
    this.#renewed?.resolve();
    this.#renewed = undefined;
  }

  /** Resolves when the restart has been prepared, or will not happen. */
  async #interrupt(cause: UntimedEvent): Promise<void> {
    this.note(cause);
    this.#interruption.restart();
    // Another caller may already wait for the same restart.
    this.#renewed ??= new Deferred();
    await this.#renewed.promise;
  }

  #gone(exit: TaskExit): void {
    this.#running = undefined;
    this.#before = this.#handle;
    this.#handle = undefined;
    this.note(TASK_EVENTS.terminated(exit));
    void this.#deps.onStopping();
  }

  /** @returns the task if it is still running; `undefined` if it has to be started */
  async #recover(): Promise<RunningTask | undefined> {
    const { confirmed, driver, logger } = this.#deps;
    const handle = this.#handle;
    // For a task that is new to this agent, the driver looks for an earlier run when it starts it.
    if (this.#options.record === undefined) return undefined;
    try {
      const { signal } = this.#interruption;
      const reported = new Set<string>();
      const onUnreadableRecord = (file: string): void => {
        if (!reported.has(file)) logger.error('failed to read task record; a copy is kept', { task: this.name, file });
        reported.add(file);
      };
      const start = { ...(await this.#deps.resume({ signal })), before: this.#before ?? {}, onUnreadableRecord };
      const task = handle === undefined ? undefined : await driver?.recover(handle, start);
      if (task !== undefined) return task;
      // The agent may have been killed before it received or stored a handle.
      const found = await driver?.find?.(start);
      if (found !== undefined) return this.#begin(found);
    } catch (error) {
      logger.warn('failed to recover task', { task: this.name, error: errorMessage(error) });
    }
    if (handle !== undefined) {
      this.#handle = undefined;
      this.#change({ state: 'pending' });
      this.note(TASK_EVENTS.restoreFailed());
    }
    // The servers may have moved the task to another node in the meantime.
    await this.#interruption.orSooner(confirmed);
    return undefined;
  }

  /** @returns `undefined` if the start failed and the restart policy has been applied */
  async #start(): Promise<RunningTask | undefined> {
    const { driver, prepare } = this.#deps;
    const interruption = this.#interruption;
    let start: TaskStart;
    try {
      const prepared = await interruption.orSooner(prepare({ signal: interruption.signal }));
      if (prepared === undefined) return undefined;
      const report = (progress: string): void => this.note(TASK_EVENTS.driverNote(progress));
      start = { ...prepared, before: this.#before ?? {}, report, signal: interruption.signal };
    } catch (error) {
      await this.#notPrepared(error);
      return undefined;
    }
    try {
      if (driver === undefined) throw new UnknownDriver(this.task.driver);
      return await this.#begin(await driver.start(start));
    } catch (error) {
      // The driver has given up the start as it was asked to.
      if (interruption.happened && error === interruption.signal.reason) return undefined;
      const isInvalid = isSteppeError(error, 'DRIVER_CONFIG_INVALID');
      this.note(TASK_EVENTS[isInvalid ? 'validationFailure' : 'driverFailure'](errorMessage(error)));
      const recoverable = !(error instanceof UnknownDriver) && !HOPELESS.some((code) => isSteppeError(error, code));
      await this.#decide(this.#restarts.notStarted({ recoverable }));
      return undefined;
    }
  }

  async #notPrepared(error: unknown): Promise<void> {
    if (!isHookFailure(error)) {
      this.fail(TASK_EVENTS.setupFailure(errorMessage(error)));
      return;
    }
    const { effect, event } = error.detail;
    if (effect === 'fail') {
      this.fail(event);
      return;
    }
    this.note(event);
    await this.#decide(this.#restarts.notStarted({ recoverable: effect === 'retry' }));
  }

  /** Records a new run. */
  async #begin(task: RunningTask): Promise<RunningTask> {
    this.#handle = task.handle;
    this.#change({ state: 'running', startedAtMs: this.#deps.clock.now() });
    for (const text of task.notes ?? []) this.note(TASK_EVENTS.driverNote(text));
    this.note(TASK_EVENTS.started());
    await this.#deps.onChange();
    this.#hasStarted = true;
    this.#started.resolve();
    return task;
  }

  /** Applies a restart decision: waits for the next start or marks the task as dead. */
  async #decide(decision: RestartDecision): Promise<void> {
    const { clock } = this.#deps;
    switch (decision.action) {
      case 'complete':
        this.#die({ failed: false });
        return;
      case 'fail':
        // A task that is being killed may exit with an error.
        if (this.#interruption.kind === 'kill') return;
        this.note(TASK_EVENTS.notRestarting(decision.reason));
        this.#die({ failed: true });
        return;
      case 'restart':
        if (this.#interruption.happened) {
          this.#change({ state: 'pending' });
          return;
        }
        this.#change({ state: 'pending', restarts: this.#state.restarts + 1, lastRestartMs: clock.now() });
        this.note(TASK_EVENTS.restarting(decision.delayMs, decision.reason));
        await this.#interruption.wait(decision.delayMs);
    }
  }

  async #end(task: RunningTask | undefined): Promise<void> {
    if (task !== undefined) {
      const { shutdownDelayMs } = this.task;
      // The cause may have said so already.
      if (this.#state.events.at(-1)?.type !== 'Killing') this.note(TASK_EVENTS.killing(this.killTimeoutMs));
      const noticed = this.#deps.onStopping();
      if (noticed !== undefined) await this.#interruption.unlessDetached(noticed);
      if (shutdownDelayMs > 0 && this.#interruption.noShutdownDelay) {
        this.note(TASK_EVENTS.skippingDelay(shutdownDelayMs));
      } else if (shutdownDelayMs > 0) {
        this.note(TASK_EVENTS.waitingForDelay(shutdownDelayMs));
        await this.#interruption.waitUntil(exitOf(task), shutdownDelayMs);
      }
      const exit = await this.#interruption.unlessDetached(this.#stop(task));
      if (exit === undefined) return this.#letGo(task);
      this.#gone(exit);
      this.note(TASK_EVENTS.killed());
    }
    this.#die({ failed: this.#isFailing });
  }

  /** Stops the task for a restart. */
  async #stopToRestart(task: RunningTask): Promise<TaskExit> {
    const noticed = this.#deps.onStopping();
    if (noticed !== undefined) await noticed;
    return this.#stop(task);
  }

  async #stop(task: RunningTask): Promise<TaskExit> {
    const { killSignal } = this.task;
    const timeoutMs = this.killTimeoutMs;
    if (this.#interruption.kind !== 'detach') {
      try {
        await task.stop({ signal: killSignal, timeoutMs });
      } catch (error) {
        this.#deps.logger.warn('failed to stop task with its kill signal', {
          task: this.name,
          error: errorMessage(error),
        });
        // Retries with the driver's default signal.
        await task.stop({ signal: '', timeoutMs }).catch(() => undefined);
      }
    }
    return exitOf(task);
  }

  async #letGo(task: RunningTask): Promise<void> {
    try {
      await task.detach();
    } catch (error) {
      this.#deps.logger.warn('failed to detach from task', { task: this.name, error: errorMessage(error) });
    }
  }

  #die({ failed }: { readonly failed: boolean }): void {
    this.#handle = undefined;
    this.#change({ state: 'dead', failed, finishedAtMs: this.#deps.clock.now() });
    this.#deps.onRelease();
    this.#settle();
  }

  #settle(): void {
    this.#looked.resolve();
    this.#started.resolve();
    this.#ended.resolve();
  }

  #change(part: Partial<TaskState>): void {
    this.#state = { ...this.#state, ...part };
    void this.#deps.onChange();
  }
}

/** A third-party driver may reject `exit`; that must end its task, not the agent. */
const exitOf = (task: RunningTask): Promise<TaskExit> =>
  task.exit.catch((error: unknown) => ({ exitCode: -1, signal: 0, oomKilled: false, reason: errorMessage(error) }));

const succeeded = ({ exitCode, signal, reason }: TaskExit): boolean => exitCode === 0 && signal === 0 && reason === '';

/** Drivers are fixed while the agent runs, so a retry cannot help. */
class UnknownDriver extends Error {
  constructor(name: string) {
    super(`failed to initialize task: this node has no driver ${JSON.stringify(name)}`);
  }
}
