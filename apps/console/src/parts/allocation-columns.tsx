import type { AllocationListStub } from '@steppe/api';
import { Link } from 'wouter-preact';
import { statusAt, type AllocationStatus, type Reported } from './allocation-status.js';
import type { Column } from './data-table.js';
import { Label } from './label.js';

/** Whether an allocation's client status is terminal. */
export const isTerminal = ({ ClientStatus }: Pick<AllocationListStub, 'ClientStatus'>): boolean =>
  ['complete', 'failed', 'lost'].includes(ClientStatus);

/** An allocation's label and tone, with its problem. */
export const allocationStatus = (allocation: Reported): AllocationStatus => statusAt(allocation, Date.now());

function Status({ of: allocation }: { readonly of: AllocationListStub }) {
  const { label, tone, problem } = allocationStatus(allocation);
  const hasSiblings = Object.keys(allocation.TaskStates ?? {}).length > 1;
  const cause = problem?.Task && hasSiblings ? `${problem.Task}: ${problem.Reason}` : problem?.Reason;
  return (
    <span class="allocation-status">
      <Label status={label} tone={tone} />{' '}
      {allocation.DeploymentStatus?.Canary ? <span class="canary-mark">canary</span> : null}{' '}
      {cause === undefined ? null : (
        <span class="quiet" title={cause}>
          {cause}
        </span>
      )}
    </span>
  );
}

/** The first columns of tables of allocations. */
export const ALLOCATION_COLUMNS: readonly Column<AllocationListStub>[] = [
  {
    name: 'Allocation',
    by: ({ Name }) => Name,
    show: ({ ID, Name }) => (
      <Link class="allocation-name" href={`/allocations/${ID}`} title={Name}>
        {Name}
      </Link>
    ),
  },
  // Several allocations have the same name, one after another.
  { name: 'ID', by: ({ ID }) => ID, show: ({ ID }) => <code>{ID.slice(0, 8)}</code> },
  {
    name: 'Status',
    by: (allocation) => allocationStatus(allocation).label,
    show: (allocation) => <Status of={allocation} />,
  },
];
