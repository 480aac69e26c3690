import { TASK_STATE_WIRE, type RestartPolicy, type TaskState } from '@steppe/domain';
import type { TaskRecord } from './task-record.js';
import type { UntimedEvent } from '../task-events.js';
import type { RunningTask, TaskExit } from '../drivers/task-driver.js';
import type { RestartCount } from './restart-policy.js';

/** Why a task is stopped. Whatever the cause, it passes through `withdrawing`, `delaying` and `killing`. */
export interface TaskStop {
  /** `kill` overrides `restart`. After `halt`, for the shutdown of the machine, the task waits for the next agent. */
  readonly goal: 'restart' | 'kill' | 'halt';
  /** A restart then counts towards the restart policy, and a kill fails the task. */
  readonly isFailure: boolean;
  readonly noShutdownDelay: boolean;
}

/** A phase in which a process may exist but cannot be stopped yet. Requests are deferred until that is known. */
interface Undecided {
  readonly stop?: TaskStop;
  readonly isDetaching?: boolean;
}

export type TaskPhase =
  /** It may have been started before the agent restarted. */
  | ({ readonly kind: 'unknown' } & Undecided)
  /** The driver tries to recover it. */
  | ({ readonly kind: 'recovering'; readonly afterReboot: boolean } & Undecided)
  /** It exited while the agent was down, and the driver fetches its exit status. */
  | ({ readonly kind: 'reaping'; readonly afterReboot: boolean } & Undecided)
  /** Every start begins here, when the allocation allows it. `isUnconfirmed`: it may have been replaced meanwhile. */
  | { readonly kind: 'waiting'; readonly isUnconfirmed: boolean }
  /** The hooks prepare the start. */
  | { readonly kind: 'preparing' }
  /** The driver starts it. */
  | ({ readonly kind: 'starting' } & Undecided)
  | { readonly kind: 'running' }
  /** The hooks deregister its services. A task that is halted stays here until `killNow`. */
  | { readonly kind: 'withdrawing'; readonly stop: TaskStop }
  /** Waits for its `shutdown_delay`, and for the ingress. */
  | { readonly kind: 'delaying'; readonly stop: TaskStop }
  /** It has been sent its kill signal. */
  | { readonly kind: 'killing'; readonly stop: TaskStop }
  /** Waits for the delay of its restart policy. */
  | { readonly kind: 'backoff'; readonly isUnconfirmed: boolean }
  | { readonly kind: 'dead' }
  /** The agent has stopped, and left the task as it was. */
  | { readonly kind: 'detached' };

export interface TaskMachine {
  readonly phase: TaskPhase;
  /** The part that is stored. */
  readonly record: TaskRecord;
  readonly restarts: RestartCount;
  /** Whether the tasks that follow it in the lifecycle order may start. */
  readonly hasStarted: boolean;
}

/** A run as its driver describes it. */
export type Run = Pick<RunningTask, 'handle' | 'notes'>;

export type TaskInput =
  // Requests.
  | { readonly kind: 'recover'; readonly afterReboot: boolean }
  /** Lets the driver give up waiting, because the allocation has to end. */
  | { readonly kind: 'abortRecovery' }
  | { readonly kind: 'start' }
  | { readonly kind: 'stop'; readonly stop: TaskStop; readonly cause?: UntimedEvent | undefined }
  /** The machine shuts down: however the run ends from now on, it counts as interrupted. */
  | { readonly kind: 'halt' }
  /** Sends the kill signal to a task that is being stopped, without waiting for its hooks or its delay. */
  | { readonly kind: 'killNow' }
  /** Resets a task that is not running, even a dead one, so that it waits for its turn in the lifecycle order again. */
  | { readonly kind: 'rewind'; readonly cause: UntimedEvent; readonly isUnconfirmed: boolean }
  | { readonly kind: 'detach' }
  | { readonly kind: 'note'; readonly event: UntimedEvent }
  // Results of effects.
  /** `isRecorded`: whether the record has this run. */
  | { readonly kind: 'found'; readonly run: Run; readonly isRecorded: boolean; readonly hasEnded: boolean }
  | { readonly kind: 'notFound' }
  | { readonly kind: 'prepared' }
  | { readonly kind: 'started'; readonly run: Run }
  /** `effect`: as for `hookFailure`. */
  | { readonly kind: 'notStarted'; readonly event: UntimedEvent; readonly effect: 'retry' | 'stop' | 'fail' }
  | { readonly kind: 'aborted' }
  | { readonly kind: 'withdrawn' }
  | { readonly kind: 'timeout' }
  | { readonly kind: 'exited'; readonly exit: TaskExit };

