import type { Evaluation, EvaluationStub } from '@steppe/api';
import { Link } from 'wouter-preact';
import type { Column } from './data-table.js';
import { Label } from './label.js';
import { Moment, msOf } from './moment.js';

/** Labels for the values of `TriggeredBy`. */
const REASONS: Readonly<Record<string, string>> = {
  'job-register': 'Job registered',
  'job-deregister': 'Job deregistered',
  'job-scaling': 'Job scaled',
  'periodic-job': 'Periodic launch',
  'node-update': 'Node updated',
  'node-drain': 'Node drain',
  'alloc-stop': 'Allocation stopped',
  'alloc-failure': 'Allocation failed',
  'alloc-reschedule': 'Allocation rescheduled',
  reconnect: 'Node reconnected',
  'max-disconnect-timeout': 'Disconnect timeout expired',
  'queued-allocs': 'Queued allocations',
  'max-plan-attempts': 'Plan attempts exhausted',
  preemption: 'Allocations preempted',
  'rolling-update': 'Rolling update',
  'deployment-watcher': 'Deployment updated',
  'failed-follow-up': 'Follow-up to a failed evaluation',
  scheduled: 'Scheduled garbage collection',
};

export const reasonOf = ({ TriggeredBy }: Pick<Evaluation, 'TriggeredBy'>): string =>
  REASONS[TriggeredBy] ?? TriggeredBy.replaceAll('-', ' ');

/** When a delayed evaluation becomes due. */
export function DueTime({ of: { Status, WaitUntil = '' } }: { readonly of: Pick<Evaluation, 'Status' | 'WaitUntil'> }) {
  const at = Date.parse(WaitUntil);
  return Status === 'pending' && at > Date.now() ? (
    <>
      {' '}
      <Moment at={at} />
    </>
  ) : null;
}

/** The columns of tables of evaluations. */
export const EVALUATION_COLUMNS: readonly Column<Evaluation | EvaluationStub>[] = [
  {
    name: 'Evaluation',
    show: ({ ID }) => (
      <Link href={`/evaluations/${ID}`}>
        <code>{ID.slice(0, 8)}</code>
      </Link>
    ),
  },
  {
    name: 'Reason',
    show: (evaluation) => (
      <>
        {reasonOf(evaluation)}
        <DueTime of={evaluation} />
      </>
    ),
  },
  { name: 'Status', show: ({ Status }) => <Label status={Status} /> },
  { name: 'Changed', show: ({ ModifyTime }) => <Moment at={msOf(ModifyTime ?? 0)} /> },
];
