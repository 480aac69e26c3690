import type { DriverInfo, Node, NodeEvent } from '@steppe/api';
import { Tags } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { shortened } from '../../data/message-text.js';
import { Card } from '../../parts/card.js';
import { DataTable } from '../../parts/data-table.js';
import { Empty } from '../../parts/empty.js';
import { Facts } from '../../parts/facts.js';
import { Label } from '../../parts/label.js';
import { Moment } from '../../parts/moment.js';
import { Clipped } from './clipped.js';

const MAX_PAIRS = 300;
const MAX_TEXT = 2_000;

const inline = (pairs: Readonly<Record<string, string>> | null): string =>
  Object.entries(pairs ?? {})
    .map(([name, value]) => `${name}: ${value}`)
    .join(', ');

/** The latest events of a node, the newest first. */
export function EventsTab({ node }: { readonly node: Node }) {
  return (
    <DataTable<NodeEvent>
      caption="Events"
      nothing="No events yet."
      rows={node.Events.toReversed()}
      keyOf={({ Timestamp, Message }) => `${Timestamp} ${Message}`}
      columns={[
        { name: 'Time', show: ({ Timestamp }) => <Moment at={Date.parse(Timestamp)} /> },
        { name: 'Subsystem', show: ({ Subsystem }) => <Clipped>{Subsystem}</Clipped> },
        {
          name: 'Event',
          isProse: true,
          show: ({ Message, Details }) => (
            <>
              {shortened(Message, MAX_TEXT)} <span class="quiet">{shortened(inline(Details), MAX_TEXT)}</span>
            </>
          ),
        },
      ]}
    />
  );
}

type Driver = DriverInfo & { readonly name: string };

/** The task drivers of a node; those that it has come first. */
export function DriversTab({ node }: { readonly node: Node }) {
  const isReporting = node.Status !== 'down' && node.Status !== 'disconnected';
  const label = ({ Detected, Healthy }: Driver) => {
    if (!Detected) return <Label status="not detected" tone="neutral" />;
    return <Label status={isReporting ? (Healthy ? 'healthy' : 'unhealthy') : 'unknown'} />;
  };
  return (
    <DataTable<Driver>
      caption="Drivers"
      nothing="The node has reported no task drivers."
      rows={Object.entries(node.Drivers)
        .map(([name, driver]) => ({ name, ...driver }))
        .toSorted((a, b) => Number(b.Detected) - Number(a.Detected) || a.name.localeCompare(b.name))}
      keyOf={({ name }) => name}
      columns={[
        { name: 'Driver', show: ({ name }) => <Clipped>{name}</Clipped> },
        { name: 'Status', show: label },
        { name: 'Description', isProse: true, show: ({ HealthDescription }) => shortened(HealthDescription, MAX_TEXT) },
        { name: 'Updated', isMinor: true, show: ({ UpdateTime }) => <Moment at={Date.parse(UpdateTime)} /> },
      ]}
    />
  );
}

interface PairsTabProps {
  readonly title: string;
  readonly pairs: Readonly<Record<string, string>>;
}

/** Attributes or metadata, with a filter. */
export function PairsTab({ title, pairs }: PairsTabProps) {
  const [search, setSearch] = useState('');
  const found = Object.entries(pairs)
    .filter((pair) => pair.join(' ').toLowerCase().includes(search.trim().toLowerCase()))
    .toSorted(([a], [b]) => a.localeCompare(b));
  const filter = (
    <input
      type="search"
      aria-label={`Filter ${title.toLowerCase()}`}
      placeholder="Filter"
      value={search}
      onInput={({ currentTarget }) => setSearch(currentTarget.value)}
    />
  );
  return (
    <Card title={title} actions={filter}>
      {found.length === 0 ? (
        <Empty icon={Tags} title={search === '' ? `The node has no ${title.toLowerCase()}.` : 'Nothing matches.'} />
      ) : (
        <Facts
          of={found.slice(0, MAX_PAIRS).map(([name, value]) => [shortened(name, MAX_TEXT), shortened(value, MAX_TEXT)])}
        />
      )}
      {found.length > MAX_PAIRS ? (
        <p class="quiet">
          Showing {MAX_PAIRS} of {found.length}. Use the filter to find the others.
        </p>
      ) : null}
    </Card>
  );
}
