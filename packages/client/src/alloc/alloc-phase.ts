import type { TaskInput, TaskPhase } from '../task/task-phase.js';
import type { AllocRecord } from './alloc-record.js';
import type { UntimedEvent } from '../task-events.js';
import { TASK_EVENTS } from '../task-events.js';
import type { TaskKind } from '../task/task-lifecycle.js';

/** The order to end an allocation. */
export interface AllocStop {
  /** An event for each task that is killed. */
  readonly cause?: UntimedEvent | undefined;
  /** Whether those tasks count as failed. */
  readonly isFailure: boolean;
  readonly noShutdownDelay: boolean;
  /** `limit`: poststop tasks run, but only for a time. */
  readonly poststop: 'run' | 'limit' | 'skip';
}

/** The order to restart the tasks of an allocation together, in their lifecycle order. */
export interface AllocRestart {
  readonly cause: UntimedEvent;
  /** Whether tasks that do not run are included. */
  readonly allTasks: boolean;
  /** Whether it counts towards the restart policies. */
  readonly isFailure: boolean;
}

export type AllocPhase =
  | { readonly kind: 'new' }
  /** For its predecessors, their disk, and room on the node. */
  | { readonly kind: 'waiting' }
  /** The hooks create directories and network, and register the services of the group. */
  | { readonly kind: 'preparing' }
  /** The drivers look for the tasks of an earlier agent. `isPrepared`: whether the phases before have succeeded. */
  | { readonly kind: 'recovering'; readonly isPrepared: boolean }
  /** Tasks start in their lifecycle order. */
  | { readonly kind: 'running' }
  /** The hooks deregister the services of the group, for a restart or for the end. */
  | { readonly kind: 'withdrawing'; readonly restart?: AllocRestart }
  /** The `shutdown_delay` of the group passes. */
  | { readonly kind: 'delaying'; readonly restart?: AllocRestart }
  /** These tasks stop in the same order as for `killing`, and none starts before all have. */
  | { readonly kind: 'restarting'; readonly restart: AllocRestart; readonly tasks: readonly string[] }
  /** Tasks are killed: the leader first, sidecars last. */
  | { readonly kind: 'killing' }
  | { readonly kind: 'poststop'; readonly sinceMs: number }
  /** The hooks remove what they have created. */
  | { readonly kind: 'releasing' }
  | { readonly kind: 'ended' }
  /** The agent has stopped, and left the tasks as they were. */
  | { readonly kind: 'detached' };

export interface AllocMachine {
  readonly phase: AllocPhase;
  /** Never taken back, and carried out as soon as the phase allows. */
  readonly stop: AllocStop | undefined;
  /** A restart that an earlier agent has begun. It goes on once the tasks are recovered. */
  readonly unfinishedRestart: AllocRestart | undefined;
  /** Whether the servers have said, since this agent started, that the allocation is still wanted. */
  readonly isConfirmed: boolean;
  /** Whether the machine has rebooted since the tasks were started. Cleared once they have been rewound. */
  readonly isRebooted: boolean;
}

export type AllocInput =
  // Requests.
  | { readonly kind: 'start' | 'confirm' | 'detach' }
  | { readonly kind: 'stop'; readonly stop: AllocStop }
  | { readonly kind: 'restart'; readonly restart: AllocRestart }
  | { readonly kind: 'restartTask'; readonly name: string; readonly cause: UntimedEvent; readonly isFailure: boolean }
  // Results of effects.
  | { readonly kind: 'admitted' | 'prepared' | 'withdrawn' | 'timeout' | 'released' | 'tasksChanged' }
  | { readonly kind: 'failed'; readonly during: 'waiting' | 'preparing'; readonly event: UntimedEvent };

export type AllocEffect =
  | { readonly kind: 'task'; readonly name: string; readonly input: TaskInput }
  | { readonly kind: 'setTimer'; readonly ms: number }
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
  /** Whether it has ever run, under any agent. */
  readonly hasRun: boolean;
  readonly hasFailed: boolean;
}

/** Everything that a transition reads from outside. */
export interface AllocTransitionContext {
  readonly tasks: readonly TaskView[];
  readonly shutdownDelayMs: number;
  /** How long poststop tasks may take if they are limited. */
  readonly poststopLimitMs: number;
  readonly monotonicMs: number;
}

/** @param record - stored by an earlier agent */
export function newAllocMachine(
  record: AllocRecord | undefined,
  { isRebooted }: Pick<AllocMachine, 'isRebooted'>,
): AllocMachine {
  // A reboot has done more than any restart.
  const stored = isRebooted ? undefined : record?.restart;
  const unfinishedRestart = stored && {
    cause: TASK_EVENTS.restartSignaled(stored.reason),
    allTasks: stored.allTasks,
    isFailure: stored.isFailure,
  };
  return { phase: { kind: 'new' }, stop: undefined, unfinishedRestart, isConfirmed: false, isRebooted };
}

/** The restart that a new agent would have to complete. */
export const pendingRestart = ({ phase, unfinishedRestart }: AllocMachine): AllocRestart | undefined =>
  restartOf(phase) ?? unfinishedRestart;

export const restartOf = (phase: AllocPhase): AllocRestart | undefined =>
  'restart' in phase ? phase.restart : undefined;

/** Whether the tasks may be restarted together. A restart in progress takes the new one over. */
export const canRestart = ({ phase, stop }: AllocMachine): boolean =>
  stop === undefined && (phase.kind === 'running' || restartOf(phase) !== undefined);
