import type { AllocationListStub, EvaluationStub } from '@steppe/api';
import { Link } from 'wouter-preact';
import { useLive } from '../data/use-live.js';
import { DataTable } from '../parts/data-table.js';
import { Label } from '../parts/label.js';
import { lastProblem } from '../parts/last-problem.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { RecentEvents } from '../parts/recent-events.js';
import { jobLink } from '../data/job-link.js';
import { Shown } from '../parts/shown.js';

const RECENT = 10;
const MS_PER_NS = 1e-6;

type Count = readonly [status: string, count: number];

function countsOf(statuses: readonly string[]): readonly Count[] {
  const counts = new Map<string, number>();
  for (const status of statuses) counts.set(status, (counts.get(status) ?? 0) + 1);
  return [...counts];
}

/** How many things have each status, the most frequent first. */
function Counts({ of: counts, nothing }: { readonly of: readonly Count[]; readonly nothing: string }) {
  if (counts.length === 0) return <p class="quiet">{nothing}</p>;
  return (
    <ul class="counts">
      {counts
        .toSorted(([, a], [, b]) => b - a)
        .map(([status, count]) => (
          <li key={status}>
            <strong>{count}</strong> <Label status={status} />
          </li>
        ))}
    </ul>
  );
}

function ServersCard() {
  const health = useLive('/v1/operator/autopilot/health');
  const gossip = useLive('/v1/agent/gossip');
  const distances = new Map((gossip.value?.Members ?? []).map(({ Name, RTT }) => [Name, RTT]));
  return (
    <section aria-labelledby="servers">
      <h2 id="servers">Servers</h2>
      <Shown live={health}>
        {({ Healthy, FailureTolerance, Servers }) => (
          <>
            <p>
              <Label status={Healthy ? 'healthy' : 'unhealthy'} />{' '}
              {FailureTolerance === 0
                ? 'The region cannot tolerate a server failure.'
                : `The region tolerates the loss of ${FailureTolerance} server${FailureTolerance === 1 ? '' : 's'}.`}
            </p>
            <ul class="plain">
              {Servers.map((server) => {
                const distance = distances.get(server.Name);
                return (
                  <li key={server.ID}>
                    <Link href="/servers">{server.Name}</Link>{' '}
                    <Label status={server.Healthy ? 'healthy' : 'unhealthy'} />
                    {server.Leader ? ' leader' : ''}
                    {typeof distance === 'number' ? (
                      <span class="quiet"> {(distance * MS_PER_NS).toFixed(1)} ms</span>
                    ) : null}
                  </li>
                );
              })}
            </ul>
          </>
        )}
      </Shown>
    </section>
  );
}

function FailuresCard() {
  const filter = 'ClientStatus == "failed" or ClientStatus == "lost"';
  const failures = useLive('/v1/allocations', { namespace: '*', filter, reverse: true, per_page: RECENT });
  return (
    <section class="wide" aria-labelledby="failures">
      <h2 id="failures">Recent failures</h2>
      <Shown live={failures}>
        {(rows) => (
          <DataTable<AllocationListStub>
            caption="Recent failures"
            rows={rows}
            keyOf={({ ID }) => ID}
            nothing="No allocation has failed."
            columns={[
              { name: 'Allocation', show: ({ ID, Name }) => <Link href={`/allocations/${ID}`}>{Name}</Link> },
              { name: 'Status', show: ({ ClientStatus }) => <Label status={ClientStatus} /> },
              { name: 'Reason', show: lastProblem },
              { name: 'Changed', show: ({ ModifyTime }) => <Moment at={msOf(ModifyTime)} /> },
            ]}
          />
        )}
      </Shown>
    </section>
  );
}

function WaitingCard() {
  const blocked = useLive('/v1/evaluations', { namespace: '*', filter: 'Status == "blocked"' });
  return (
    <section aria-labelledby="waiting">
      <h2 id="waiting">Waiting for placement</h2>
      <Shown live={blocked}>
        {(rows) =>
          rows.length === 0 ? (
            <p class="quiet">No blocked evaluations.</p>
          ) : (
            <ul class="plain">
              {(rows as readonly Pick<EvaluationStub, 'ID' | 'JobID' | 'Namespace'>[]).map(
                ({ ID, JobID, Namespace }) => (
                  <li key={ID}>
                    <Link href={jobLink({ ID: JobID, Namespace })}>{JobID}</Link>
                  </li>
                ),
              )}
            </ul>
          )
        }
      </Shown>
    </section>
  );
}

/** The state of the region at a glance. */
export function Overview() {
  const nodes = useLive('/v1/nodes');
  const jobs = useLive('/v1/jobs/counts', { namespace: '*' });
  return (
    <Page title="Overview">
      <div class="cards">
        <ServersCard />
        <section aria-labelledby="nodes">
          <h2 id="nodes">Nodes</h2>
          <Shown live={nodes}>
            {(rows) => (
              <Counts
                nothing="No node has registered."
                of={countsOf(rows.map(({ Status, Drain }) => (Drain ? 'draining' : Status)))}
              />
            )}
          </Shown>
        </section>
        <section aria-labelledby="jobs">
          <h2 id="jobs">Jobs</h2>
          <Shown live={jobs}>
            {(rows) => <Counts nothing="There are no jobs." of={rows.map(({ Status, Count }) => [Status, Count])} />}
          </Shown>
        </section>
        <WaitingCard />
        <section aria-labelledby="events">
          <h2 id="events">Recent events</h2>
          <RecentEvents />
        </section>
        <FailuresCard />
      </div>
    </Page>
  );
}