export type TaskEffect =
  | { readonly kind: 'log'; readonly event: UntimedEvent }
  | { readonly kind: 'recover'; readonly afterReboot: boolean }
  /** With `awaitsIngress`, the timer runs longer if the ingress is slow to drop the task's instances. */
  | { readonly kind: 'setTimer'; readonly ms: number; readonly awaitsIngress?: boolean }
  | {
      readonly kind:
        | 'prepare'
        | 'start'
        /** Interrupts `recover`, `prepare`, `start` or the timer. */
        | 'abort'
        /** Tells the hooks that the task runs. */
        | 'announce'
        /** Tells the hooks that it stops. */
        | 'withdraw'
        | 'kill'
        /** Ends the background work of the hooks. */
        | 'release'
        | 'detach';
    };

/** The settings of the current job version. */
interface TaskSettings {
  readonly restartPolicy: RestartPolicy;
  /** Whether the task is started again after it succeeded. */
  readonly restartsOnSuccess: boolean;
  readonly shutdownDelayMs: number;
  /** Whether the ingress may route to a service of the task. */
  readonly isRouted: boolean;
  readonly killTimeoutMs: number;
}

/** Everything that a transition reads from outside. */
export interface TaskTransitionContext extends TaskSettings {
  /** Unix milliseconds. */
  readonly nowMs: number;
  readonly monotonicMs: number;
  /** In [0, 1). */
  readonly random: number;
}

export const NEW_TASK: TaskState = { ...TASK_STATE_WIRE.empty, state: 'pending' };

export interface TaskHistory {
  /** Stored before the agent restarted. */
  readonly record: TaskRecord | undefined;
  /** Whether the machine has rebooted since. */
  readonly isRebooted: boolean;
}

export function newTaskMachine(
  { record, isRebooted }: TaskHistory,
  { nowMs, monotonicMs }: Pick<TaskTransitionContext, 'nowMs' | 'monotonicMs'>,
): TaskMachine {
  const { count = 0, sinceMs = nowMs } = record?.restarts ?? {};
  const restarts = { count, intervalStartMs: monotonicMs - Math.max(0, nowMs - sinceMs) };
  const machine = { restarts, hasStarted: false };
  if (record === undefined) {
    return { ...machine, phase: { kind: 'waiting', isUnconfirmed: false }, record: { state: NEW_TASK } };
  }
  if (record.state.state === 'dead') return { ...machine, phase: { kind: 'dead' }, record };
  // After a reboot, a task counts as running only once it has been found.
  const state = isRebooted ? { ...record.state, state: 'pending' as const } : record.state;
  return { ...machine, phase: { kind: 'unknown', ...unfinishedStop(record) }, record: { ...record, state } };
}

function unfinishedStop({ stop }: TaskRecord): Undecided {
  if (stop === undefined) return {};
  const { isKill, isFailure, noShutdownDelay } = stop;
  return { stop: { goal: isKill ? 'kill' : 'restart', isFailure, noShutdownDelay } };
}

const isIn =
  (...kinds: readonly TaskPhase['kind'][]) =>
  ({ kind }: TaskPhase): boolean =>
    kinds.includes(kind);

/** Whether it is still unknown if a process from before the agent restarted is running. */
export const isRecovering = isIn('unknown', 'recovering', 'reaping');
export const isLaunching = isIn('preparing', 'starting');
export const isStopping = isIn('withdrawing', 'delaying', 'killing');
/** Whether the task certainly has no process, and is not dead. */
export const isIdle = isIn('waiting', 'preparing', 'backoff');
export const hasProcess = (phase: TaskPhase): boolean => phase.kind === 'running' || isStopping(phase);

export const stopOf = (phase: TaskPhase): TaskStop | undefined => ('stop' in phase ? phase.stop : undefined);
