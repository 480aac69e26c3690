import type { AllocationListStub } from '@steppe/api';
import { useParams } from 'wouter-preact';
import { client } from '../data/client.js';
import { useLive } from '../data/use-live.js';
import { useSamples } from '../data/use-samples.js';
import { ALLOCATION_COLUMNS, isTerminal } from '../parts/allocation-columns.js';
import { DataTable } from '../parts/data-table.js';
import { Label } from '../parts/label.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { formatBytes } from '../data/units.js';
import { Trend } from '../parts/trend.js';
import { SchedulingControls } from './node/scheduling-controls.js';

/** What runs comes before what has ended, and newer allocations before older ones. */
const presentFirst = (a: AllocationListStub, b: AllocationListStub): number =>
  Number(isTerminal(a)) - Number(isTerminal(b)) || b.CreateIndex - a.CreateIndex;

/** Names and values, in columns. */
function Facts({ of: facts }: { readonly of: Readonly<Record<string, string>> }) {
  return (
    <dl class="facts">
      {Object.entries(facts)
        .toSorted(([a], [b]) => a.localeCompare(b))
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

/** A client node with its work and its attributes. */
export function Node() {
  const { id } = useParams<{ id: string }>();
  const live = useLive('/v1/node/{id}', { id });
  const allocations = useLive('/v1/node/{id}/allocations', { id, namespace: '*' } as never);
  const samples = useSamples(live.value?.Status === 'ready' ? `node ${id}` : undefined, (signal) =>
    client.get('/v1/client/stats', { node_id: id }, { signal }),
  );
  return (
    <Page title={live.value?.Name ?? 'Node'}>
      <Shown live={live}>
        {(node) => (
          <>
            <p>
              <Label status={node.Status} /> {node.HTTPAddr}, datacenter {node.Datacenter}, pool {node.NodePool}
            </p>
            <SchedulingControls node={node} />
            <div class="cards">
              <section aria-labelledby="usage">
                <h2 id="usage">Usage</h2>
                {samples.length === 0 ? (
                  <p class="quiet">No samples yet.</p>
                ) : (
                  <div class="trends">
                    <Trend
                      name="CPU"
                      values={samples.map(({ CPUTicksConsumed }) => CPUTicksConsumed)}
                      format={(mhz) => `${Math.round(mhz)} MHz`}
                    />
                    <Trend name="Memory" values={samples.map(({ Memory }) => Memory.Used)} format={formatBytes} />
                  </div>
                )}
              </section>
              <section aria-labelledby="drivers">
                <h2 id="drivers">Task drivers</h2>
                <ul class="plain">
                  {Object.entries(node.Drivers).map(([name, { Detected, Healthy, HealthDescription }]) => (
                    <li key={name}>
                      {name} <Label status={Detected ? (Healthy ? 'healthy' : 'unhealthy') : 'unknown'} />
                      <span class="quiet"> {HealthDescription}</span>
                    </li>
                  ))}
                </ul>
              </section>
              <section class="wide" aria-labelledby="allocations">
                <h2 id="allocations">Allocations</h2>
                <Shown live={allocations}>
                  {(rows) => (
                    <DataTable<AllocationListStub>
                      caption="Allocations"
                      nothing="No allocations on this node."
                      rows={(rows as readonly AllocationListStub[]).toSorted(presentFirst)}
                      keyOf={({ ID }) => ID}
                      columns={[
                        ...ALLOCATION_COLUMNS,
                        {
                          name: 'Changed',
                          by: ({ ModifyTime }) => -ModifyTime,
                          show: ({ ModifyTime }) => <Moment at={msOf(ModifyTime)} />,
                        },
                      ]}
                    />
                  )}
                </Shown>
              </section>
              <section class="wide" aria-labelledby="events">
                <h2 id="events">Events</h2>
                <DataTable
                  caption="Events"
                  nothing="No events yet."
                  rows={node.Events.toReversed()}
                  keyOf={({ Timestamp, Message }) => `${Timestamp} ${Message}`}
                  columns={[
                    { name: 'Time', show: ({ Timestamp }) => <Moment at={Date.parse(Timestamp)} /> },
                    { name: 'Subsystem', show: ({ Subsystem }) => Subsystem },
                    { name: 'Event', show: ({ Message }) => Message },
                  ]}
                />
              </section>
              <section class="wide" aria-labelledby="attributes">
                <h2 id="attributes">Attributes</h2>
                <Facts of={node.Attributes} />
              </section>
              <section class="wide" aria-labelledby="meta">
                <h2 id="meta">Metadata</h2>
                <Facts of={node.Meta} />
              </section>
            </div>
          </>
        )}
      </Shown>
    </Page>
  );
}
