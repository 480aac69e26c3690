import type { RestartPolicy, Task, TaskState } from '@steppe/domain';
import type { Random, Timer } from '@steppe/runtime';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { TASK_EVENTS, type UntimedEvent } from '../task-events.js';
import type { RunningTask, TaskExit, TaskStart, TaskUsage, TaskUsageOptions } from '../drivers/task-driver.js';
import { clientError } from '../errors.js';
import type { IngressDelay } from '../ingress/ingress-delay.js';
import { StateMachine } from '../concurrency/state-machine.js';
import { notStarted, TaskLauncher } from './task-launcher.js';
import {
  isStopping,
  newTaskMachine,
  type TaskEffect,
  type TaskHistory,
  type TaskInput,
  type TaskMachine,
  type TaskTransitionContext,
} from './task-phase.js';
import { TaskRecovery, type TaskRecoveryDeps } from './task-recovery.js';
import { taskTransition } from './task-transition.js';

export interface TaskRunnerDeps extends TaskRecoveryDeps {
  /** The task in the current job version. A change takes effect at the next start or stop. */
  readonly definition: () => TaskDefinition;
  /** Called when the record has changed; resolves when it is stored. */
  readonly onChange: () => Promise<void>;
  readonly onPhase: () => void;
  readonly ingressDelay: Pick<IngressDelay, 'setTimer'>;
  readonly random: Random;
}

export interface TaskDefinition {
  readonly task: Task;
  readonly restartPolicy: RestartPolicy;
  readonly restartsOnSuccess: boolean;
  readonly isRouted: boolean;
}

export interface TaskRunnerOptions extends TaskHistory {
  /** `client.max_kill_timeout`. */
  readonly maxKillTimeoutMs: number;
}

/** A job chooses how fast its tasks restart. This is enough for a crash loop with the default delay. */
const LOG_RATE = { burst: 100, perSecond: 0.5 };

/** Performs the effects of one task's state machine, and feeds their results back. */
export class TaskRunner {
  readonly name: string;
  readonly #maxKillTimeoutMs: number;
  readonly #deps: TaskRunnerDeps;
  readonly #machine: StateMachine<TaskMachine, TaskInput, TaskEffect>;
  readonly #launcher: TaskLauncher;
  readonly #report = (progress: string): void => this.note(TASK_EVENTS.driverNote(progress));
  /** Interrupts the recovery or the start in progress. */
  #attempt: AbortController | undefined;
  #timer: Timer | undefined;
  #prepared: TaskStart | undefined;
  #process: RunningTask | undefined;
  #detaching: Promise<void> | undefined;

