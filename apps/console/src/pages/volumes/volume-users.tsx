import type { AllocationListStub } from '@steppe/api';
import { ALLOCATION_COLUMNS } from '../../parts/allocation-columns.js';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';

interface VolumeUsersProps {
  /** How jobs name the volume. */
  readonly source: string;
  readonly allocations: readonly AllocationListStub[];
  readonly moreColumns?: readonly Column<AllocationListStub>[];
}

/** The allocations that use a volume. */
export const VolumeUsers = ({ source, allocations, moreColumns = [] }: VolumeUsersProps) => (
  <Card
    title="Allocations"
    actions={allocations.length === 0 ? undefined : <span class="quiet">A volume in use cannot be deleted.</span>}
  >
    <DataTable<AllocationListStub>
      caption="Allocations"
      nothing="No allocation uses this volume."
      hint={
        <p>
          A task group requests it with a <code>volume</code> block that has <code>source = "{source}"</code>.
        </p>
      }
      rows={allocations}
      keyOf={({ ID }) => ID}
      columns={[...ALLOCATION_COLUMNS, ...moreColumns]}
    />
  </Card>
);
