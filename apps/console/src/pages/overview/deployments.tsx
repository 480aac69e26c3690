import type { Deployment, Page } from '@steppe/api';
import { Rocket } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { client } from '../../data/client.js';
import { jobLink } from '../../data/job-link.js';
import { useWatch } from '../../data/use-live.js';
import { Card } from '../../parts/card.js';
import { Empty } from '../../parts/empty.js';
import { Label, toneOf, type Tone } from '../../parts/label.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Shown } from '../../parts/shown.js';
import { ENDED } from '../job/deployment-progress.js';
import { progressOf } from './deployment-progress.js';
import type { Problem } from './problem.js';

const ROWS = 5;
/** Number of ended deployments that are read to find those of different jobs. */
const ENDED_READ = 50;
const ACTIVE = ENDED.map((status) => `Status != "${status}"`).join(' and ');

interface Latest {
  readonly rows: readonly Deployment[];
  readonly hasMoreActive: boolean;
}

/** The active deployments, and the newest of each other job if there is room. */
async function readLatest(change: object, signal: AbortSignal): Promise<Page<Latest>> {
  const newest = { namespace: '*', reverse: true };
  const page = await client.page(
    '/v1/deployments',
    { ...newest, ...change, filter: ACTIVE, per_page: ROWS },
    { signal },
  );
  const room = ROWS - page.value.length;
  const ended =
    room === 0
      ? []
      : await client.get('/v1/deployments', { ...newest, filter: `not (${ACTIVE})`, per_page: ENDED_READ }, { signal });
  // One may have ended between the two reads.
  const active = page.value.filter(({ ID }) => !ended.some((each) => each.ID === ID));
  const rows = [...active, ...ended].filter(
    (each, _, all) => each === all.find(({ Namespace, JobID }) => Namespace === each.Namespace && JobID === each.JobID),
  );
  return { ...page, value: { rows: rows.slice(0, ROWS), hasMoreActive: page.nextToken !== undefined } };
}

/** A running deployment is not a success yet, and is stuck if its job has a problem. */
function labelOf(deployment: Deployment, problem: Problem | undefined): { status: string; tone: Tone } {
  const { Status } = deployment;
  if (Status !== 'running') return { status: Status, tone: toneOf(Status) };
  if (problem !== undefined) return { status: `running, job ${problem.status}`, tone: toneOf(problem.status) };
  return { status: progressOf(deployment).needsPromotion ? 'needs promotion' : Status, tone: 'info' };
}

function DeploymentRow({
  of: deployment,
  problem,
}: {
  readonly of: Deployment;
  readonly problem: Problem | undefined;
}) {
  const { JobID, Namespace, JobVersion, Status, CreateTime, ModifyTime } = deployment;
  const { healthy, unhealthy, desired, text } = progressOf(deployment);
  const hasEnded = ENDED.includes(Status);
  const parts = [
    [hasEnded ? (Status === 'successful' ? 'success' : 'neutral') : 'info', healthy],
    ['danger', unhealthy],
    ['none', desired - healthy - unhealthy],
  ] as const;
  return (
    <li>
      <span class="subject">
        <Link href={jobLink({ ID: JobID, Namespace })} title={JobID}>
          {JobID}
        </Link>
        <span class="quiet">
          {Namespace === 'default' ? '' : `${Namespace} \u00b7 `}version {JobVersion}
        </span>
      </span>
      <Label {...labelOf(deployment, problem)} />
      <span class="deployment-progress">
        <span class="tally-bar" aria-hidden="true">
          {parts.map(([tone, count]) =>
            count > 0 ? <i key={tone} class={`tone-${tone}`} style={{ flexGrow: count }} /> : null,
          )}
        </span>
        {text}
      </span>
      <span class="when">
        {hasEnded ? 'ended' : 'started'} <Moment at={msOf(hasEnded ? ModifyTime : CreateTime)} />
      </span>
    </li>
  );
}

/** Running deployments with their progress, followed by those that were started last. */
export function Deployments({ problems }: { readonly problems: readonly Problem[] }) {
  const live = useWatch('deployments', readLatest);
  const more =
    live.value?.hasMoreActive === true ? <Link href="/jobs?health=deploying">More are running</Link> : undefined;
  return (
    <Card title="Deployments" actions={more}>
      <Shown live={live}>
        {({ rows }) =>
          rows.length === 0 ? (
            <Empty icon={Rocket} title="No deployments">
              <p>Each new version of a service job starts one.</p>
            </Empty>
          ) : (
            <ul class="rows deployment-rows">
              {rows.map((each) => (
                <DeploymentRow
                  key={each.ID}
                  of={each}
                  problem={problems.find(({ key }) => key === `${each.Namespace}/${each.JobID}`)}
                />
              ))}
            </ul>
          )
        }
      </Shown>
    </Card>
  );
}
