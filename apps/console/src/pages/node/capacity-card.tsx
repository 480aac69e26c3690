import type { NodeListStub } from '@steppe/api';
import { Link } from 'wouter-preact';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { formatAmount, type Resource } from '../../parts/usage/amounts.js';
import { UsageBar } from '../../parts/usage/usage-bar.js';
import { useNodeUsage } from '../../parts/usage/use-usage.js';
import { capacityGroups, type CapacityGroup } from './capacity.js';
import { Clipped } from './clipped.js';

function resourceColumns(resource: Resource, noun: string): readonly Column<CapacityGroup>[] {
  const amount = (value: number | null | undefined) =>
    typeof value === 'number' ? formatAmount(resource, value) : <span class="quiet">&ndash;</span>;
  return [
    { name: `${resource} used`, show: ({ usage }) => <UsageBar of={usage} resource={resource} /> },
    {
      name: `Free ${noun}`,
      by: ({ free }) => -(free?.[resource] ?? 0),
      show: ({ free, usage }) => (
        <>
          {amount(free?.[resource])} {usage && <span class="quiet">of {amount(usage[resource].Total)}</span>}
        </>
      ),
    },
  ];
}

const COLUMNS: readonly Column<CapacityGroup>[] = [
  { name: 'Pool', by: ({ pool }) => pool, show: ({ pool }) => <Clipped>{pool}</Clipped> },
  {
    name: 'Datacenter',
    by: ({ datacenter }) => datacenter,
    show: ({ pool, datacenter }) => (
      <Link href={`/topology?${new URLSearchParams({ pool, datacenter }).toString()}`}>
        <Clipped>{datacenter}</Clipped>
      </Link>
    ),
  },
  {
    name: 'Ready nodes',
    by: ({ count }) => -count,
    show: ({ count, eligible }) => (
      <span class={eligible < count ? 'capacity-short' : undefined}>
        {eligible} of {count}
      </span>
    ),
  },
  ...resourceColumns('CPU', 'CPU'),
  ...resourceColumns('Memory', 'memory'),
];

interface CapacityCardProps {
  readonly nodes: readonly NodeListStub[];
  /** Whether more nodes match than these. */
  readonly isPartial: boolean;
}

/** The capacity of nodes by pool and datacenter. */
export function CapacityCard({ nodes, isPartial }: CapacityCardProps) {
  const usageOf = useNodeUsage(nodes.map(({ ID }) => ID));
  return (
    <Card title="Capacity" actions={<span class="quiet">Free: not yet reserved on ready nodes</span>}>
      {isPartial ? (
        <p class="note">
          These sums cover only the first {nodes.length} nodes. Choose a pool or a datacenter to narrow them.
        </p>
      ) : null}
      <DataTable<CapacityGroup>
        caption="Capacity by pool and datacenter"
        nothing="No nodes."
        rows={capacityGroups(nodes, usageOf)}
        keyOf={({ pool, datacenter }) => `${pool} ${datacenter}`}
        columns={COLUMNS}
      />
    </Card>
  );
}
