import type { Allocation } from '@steppe/api';
import { Link } from 'wouter-preact';
import { Card } from '../../parts/card.js';
import { DataTable } from '../../parts/data-table.js';
import { Moment, msOf } from '../../parts/moment.js';
import { AllocationLink } from './allocation-link.js';

/** The failed allocations that came before this one. */
export function History({ of: { RescheduleTracker } }: { readonly of: Allocation }) {
  const events = RescheduleTracker?.Events ?? [];
  if (events.length === 0) return null;
  return (
    <Card title="Reschedule history">
      <DataTable
        caption="Earlier attempts"
        nothing="No reschedules."
        rows={events.toReversed()}
        keyOf={({ PrevAllocID }) => PrevAllocID}
        columns={[
          { name: 'Allocation', show: ({ PrevAllocID }) => <AllocationLink id={PrevAllocID} /> },
          {
            name: 'Node',
            show: ({ PrevNodeID }) => <Link href={`/clients/${PrevNodeID}`}>{PrevNodeID.slice(0, 8)}</Link>,
          },
          { name: 'Rescheduled', show: ({ RescheduleTime }) => <Moment at={msOf(RescheduleTime)} /> },
        ]}
      />
    </Card>
  );
}
