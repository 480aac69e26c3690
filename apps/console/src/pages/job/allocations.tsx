import type { AllocationListStub } from '@steppe/api';
import { Boxes } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { useQuery } from '../../data/use-query.js';
import { ALLOCATION_COLUMNS } from '../../parts/allocation-columns.js';
import { Card } from '../../parts/card.js';
import { Choice } from '../../parts/choice.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Paging } from '../../parts/paging.js';
import { Shown } from '../../parts/shown.js';
import { worstFirst } from '../../parts/allocation-status.js';
import { isCurrent } from './group-counts.js';
import { tabLink } from './tab-link.js';
import { newestFirst, type JobView } from './use-job.js';

const MAX_CURRENT = 10;

const COLUMNS: readonly Column<AllocationListStub>[] = [
  ...ALLOCATION_COLUMNS,
  {
    name: 'Node',
    by: ({ NodeName }) => NodeName,
    show: ({ NodeID, NodeName }) => <Link href={`/clients/${NodeID}`}>{NodeName}</Link>,
  },
  {
    name: 'Version',
    by: ({ JobVersion }) => JobVersion,
    show: ({ JobVersion }) => JobVersion,
  },
  {
    name: 'Created',
    by: ({ CreateTime }) => -CreateTime,
    show: ({ CreateTime }) => <Moment at={msOf(CreateTime)} />,
    isMinor: true,
  },
];

interface TableProps {
  readonly rows: readonly AllocationListStub[];
  readonly nothing: string;
}

const Table = ({ rows, nothing }: TableProps) => (
  <DataTable
    caption="Allocations"
    icon={Boxes}
    nothing={nothing}
    rows={rows}
    keyOf={({ ID }) => ID}
    columns={COLUMNS}
  />
);

/** A few current allocations, those that need attention first. */
export function CurrentAllocations({ view: { of, allocations, isLarge } }: { readonly view: JobView }) {
  const { value: all } = allocations;
  if (all === undefined || all.length === 0) return null;
  const current = worstFirst(newestFirst(all.filter(isCurrent)), Date.now());
  const link = (
    <Link href={tabLink(of, 'allocations')}>
      {isLarge ? 'View all' : `View all ${all.length.toLocaleString('en')}`}
    </Link>
  );
  return (
    <Card title={isLarge ? 'Recent allocations' : 'Current allocations'} actions={link}>
      <Table rows={current.slice(0, MAX_CURRENT)} nothing="No current allocations." />
    </Card>
  );
}

/** All allocations of a job, the newest first. */
export function Allocations({ view: { job, allocations, isLarge } }: { readonly view: JobView }) {
  const [{ group = '', status = '' }, change] = useQuery();
  const groups = (job.TaskGroups ?? []).map(({ Name }) => Name);
  const choose = (parts: Readonly<Record<string, string>>): void => change({ ...parts, from: '' }, { replace: true });
  const filters = (
    <>
      {groups.length < 2 && group === '' ? null : (
        <Choice name="Task group" options={groups} chosen={group} choose={(value) => choose({ group: value })} />
      )}
      <Choice
        name="Status"
        options={['pending', 'running', 'complete', 'failed', 'lost', 'unknown']}
        chosen={status}
        choose={(value) => choose({ status: value })}
      />
    </>
  );
  const isChosen = ({ TaskGroup, ClientStatus }: AllocationListStub): boolean =>
    ['', TaskGroup].includes(group) && ['', ClientStatus].includes(status);
  return (
    <>
      <Card title="Allocations" actions={filters}>
        <Shown live={allocations}>
          {(rows) => (
            <Table
              rows={newestFirst(rows.filter(isChosen))}
              nothing={group + status === '' ? 'The job has no allocations.' : 'No allocations match the filters.'}
            />
          )}
        </Shown>
      </Card>
      {isLarge ? <Paging next={allocations.nextToken} /> : null}
    </>
  );
}
