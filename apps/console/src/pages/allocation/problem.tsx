import type { Allocation, TaskState } from '@steppe/api';
import { Link } from 'wouter-preact';
import { counted } from '../../data/units.js';
import { useLive } from '../../data/use-live.js';
import { allocationStatus, isTerminal } from '../../parts/allocation-columns.js';
import { Callout } from '../../parts/callout.js';
import { LogTail } from '../../parts/log-tail.js';
import { Moment, msOf } from '../../parts/moment.js';
import { AllocationLink } from './allocation-link.js';

/** Ends of the title, by the allocation's label. */
const PREDICATES: Readonly<Record<string, string>> = {
  failed: 'has failed',
  lost: 'is lost',
  unknown: 'is on a disconnected node',
  restarting: 'is restarting',
  restarted: 'has just restarted',
  unhealthy: 'is unhealthy',
  waiting: 'is waiting',
  starting: 'is not healthy yet',
  stopped: 'was stopped while it was waiting',
};

function Restarts({ of: { Events, Restarts: count } }: { readonly of: TaskState }) {
  const last = Events?.findLast(({ Type }) => ['Started', 'Restarting', 'Not Restarting', 'Killing'].includes(Type));
  const nextMs = last?.Type === 'Restarting' ? msOf(last.Time + last.StartDelay) : 0;
  return (
    <>
      {count === 0 ? null : `${counted(count, 'restart')} so far. `}
      {nextMs > Date.now() ? (
        <>
          The next attempt is <Moment at={nextMs} />.{' '}
        </>
      ) : null}
      {last?.Type === 'Not Restarting' ? `It will not restart: ${last.DisplayMessage.replace(/\.$/, '')}. ` : null}
    </>
  );
}

/** When a failed allocation will be rescheduled. */
function FollowUp({ id }: { readonly id: string }) {
  const { value } = useLive('/v1/evaluation/{id}', { id });
  if (value === undefined) return null;
  const at = Date.parse(value.WaitUntil ?? '');
  const evaluation = <Link href={`/evaluations/${id}`}>{id.slice(0, 8)}</Link>;
  return value.Status === 'pending' && at > Date.now() ? (
    <>
      The allocation will be rescheduled <Moment at={at} />, by evaluation {evaluation}.
    </>
  ) : (
    <>It has no replacement yet: see evaluation {evaluation}.</>
  );
}

function Replacement({ of: allocation }: { readonly of: Allocation }) {
  const { NextAllocation, FollowupEvalID, DesiredStatus, DesiredDescription } = allocation;
  if (NextAllocation) {
    return (
      <>
        It was replaced by <AllocationLink id={NextAllocation} />.
      </>
    );
  }
  if (!isTerminal(allocation)) return null;
  if (DesiredStatus !== 'run') return DesiredDescription ? <>The scheduler stopped it: {DesiredDescription}.</> : null;
  return FollowupEvalID ? <FollowUp id={FollowupEvalID} /> : <>No reschedule is planned.</>;
}

interface ProblemProps {
  readonly of: Allocation;
  readonly showsLog: boolean;
}

/** What is wrong with an allocation, and what happens next. */
export function Problem({ of: allocation, showsLog }: ProblemProps) {
  const { label, tone, problem } = allocationStatus(allocation);
  if (problem === undefined) return null;
  const { ID, Namespace, TaskStates } = allocation;
  const { Task, Reason, LogsHelp } = problem;
  const state = Task === '' ? undefined : TaskStates?.[Task];
  const predicate = label === 'unhealthy' && isTerminal(allocation) ? 'was unhealthy' : PREDICATES[label];
  return (
    <Callout tone={tone} title={`${Task === '' ? 'The allocation' : `Task "${Task}"`} ${predicate}`}>
      <p>{Reason}</p>
      <p class="quiet">
        {state === undefined ? null : <Restarts of={state} />}
        <Replacement of={allocation} />
      </p>
      {showsLog && LogsHelp ? <LogTail allocationId={ID} namespace={Namespace} task={Task} lines={6} /> : null}
    </Callout>
  );
}
