import type { AllocationListStub } from '@steppe/api';
import { Link } from 'wouter-preact';
import type { Column } from './data-table.js';
import { Label } from './label.js';
import { lastProblem } from './last-problem.js';

/** Whether an allocation's client status is terminal. */
export const isTerminal = ({ ClientStatus }: Pick<AllocationListStub, 'ClientStatus'>): boolean =>
  ['complete', 'failed', 'lost'].includes(ClientStatus);

/** The first columns of tables of allocations. */
export const ALLOCATION_COLUMNS: readonly Column<AllocationListStub>[] = [
  {
    name: 'Allocation',
    by: ({ Name }) => Name,
    show: ({ ID, Name }) => <Link href={`/allocations/${ID}`}>{Name}</Link>,
  },
  // Several allocations have the same name, one after another.
  { name: 'ID', by: ({ ID }) => ID, show: ({ ID }) => <code>{ID.slice(0, 8)}</code> },
  {
    name: 'Status',
    by: ({ ClientStatus }) => ClientStatus,
    show: (allocation) => (
      <>
        <Label status={allocation.ClientStatus} />{' '}
        {['failed', 'lost'].includes(allocation.ClientStatus) ? (
          <span class="quiet">{lastProblem(allocation)}</span>
        ) : null}
      </>
    ),
  },
];
