import type { AllocationListStub, TaskEvent, TaskState } from '@steppe/api';
import type { Tone } from './label.js';

/** What a server says is wrong with an allocation. Those of earlier releases say nothing. */
interface Problem {
  readonly Status: 'failed' | 'restarting' | 'restarted' | 'unhealthy' | 'waiting' | 'starting';
  readonly Task: string;
  readonly Reason: string;
  readonly Until?: string;
}

export type Judged = Pick<AllocationListStub, 'ClientStatus'> &
  Partial<Pick<AllocationListStub, 'DeploymentStatus' | 'DesiredStatus' | 'TaskStates'>> & {
    readonly Problem?: Problem;
  };

/** How an allocation is doing. Its client status alone says `running` in a crash loop, too. */
type SquareState = AllocationListStub['ClientStatus'] | Problem['Status'] | 'stopping';

/** The worst first. */
export const SQUARE_TONES: Readonly<Record<SquareState, Tone>> = {
  restarting: 'danger',
  unhealthy: 'danger',
  failed: 'danger',
  lost: 'danger',
  unknown: 'warning',
  waiting: 'warning',
  restarted: 'warning',
  starting: 'info',
  pending: 'info',
  running: 'success',
  stopping: 'neutral',
  complete: 'neutral',
};
const WORST_FIRST = Object.keys(SQUARE_TONES);
/** Two crashes within this time are a loop, milliseconds. */
const LOOP_MS = 5 * 60_000;

export function stateOf(allocation: Judged, nowMs: number): SquareState {
  const { ClientStatus, DesiredStatus = 'run', DeploymentStatus, TaskStates, Problem: problem } = allocation;
  if (ClientStatus === 'complete' && problem?.Status === 'failed') return 'failed';
  if (ClientStatus !== 'running' && ClientStatus !== 'pending') return ClientStatus;
  if (DesiredStatus !== 'run') return 'stopping';
  if (problem !== undefined) return Date.parse(problem.Until ?? '') <= nowMs ? ClientStatus : problem.Status;
  if (Object.values(TaskStates ?? {}).some((task) => isRestarting(task, nowMs))) return 'restarting';
  return DeploymentStatus?.Healthy === false ? 'unhealthy' : ClientStatus;
}

/** Sorts allocations that need attention to the front, and otherwise keeps their order. */
export const worstFirst = <T extends Judged>(allocations: readonly T[], nowMs: number): readonly T[] =>
  allocations
    .map((each) => [WORST_FIRST.indexOf(stateOf(each, nowMs)), each] as const)
    .toSorted(([a], [b]) => a - b)
    .map(([, each]) => each);

function isRestarting({ State, Events }: TaskState, nowMs: number): boolean {
  const events = Events ?? [];
  const crashes = events.filter(({ Type }, at) => Type === 'Restarting' && !wasSignaled(events.slice(0, at)));
  if (State === 'dead' || crashes.length === 0) return false;
  return crashes.at(-1) === events.at(-1) || (crashes.at(-2)?.Time ?? -Infinity) / 1e6 > nowMs - LOOP_MS;
}

/** Whether a user or a template has asked for the restart that follows these events. */
function wasSignaled(before: readonly TaskEvent[]): boolean {
  const event = before.findLast(({ Type }) => ['Restart Signaled', 'Restarting', 'Started'].includes(Type));
  return event?.Type === 'Restart Signaled' && !event.DisplayMessage.startsWith('healthcheck: ');
}