  constructor({ maxKillTimeoutMs, ...history }: TaskRunnerOptions, deps: TaskRunnerDeps) {
    const { task } = deps.definition();
    this.name = task.name;
    this.#maxKillTimeoutMs = maxKillTimeoutMs;
    this.#deps = { ...deps, logger: rateLimitedLogger(deps.logger, deps.clock, LOG_RATE) };
    this.#launcher = new TaskLauncher(task, this.#deps);
    const now = { nowMs: deps.clock.now(), monotonicMs: deps.clock.monotonic() };
    this.#machine = new StateMachine(newTaskMachine(history, now), {
      transition: (machine, input) => taskTransition(machine, input, this.#context()),
      perform: (effect) => this.#perform(effect),
      onTransition: (before, after) => {
        if (after.record !== before.record) void deps.onChange();
        if (after.phase !== before.phase) deps.onPhase();
      },
    });
  }

  get task(): Task {
    return this.#deps.definition().task;
  }

  get machine(): TaskMachine {
    return this.#machine.state;
  }

  get state(): TaskState {
    return this.machine.record.state;
  }

  get isDead(): boolean {
    return this.machine.phase.kind === 'dead';
  }

  /** `undefined` while the task does not run, or is being stopped. */
  get running(): RunningTask | undefined {
    return this.machine.phase.kind === 'running' ? this.#process : undefined;
  }

  /** How long the task may take to exit after its kill signal, in milliseconds. */
  get killTimeoutMs(): number {
    return Math.min(this.task.killTimeoutMs, this.#maxKillTimeoutMs);
  }

  /** @throws CLIENT_TASK_NOT_RUNNING */
  requireRunning(): RunningTask {
    if (this.running !== undefined) return this.running;
    throw clientError(
      { code: 'CLIENT_TASK_NOT_RUNNING', task: this.name },
      `Task ${JSON.stringify(this.name)} is not running`,
    );
  }

  dispatch(input: TaskInput): void {
    this.#machine.dispatch(this.#deps.redaction.input(input));
  }

  /** Records and logs a task event. */
  note(event: UntimedEvent): void {
    this.dispatch({ kind: 'note', event });
  }

  /** Resolves when a stop in progress is complete. */
  stopped(): Promise<void> {
    return this.#machine.until(({ phase }) => !isStopping(phase));
  }

  /** Resolves when the task is dead, or the runner has detached from it. */
  async settled(): Promise<void> {
    await this.#machine.until(({ phase }) => phase.kind === 'dead' || phase.kind === 'detached');
    await this.#detaching;
  }

  /** @param reason - shown in the task event; default: none. @throws CLIENT_TASK_NOT_RUNNING, DRIVER_SIGNAL_INVALID */
  async signal(signal: string, reason = ''): Promise<void> {
    await this.requireRunning().signal(signal);
    this.note(TASK_EVENTS.signaling(signal, reason));
  }

  /** Current resource usage; `undefined` while the task has no process. */
  async usage(options?: TaskUsageOptions): Promise<TaskUsage | undefined> {
    return this.#process?.usage(options);
  }

  #context(): TaskTransitionContext {
    const { clock, definition, random } = this.#deps;
    const { task, restartPolicy, restartsOnSuccess, isRouted } = definition();
    return {
      restartPolicy,
      restartsOnSuccess,
      shutdownDelayMs: task.shutdownDelayMs,
      isRouted,
      killTimeoutMs: this.killTimeoutMs,
      nowMs: clock.now(),
      monotonicMs: clock.monotonic(),
      random: random.next(),
    };
  }

  #perform(effect: TaskEffect): void {
    const { clock, hooks, ingressDelay } = this.#deps;
    switch (effect.kind) {
      case 'log':
        this.#log(effect.event);
        break;
      case 'recover':
        void this.#recover(effect.afterReboot);
        break;
      case 'prepare':
        void this.#prepare();
        break;
      case 'start':
        void this.#start();
        break;
      case 'setTimer':
        this.#timer = (effect.awaitsIngress === true ? ingressDelay : clock).setTimer(effect.ms, () =>
          this.dispatch({ kind: 'timeout' }),
        );
        break;
      case 'abort':
        this.#timer?.cancel();
        this.#attempt?.abort(new Error('the task is being stopped'));
        this.#attempt = undefined;
        break;
      case 'announce':
        void hooks().started();
        break;
      case 'withdraw':
        void this.#withdraw();
        break;
      case 'kill':
        void this.#kill();
        break;
      case 'release':
        hooks().release();
        break;
      case 'detach':
        this.#detaching = this.#detach();
    }
  }

  #log({ type, displayMessage: msg, details }: UntimedEvent): void {
    this.#deps.logger.info('Task event', { task: this.name, type, msg, failed: details['fails_task'] === 'true' });
  }

  #warn(message: string, error: unknown): void {
    const { logger, redaction } = this.#deps;
    logger.warn(message, { task: this.name, error: redaction.text(errorMessage(error)) });
  }

  #beginAttempt(): AbortSignal {
    this.#attempt = new AbortController();
    return this.#attempt.signal;
  }

  async #recover(afterReboot: boolean): Promise<void> {
    const options = { afterReboot, report: this.#report, signal: this.#beginAttempt() };
    const found = await new TaskRecovery(this.task, this.machine.record, this.#deps).recover(options);
    if (found === undefined) return this.dispatch({ kind: 'notFound' });
    const { task, isRecorded } = found;
    void this.#watch(task);
    this.dispatch({ kind: 'found', run: task, isRecorded, hasEnded: task.hasEnded === true });
  }

  async #prepare(): Promise<void> {
    const signal = this.#beginAttempt();
    try {
      // Everything that has led to this start, such as the exit of a prestart task, must survive a crash of the agent.
      const [prepared] = await Promise.all([this.#launcher.prepare(signal), this.#deps.onChange()]);
      if (signal.aborted) return;
      this.#prepared = { ...prepared, before: this.machine.record.before ?? {}, report: this.#report, signal };
      this.dispatch({ kind: 'prepared' });
    } catch (error) {
      if (!signal.aborted) this.dispatch(notStarted(error));
    }
  }

  async #start(): Promise<void> {
    const start = this.#prepared;
    if (start === undefined) return;
    this.#prepared = undefined;
    try {
      const task = await this.#launcher.start(start);
      void this.#watch(task);
      this.dispatch({ kind: 'started', run: task });
    } catch (error) {
      this.dispatch(error === start.signal?.reason ? { kind: 'aborted' } : notStarted(error));
    }
  }

  async #watch(task: RunningTask): Promise<void> {
    this.#process = task;
    // A third-party driver may reject `exit`; that must end its task, not the agent.
    const exit = await task.exit.catch(
      (error: unknown): TaskExit => ({ exitCode: -1, signal: 0, oomKilled: false, reason: errorMessage(error) }),
    );
    this.#process = undefined;
    this.dispatch({ kind: 'exited', exit });
  }

  async #withdraw(): Promise<void> {
    await this.#deps.hooks().stopping();
    this.dispatch({ kind: 'withdrawn' });
  }

  async #kill(): Promise<void> {
    const task = this.#process;
    const timeoutMs = this.killTimeoutMs;
    try {
      await task?.stop({ signal: this.task.killSignal, timeoutMs });
    } catch (error) {
      this.#warn('failed to stop task with its kill signal', error);
      // Retries with the driver's default signal.
      await task?.stop({ signal: '', timeoutMs }).catch(() => undefined);
    }
  }

  async #detach(): Promise<void> {
    try {
      await this.#process?.detach();
    } catch (error) {
      this.#warn('failed to detach from task', error);
    }
  }
}
