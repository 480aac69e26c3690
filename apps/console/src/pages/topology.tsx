import type { AllocationListStub, NodeListStub } from '@steppe/api';
import { Link } from 'wouter-preact';
import { all, contains, equals } from '../data/filter.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Choice } from '../parts/choice.js';
import { DataTable } from '../parts/data-table.js';
import { toneOf } from '../parts/label.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { Shown } from '../parts/shown.js';
import { Squares } from '../parts/squares.js';
import { formatBytes } from '../data/units.js';

const PAGE_SIZE = 25;
const BYTES_PER_MB = 1_048_576;
/** Allocations that still hold resources. */
const PRESENT = 'ClientStatus != "complete" and ClientStatus != "failed" and ClientStatus != "lost"';

/** The resources of an allocation. */
interface Share {
  readonly allocation: AllocationListStub;
  readonly amount: number;
}

const cpuOf = ({ AllocatedResources }: AllocationListStub): number =>
  sum(Object.values(AllocatedResources?.Tasks ?? {}).map(({ Cpu }) => Cpu.CpuShares));
const memoryOf = ({ AllocatedResources }: AllocationListStub): number =>
  sum(Object.values(AllocatedResources?.Tasks ?? {}).map(({ Memory }) => Memory.MemoryMB));
const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

/** How much of a node's CPU or memory is allocated, with a segment for each allocation. */
function Bar({
  shares,
  total,
  format,
}: {
  readonly shares: readonly Share[];
  readonly total: number;
  readonly format: (amount: number) => string;
}) {
  const taken = sum(shares.map(({ amount }) => amount));
  let end = 0;
  return (
    <div class="capacity">
      <svg viewBox={`0 0 ${Math.max(total, taken, 1)} 1`} preserveAspectRatio="none" aria-hidden="true">
        {shares.map(({ allocation: { ID, Name, ClientStatus }, amount }) => {
          end += amount;
          return (
            <rect key={ID} class={`tone-${toneOf(ClientStatus)}`} x={end - amount} width={amount} height={1}>
              <title>{`${Name}: ${format(amount)}`}</title>
            </rect>
          );
        })}
      </svg>
      {format(taken)} of {format(total)}
    </div>
  );
}

const megahertz = (amount: number): string => `${Math.round(amount)} MHz`;
const megabytes = (amount: number): string => formatBytes(amount * BYTES_PER_MB);

/** The capacity of nodes, and how much of it is allocated. */
export function Topology() {
  const [{ name = '', pool = '', from = '' }, change] = useQuery();
  const pools = useLive('/v1/node/pools');
  const filter = all(
    'Status == "ready"',
    name === '' ? undefined : contains('Name', name),
    pool === '' ? undefined : equals('NodePool', pool),
  );
  const page = { per_page: PAGE_SIZE, ...(from === '' ? {} : { next_token: from }) };
  const nodes = useLive('/v1/nodes', { resources: true, filter, ...page });
  const ids = (nodes.value ?? []).map(({ ID }) => equals('NodeID', ID));
  const allocations = useLive(ids.length === 0 ? undefined : '/v1/allocations', {
    namespace: '*',
    resources: true,
    task_states: false,
    filter: all(PRESENT, `(${ids.join(' or ')})`),
  });
  const on = (node: NodeListStub): readonly AllocationListStub[] =>
    (allocations.value ?? []).filter(({ NodeID }) => NodeID === node.ID);
  return (
    <Page title="Topology">
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <label>
          Node{' '}
          <input
            type="search"
            value={name}
            onInput={({ currentTarget }) => change({ name: currentTarget.value, from: '' }, { replace: true })}
          />
        </label>
        <Choice
          name="Pool"
          options={(pools.value ?? []).map(({ Name }) => Name)}
          chosen={pool}
          choose={(value) => change({ pool: value, from: '' }, { replace: true })}
        />
      </form>
      <Shown live={nodes}>
        {(rows) => (
          <>
            <DataTable<NodeListStub>
              caption="Node capacity"
              nothing={name === '' && pool === '' ? 'No node is ready.' : 'No ready node matches these filters.'}
              rows={rows}
              keyOf={({ ID }) => ID}
              columns={[
                {
                  name: 'Node',
                  by: ({ Name }) => Name,
                  show: ({ ID, Name }) => <Link href={`/clients/${ID}`}>{Name}</Link>,
                },
                {
                  name: 'CPU',
                  show: (node) => (
                    <Bar
                      format={megahertz}
                      total={(node.NodeResources?.Cpu.CpuShares ?? 0) - (node.ReservedResources?.Cpu.CpuShares ?? 0)}
                      shares={on(node).map((allocation) => ({ allocation, amount: cpuOf(allocation) }))}
                    />
                  ),
                },
                {
                  name: 'Memory',
                  show: (node) => (
                    <Bar
                      format={megabytes}
                      total={
                        (node.NodeResources?.Memory.MemoryMB ?? 0) - (node.ReservedResources?.Memory.MemoryMB ?? 0)
                      }
                      shares={on(node).map((allocation) => ({ allocation, amount: memoryOf(allocation) }))}
                    />
                  ),
                },
                { name: 'Allocations', show: (node) => <Squares allocations={on(node)} /> },
              ]}
            />
            <Paging next={nodes.nextToken} />
          </>
        )}
      </Shown>
    </Page>
  );
}
