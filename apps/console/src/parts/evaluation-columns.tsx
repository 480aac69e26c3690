import type { Evaluation, EvaluationStub } from '@steppe/api';
import { TriangleAlert } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { capitalized, shortened } from '../data/message-text.js';
import type { Column } from './data-table.js';
import { Label } from './label.js';
import { Moment, msOf } from './moment.js';
import { mainReasonOf } from './placement-reasons.js';

/** What the values of `TriggeredBy` mean. */
export const TRIGGERS: Readonly<Record<string, string>> = {
  'alloc-failure': 'An allocation failed',
  'alloc-reschedule': 'An allocation is rescheduled',
  'alloc-stop': 'An allocation was stopped',
  'deployment-watcher': 'The deployment changed',
  'failed-follow-up': 'An earlier evaluation failed',
  'job-deregister': 'The job was stopped',
  'job-register': 'The job was submitted',
  'job-scaling': 'The job was scaled',
  'max-disconnect-timeout': 'A node was disconnected for too long',
  'max-plan-attempts': 'Earlier plans were rejected',
  'node-drain': 'A node is draining',
  'node-update': 'A node changed',
  'periodic-job': 'A periodic job was launched',
  preemption: 'Allocations were preempted',
  'queued-allocs': 'Allocations were queued for placement',
  reconnect: 'A node reconnected',
  'rolling-update': 'A rolling update continues',
  scheduled: 'Garbage collection was due',
};

type Listed = Evaluation | EvaluationStub;

/** When a delayed evaluation becomes due, in Unix milliseconds; `undefined` for others. */
export function dueTimeOf({ Status, WaitUntil = '' }: Listed): number | undefined {
  const at = Date.parse(WaitUntil);
  return Status === 'pending' && at > 0 ? at : undefined;
}

function Details({ of: evaluation }: { readonly of: Listed }) {
  const { StatusDescription = '', TriggeredBy } = evaluation;
  const [failed] = Object.values(('FailedTGAllocs' in evaluation ? evaluation.FailedTGAllocs : undefined) ?? {});
  if (failed !== undefined) {
    return (
      <span class="unplaced">
        <TriangleAlert /> <span class="unseen">Placement failure: </span>
        {shortened(mainReasonOf(failed), 160)}
      </span>
    );
  }
  const due = dueTimeOf(evaluation);
  return (
    <span class="quiet">
      {shortened(capitalized(StatusDescription), 160) || TRIGGERS[TriggeredBy]}
      {due === undefined ? null : (
        <>
          , due <Moment at={due} />
        </>
      )}
    </span>
  );
}

/** The columns of tables of evaluations. */
export const EVALUATION_COLUMNS: readonly Column<Listed>[] = [
  {
    name: 'Evaluation',
    show: ({ ID }) => (
      <Link href={`/evaluations/${ID}`}>
        <code>{ID.slice(0, 8)}</code>
      </Link>
    ),
  },
  { name: 'Status', by: ({ Status }) => Status, show: ({ Status }) => <Label status={Status} /> },
  { name: 'Triggered by', by: ({ TriggeredBy }) => TriggeredBy, show: ({ TriggeredBy }) => TriggeredBy },
  { name: 'Details', isProse: true, show: (evaluation) => <Details of={evaluation} /> },
  {
    name: 'Modified',
    by: ({ ModifyTime = 0 }) => -ModifyTime,
    show: ({ ModifyTime = 0 }) => <Moment at={msOf(ModifyTime)} />,
  },
];
