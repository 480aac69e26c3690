import type { Allocation, AllocationListStub } from '@steppe/api';
import { Boxes } from 'lucide-preact';
import { useIsUnrestricted } from '../../data/use-identity.js';
import { ALLOCATION_COLUMNS, isTerminal } from '../../parts/allocation-columns.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Moment, msOf } from '../../parts/moment.js';
import { formatAmount, type Resource } from '../../parts/usage/amounts.js';
import { Clipped } from './clipped.js';
import { reservationOf } from './reservation.js';

/** What runs comes before what has ended, and newer allocations before older ones. */
const presentFirst = (a: AllocationListStub, b: AllocationListStub): number =>
  Number(isTerminal(a)) - Number(isTerminal(b)) || b.CreateIndex - a.CreateIndex;

const reserved = (allocation: AllocationListStub, resource: Resource): string =>
  formatAmount(resource, reservationOf(allocation, resource));

const COLUMNS: readonly Column<AllocationListStub>[] = [
  ...ALLOCATION_COLUMNS,
  {
    name: 'Namespace',
    isMinor: true,
    by: ({ Namespace }) => Namespace,
    show: ({ Namespace }) => <Clipped>{Namespace}</Clipped>,
  },
  {
    name: 'Reserved',
    isMinor: true,
    by: (each) => (isTerminal(each) ? 0 : -reservationOf(each, 'Memory')),
    show: (each) => (isTerminal(each) ? null : `${reserved(each, 'CPU')}, ${reserved(each, 'Memory')}`),
  },
  {
    name: 'Modified',
    isMinor: true,
    by: ({ ModifyTime }) => -ModifyTime,
    show: ({ ModifyTime }) => <Moment at={msOf(ModifyTime)} />,
  },
];

/** The allocations of a node. */
export function AllocationsTab({ allocations }: { readonly allocations: readonly Allocation[] }) {
  const isUnrestricted = useIsUnrestricted();
  return (
    <DataTable<AllocationListStub>
      caption="Allocations"
      icon={Boxes}
      nothing={`No allocations on this node${isUnrestricted ? '' : ' that your token can see'}.`}
      rows={(allocations as readonly AllocationListStub[]).toSorted(presentFirst)}
      keyOf={({ ID }) => ID}
      columns={COLUMNS}
    />
  );
}
