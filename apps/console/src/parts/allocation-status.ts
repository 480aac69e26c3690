import type { Allocation, AllocationProblem } from '@steppe/api';
import type { Tone } from './label.js';

/** The fields that allocations have both in lists and by themselves. */
export type Reported = Pick<
  Allocation,
  'ClientStatus' | 'ClientDescription' | 'DesiredStatus' | 'DesiredDescription' | 'TaskStates' | 'Problem'
> & { readonly DeploymentStatus?: Allocation['DeploymentStatus'] | null };

export interface AllocationStatus {
  readonly label: string;
  readonly tone: Tone;
  /** Absent if nothing is wrong. */
  readonly problem?: AllocationProblem;
}

export const WORST_FIRST: readonly Tone[] = ['danger', 'warning', 'info', 'success', 'neutral'];

const PLAIN_TONES: Readonly<Record<Reported['ClientStatus'], Tone>> = {
  pending: 'info',
  running: 'success',
  complete: 'neutral',
  failed: 'danger',
  lost: 'danger',
  unknown: 'warning',
};
const PROBLEM_TONES: Readonly<Record<AllocationProblem['Status'], Tone>> = {
  failed: 'danger',
  restarting: 'danger',
  unhealthy: 'danger',
  restarted: 'warning',
  waiting: 'warning',
  starting: 'info',
};

type Described = Pick<Allocation, 'ClientStatus' | 'ClientDescription' | 'DesiredDescription'>;

/** What the fields of Nomad's API tell, for servers that do not report `Problem`. */
function evidentProblem(allocation: Reported): AllocationProblem | undefined {
  const { ClientStatus, DeploymentStatus, TaskStates } = allocation;
  const tasks = Object.entries(TaskStates ?? {});
  const general = { Task: '', LogsHelp: false };
  if (ClientStatus === 'lost' || ClientStatus === 'unknown') {
    return { ...general, Status: 'failed', Reason: reasonOf(allocation) };
  }
  const [Task, state] =
    tasks.find(([, { Failed }]) => Failed) ??
    tasks.find(([, { Events }]) => Events?.at(-1)?.Type === 'Restarting' && (Events.at(-1)?.StartDelay ?? 0) > 0) ??
    [];
  if (Task !== undefined && state !== undefined) {
    // The restart decision follows the task's own last event.
    const event = state.Events?.findLast(({ Type }) => !/^(Not Restarting|Restarting|Kill|Alloc Unhealthy)/.test(Type));
    const Reason = event?.DisplayMessage ?? reasonOf(allocation);
    return { Status: state.Failed ? 'failed' : 'restarting', Task, Reason, LogsHelp: true };
  }
  if (ClientStatus === 'failed') return { ...general, Status: 'failed', Reason: reasonOf(allocation) };
  if (DeploymentStatus?.Healthy !== false) return undefined;
  return { ...general, Status: 'unhealthy', Reason: 'It did not become healthy during its deployment' };
}

/** An allocation's label and tone. Its client status alone would show a crash loop as `running`. */
export function statusAt(allocation: Reported, nowMs: number): AllocationStatus {
  const { ClientStatus, DesiredStatus, Problem } = allocation;
  const isLive = ClientStatus === 'pending' || ClientStatus === 'running';
  const isOver = Problem?.Until !== undefined && Date.parse(Problem.Until) <= nowMs;
  const problem = isOver ? undefined : (Problem ?? evidentProblem(allocation));
  const plain = { label: ClientStatus, tone: PLAIN_TONES[ClientStatus] };
  if (problem === undefined) return isLive && DesiredStatus !== 'run' ? { label: 'stopping', tone: 'info' } : plain;
  if (ClientStatus === 'complete' && problem.Status === 'waiting')
    return { label: 'stopped', tone: 'warning', problem };
  // An allocation that is stopped before its health is decided counts as unhealthy too.
  if (ClientStatus === 'complete' && Problem === undefined) return { label: problem.Status, tone: 'warning', problem };
  if (isLive || ClientStatus === 'complete') {
    return { label: problem.Status, tone: PROBLEM_TONES[problem.Status], problem };
  }
  return { ...plain, problem };
}

/** Sorts allocations that need attention to the front, and otherwise keeps their order. */
export const worstFirst = <T extends Reported>(allocations: readonly T[], nowMs: number): readonly T[] =>
  allocations
    .map((each) => [WORST_FIRST.indexOf(statusAt(each, nowMs).tone), each] as const)
    .toSorted(([a], [b]) => a - b)
    .map(([, each]) => each);

/** Why an allocation has its status. The last report of a lost node is stale. */
function reasonOf({ ClientStatus, ClientDescription, DesiredDescription }: Described): string {
  const isLost = ClientStatus === 'lost' || ClientStatus === 'unknown';
  const reasons = isLost ? [DesiredDescription] : [ClientDescription, DesiredDescription];
  return reasons.find((reason) => (reason ?? '') !== '') ?? '';
}
