import type { AllocationListStub, Evaluation } from '@steppe/api';
import { Link } from 'wouter-preact';
import { usePathname } from 'wouter-preact/use-browser-location';
import { useAllowed } from '../data/use-allowed.js';
import { useLive } from '../data/use-live.js';
import { ALLOCATION_COLUMNS } from '../parts/allocation-columns.js';
import { DataTable } from '../parts/data-table.js';
import { EVALUATION_COLUMNS } from '../parts/evaluation-columns.js';
import { Label } from '../parts/label.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { PlacementProblems } from '../parts/placement-problem.js';
import { jobLink } from '../data/job-link.js';
import { Shown } from '../parts/shown.js';
import { currentFailures } from './job/current-failures.js';
import { DeploymentPart } from './job/deployment-part.js';
import { Description } from './job/description.js';
import { GroupRow } from './job/group-row.js';
import { keyOf } from './job/job-key.js';
import { Launches } from './job/launches.js';
import { Services } from './job/services.js';
import { isLauncher, StopOrStart } from './job/stop-or-start.js';
import { Versions } from './job/versions.js';

const newestFirst = <T extends { readonly CreateIndex?: number }>(rows: readonly T[]): readonly T[] =>
  rows.toSorted((a, b) => (b.CreateIndex ?? 0) - (a.CreateIndex ?? 0));

/** A job with everything that belongs to it. The router would decode only a part of its id. */
export function Job() {
  const key = keyOf(usePathname());
  const live = useLive('/v1/job/{id}', key);
  const allocations = useLive('/v1/job/{id}/allocations', key);
  const evaluations = useLive('/v1/job/{id}/evaluations', key);
  const deployments = useLive('/v1/job/{id}/deployments', key);
  const services = useLive('/v1/job/{id}/services', key);
  const mayEdit = useAllowed(`NsOpAnyOf ${key.namespace} submit-job register-job`);
  const { value: job } = live;
  const recent = newestFirst(evaluations.value ?? []);
  const [latest, ...earlier] = newestFirst(deployments.value ?? []);
  const actions =
    job === undefined ? undefined : (
      <>
        {job.ParentID === '' ? (
          <Link
            class="button"
            href={`/jobs/run?${new URLSearchParams({ job: key.id, namespace: key.namespace }).toString()}`}
          >
            {mayEdit ? 'Edit' : 'Job file'}
          </Link>
        ) : null}
        <StopOrStart job={job} of={key} />
      </>
    );
  return (
    <Page title={job?.Name ?? key.id} actions={actions}>
      <Shown live={live}>
        {({ Status, StatusDescription, Type, Namespace, Version, Priority, TaskGroups, ParentID, UI }) => (
          <>
            <p>
              <Label status={Status} /> {Type} job in the namespace {Namespace}, version {Version}, priority {Priority}.{' '}
              {StatusDescription}
              {ParentID === '' ? null : (
                <>
                  {' '}
                  Launched by <Link href={jobLink({ ID: ParentID, Namespace })}>{ParentID}</Link>.
                </>
              )}
            </p>
            {UI === null ? null : <Description of={UI} />}
            <PlacementProblems failed={currentFailures(recent)} />
            <div class="cards">
              {job !== undefined && isLauncher(job) ? (
                <Launches job={job} of={key} />
              ) : (
                <section aria-labelledby="groups">
                  <h2 id="groups">Groups</h2>
                  <ul class="plain">
                    {(TaskGroups ?? []).map((group) => (
                      <GroupRow
                        key={group.Name}
                        group={group}
                        of={key}
                        allocations={(allocations.value ?? []).filter(({ TaskGroup: name }) => name === group.Name)}
                      />
                    ))}
                  </ul>
                </section>
              )}
              {latest === undefined ? null : <DeploymentPart of={latest} earlier={earlier} />}
              <Services instances={services.value ?? []} />
              <section class="wide" aria-labelledby="allocations">
                <h2 id="allocations">Allocations</h2>
                <Shown live={allocations}>
                  {(rows) => (
                    <DataTable<AllocationListStub>
                      caption="Allocations"
                      nothing="There are no allocations."
                      rows={rows.toReversed()}
                      keyOf={({ ID }) => ID}
                      columns={[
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
                          isNumber: true,
                        },
                        {
                          name: 'Created',
                          by: ({ CreateTime }) => -CreateTime,
                          show: ({ CreateTime }) => <Moment at={msOf(CreateTime)} />,
                        },
                      ]}
                    />
                  )}
                </Shown>
              </section>
              <section class="wide" aria-labelledby="evaluations">
                <h2 id="evaluations">Evaluations</h2>
                <DataTable<Evaluation>
                  caption="Evaluations"
                  nothing="There are no evaluations."
                  rows={recent}
                  keyOf={({ ID }) => ID}
                  columns={EVALUATION_COLUMNS}
                />
              </section>
              <section class="wide" aria-labelledby="versions">
                <h2 id="versions">Versions</h2>
                <Versions of={key} current={Version} />
              </section>
            </div>
          </>
        )}
      </Shown>
    </Page>
  );
}
