import type { TaskInput, TaskPhase } from '../task/task-phase.js';
import type { AllocRecord } from './alloc-record.js';
import { TASK_EVENTS, type UntimedEvent } from '../task-events.js';
import type { TaskKind } from '../task/task-lifecycle.js';

/** A request to stop an allocation. */
export interface AllocStop {
  /** An event for each task that is killed. */
  readonly cause?: UntimedEvent | undefined;
  /** Whether those tasks count as failed. */
  readonly isFailure: boolean;
  readonly noShutdownDelay: boolean;
  /** `limit`: poststop tasks run, but with a timeout. */
  readonly poststop: 'run' | 'limit' | 'skip';
}

/** A request to restart the tasks of an allocation together, in their lifecycle order. */
export interface AllocRestart {
  readonly cause: UntimedEvent;
  /** Whether tasks that do not run are included. */
  readonly allTasks: boolean;
  /** Limits the restart to these tasks, each with a cause of its own. */
  readonly only?: ReadonlyMap<string, UntimedEvent>;
  /** Whether it counts towards the restart policies. */
  readonly isFailure: boolean;
}

export type AllocPhase =
  | { readonly kind: 'new' }
  /** Waits for its predecessors, their disk, and capacity on the node. */
  | { readonly kind: 'waiting' }
  /** The hooks create directories and network, and register the services of the group. */
  | { readonly kind: 'preparing' }
  /** The drivers recover tasks from before the agent restarted. `isPrepared`: whether the previous phases succeeded. */
  | { readonly kind: 'recovering'; readonly isPrepared: boolean }
  /** Tasks start in their lifecycle order. */
  | { readonly kind: 'running' }
  /** The hooks deregister the group's services, before a restart or a stop. */
  | { readonly kind: 'withdrawing'; readonly restart?: AllocRestart }
  /** Waits for the group's `shutdown_delay`, and for the ingress. */
  | { readonly kind: 'delaying'; readonly restart?: AllocRestart }
  /** These tasks stop in the same order as for `killing`, and none starts before all have. */
  | { readonly kind: 'restarting'; readonly restart: AllocRestart; readonly tasks: readonly string[] }
  /** Tasks are killed: the leader first, sidecars last. */
  | { readonly kind: 'killing' }
  | { readonly kind: 'poststop'; readonly sinceMs: number }
  /** The hooks remove what they have created. */
  | { readonly kind: 'releasing' }
  | { readonly kind: 'ended' }
  /** The machine shuts down. Tasks stop in the same order as for `killing`, and are left pending for the next agent. */
  | { readonly kind: 'halting' }
  | { readonly kind: 'halted' }
  /** The agent has stopped, and left the tasks as they were. */
  | { readonly kind: 'detached' };

export interface AllocMachine {
  readonly phase: AllocPhase;
  /** Never withdrawn; executed as soon as the phase allows. */
  readonly stop: AllocStop | undefined;
  /** A restart that was in progress when the agent stopped. It resumes once the tasks are recovered. */
  readonly unfinishedRestart: AllocRestart | undefined;
  /** Whether the servers have said, since this agent started, that the allocation is still wanted. */
  readonly isConfirmed: boolean;
  /** Whether the machine has rebooted since the tasks were started. Cleared once they have been rewound. */
  readonly isRebooted: boolean;
}

export type AllocInput =
  // Requests.
  | { readonly kind: 'start' | 'confirm' | 'halt' | 'detach' }
  | { readonly kind: 'stop'; readonly stop: AllocStop }
  | { readonly kind: 'restart'; readonly restart: AllocRestart }
  | { readonly kind: 'restartTask'; readonly name: string; readonly cause: UntimedEvent; readonly isFailure: boolean }
  // Results of effects.
  | { readonly kind: 'admitted' | 'prepared' | 'withdrawn' | 'timeout' | 'released' | 'tasksChanged' }
  | { readonly kind: 'failed'; readonly during: 'waiting' | 'preparing'; readonly event: UntimedEvent };

export type AllocEffect =
  | { readonly kind: 'task'; readonly name: string; readonly input: TaskInput }
  /** With `awaitsIngress`, the timer runs longer if the ingress is slow to drop the allocation's instances. */
  | { readonly kind: 'setTimer'; readonly ms: number; readonly awaitsIngress?: boolean }
  | {
      readonly kind:
        | 'wait'
        | 'prepare'
        /** Interrupts `wait` or `prepare`. */
        | 'abort'
        | 'cancelTimer'
        /** Stores that the tasks belong to the current boot of the machine. */
        | 'recordBoot'
        | 'withdraw'
        /** Tells the hooks that the tasks will be killed now. */
        | 'killing'
        | 'release'
        /** Ends the background work of the hooks. */
        | 'detach';
    };

/** A task as its allocation sees it. */
export interface TaskView {
  readonly name: string;
  readonly kind: TaskKind;
  readonly isLeader: boolean;
  readonly phase: TaskPhase;
  /** Whether the tasks that follow it in the lifecycle order may start. */
  readonly hasStarted: boolean;
  /** Whether it has ever run, including before the agent restarted. */
  readonly hasRun: boolean;
  readonly hasFailed: boolean;
}

/** Everything that a transition reads from outside. */
export interface AllocTransitionContext {
  readonly tasks: readonly TaskView[];
  readonly shutdownDelayMs: number;
  /** Whether the ingress may route to a service of the group itself. */
  readonly isRouted: boolean;
  /** How long poststop tasks may take if they are limited. */
  readonly poststopLimitMs: number;
  readonly monotonicMs: number;
}

/** @param record - stored before the agent restarted */
export function newAllocMachine(
  record: AllocRecord | undefined,
  { isRebooted }: Pick<AllocMachine, 'isRebooted'>,
): AllocMachine {
  // A reboot supersedes any restart.
  const stored = isRebooted ? undefined : record?.restart;
  const unfinishedRestart = stored && {
    cause: TASK_EVENTS.restartSignaled(stored.reason),
    allTasks: stored.allTasks,
    isFailure: stored.isFailure,
  };
  return { phase: { kind: 'new' }, stop: undefined, unfinishedRestart, isConfirmed: false, isRebooted };
}

/** The restart that has to be resumed if the agent restarts now. One of only some tasks is repeated by its sender. */
export function pendingRestart({ phase, unfinishedRestart }: AllocMachine): AllocRestart | undefined {
  const restart = restartOf(phase);
  return restart === undefined || restart.only !== undefined ? unfinishedRestart : restart;
}

export const restartOf = (phase: AllocPhase): AllocRestart | undefined =>
  'restart' in phase ? phase.restart : undefined;

/** Whether the tasks may be restarted together. A new restart is merged into one in progress. */
export const canRestart = ({ phase, stop }: AllocMachine): boolean =>
  stop === undefined && (phase.kind === 'running' || restartOf(phase) !== undefined);

export const isHalting = ({ kind }: AllocPhase): boolean => kind === 'halting' || kind === 'halted';
