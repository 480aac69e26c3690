import type { AllocationListStub, DesiredUpdates, Evaluation as EvaluationObject, EvaluationStub } from '@steppe/api';
import { Link, useParams } from 'wouter-preact';
import { useLive } from '../data/use-live.js';
import { ALLOCATION_COLUMNS } from '../parts/allocation-columns.js';
import { DataTable } from '../parts/data-table.js';
import { DueTime, EVALUATION_COLUMNS, reasonOf } from '../parts/evaluation-columns.js';
import { Label } from '../parts/label.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { PlacementProblems } from '../parts/placement-problem.js';
import { jobLink } from '../data/job-link.js';
import { Shown } from '../parts/shown.js';

/** Labels for the fields of `DesiredUpdates`. */
const DECISIONS: Readonly<Partial<Record<keyof DesiredUpdates, string>>> = {
  Place: 'place',
  Canary: 'place canaries',
  Migrate: 'migrate',
  DestructiveUpdate: 'replace',
  InPlaceUpdate: 'update in place',
  RescheduleNow: 'reschedule',
  RescheduleLater: 'reschedule later',
  Stop: 'stop',
  Preemptions: 'preempt',
  Disconnect: 'disconnect',
  Reconnect: 'reconnect',
  Ignore: 'ignore',
};

const decisionsOf = (updates: DesiredUpdates): string =>
  Object.entries(DECISIONS)
    .map(([name, words]) => [updates[name as keyof DesiredUpdates], words] as const)
    .filter(([count]) => count > 0)
    .map(([count, words]) => `${words} ${count}`)
    .join(', ');

/** The scheduler's decisions, and the allocations that are still queued. */
function Decisions({ of: evaluation }: { readonly of: EvaluationObject }) {
  const decisions = Object.entries(evaluation.PlanAnnotations?.DesiredTGUpdates ?? {});
  const waiting = Object.entries(evaluation.QueuedAllocations ?? {}).filter(([, count]) => count > 0);
  if (decisions.length === 0 && waiting.length === 0) return null;
  return (
    <section aria-labelledby="decisions">
      <h2 id="decisions">Decisions</h2>
      <ul class="plain">
        {decisions.map(([group, updates]) => (
          <li key={group}>
            {group}: {decisionsOf(updates) || 'nothing to do'}
          </li>
        ))}
        {waiting.map(([group, count]) => (
          <li key={`waiting ${group}`}>
            {group}: {count} queued for placement
          </li>
        ))}
      </ul>
    </section>
  );
}

/** An evaluation with its trigger, decisions and related evaluations. */
export function Evaluation() {
  const { id } = useParams<{ id: string }>();
  const live = useLive('/v1/evaluation/{id}', { id, related: true });
  const allocations = useLive('/v1/evaluation/{id}/allocations', { id });
  return (
    <Page title={`Evaluation ${id.slice(0, 8)}`}>
      <Shown live={live}>
        {(evaluation) => {
          const { JobID, Namespace, NodeID = '', DeploymentID = '', Status, StatusDescription = '' } = evaluation;
          return (
            <>
              <p>
                <Label status={Status} /> {reasonOf(evaluation)}
                <DueTime of={evaluation} />, created <Moment at={msOf(evaluation.CreateTime ?? 0)} />.{' '}
                {StatusDescription}
              </p>
              <p>
                {evaluation.Type === '_core' ? (
                  'For the whole region'
                ) : (
                  <>
                    For the job <Link href={jobLink({ ID: JobID, Namespace })}>{JobID}</Link>
                  </>
                )}
                , priority {evaluation.Priority}
                {NodeID === '' ? null : (
                  <>
                    , triggered by node <Link href={`/clients/${NodeID}`}>{NodeID.slice(0, 8)}</Link>
                  </>
                )}
                {DeploymentID === '' ? '' : `, deployment ${DeploymentID.slice(0, 8)}`}
              </p>
              <PlacementProblems failed={evaluation.FailedTGAllocs} />
              <div class="cards">
                <Decisions of={evaluation} />
                <section class="wide" aria-labelledby="allocations">
                  <h2 id="allocations">Allocations</h2>
                  <Shown live={allocations}>
                    {(rows) => (
                      <DataTable<AllocationListStub>
                        caption="Allocations"
                        nothing="This evaluation did not create or change any allocations."
                        rows={rows}
                        keyOf={({ ID }) => ID}
                        columns={[
                          ...ALLOCATION_COLUMNS,
                          {
                            name: 'Node',
                            by: ({ NodeName }) => NodeName,
                            show: ({ NodeID: node, NodeName }) => <Link href={`/clients/${node}`}>{NodeName}</Link>,
                          },
                        ]}
                      />
                    )}
                  </Shown>
                </section>
                <section class="wide" aria-labelledby="related">
                  <h2 id="related">Related evaluations</h2>
                  <DataTable<EvaluationStub>
                    caption="Related evaluations"
                    nothing="There are no related evaluations."
                    rows={(evaluation.RelatedEvals ?? []).toSorted((a, b) => a.CreateIndex - b.CreateIndex)}
                    keyOf={({ ID }) => ID}
                    columns={EVALUATION_COLUMNS}
                  />
                </section>
              </div>
            </>
          );
        }}
      </Shown>
    </Page>
  );
}
