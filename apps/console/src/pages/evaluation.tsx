import type { AllocationListStub, Evaluation as EvaluationObject, EvaluationStub } from '@steppe/api';
import { Link, useParams } from 'wouter-preact';
import { jobLink } from '../data/job-link.js';
import { capitalized, shortened } from '../data/message-text.js';
import { useLive } from '../data/use-live.js';
import { useNodeNames } from '../data/use-nodes-once.js';
import { ALLOCATION_COLUMNS } from '../parts/allocation-columns.js';
import { Callout } from '../parts/callout.js';
import { Card } from '../parts/card.js';
import { DataTable } from '../parts/data-table.js';
import { dueTimeOf, EVALUATION_COLUMNS, TRIGGERS } from '../parts/evaluation-columns.js';
import type { Fact } from '../parts/facts.js';
import { Label, toneOf } from '../parts/label.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { PlacementProblems } from '../parts/placement-problem.js';
import { Shown } from '../parts/shown.js';
import { decisionsOf } from './evaluations/decisions.js';

const MEANINGS: Readonly<Record<EvaluationObject['Status'], string>> = {
  pending: 'Waiting for a scheduler',
  blocked: 'Blocked until a node can take the allocations',
  complete: 'The scheduler has processed this evaluation',
  failed: 'The scheduler failed to process this evaluation',
  canceled: 'Canceled, because another evaluation has taken its place',
};

/** The state of an evaluation, with its cause. */
function Outcome({ of: evaluation }: { readonly of: EvaluationObject }) {
  const { Status, StatusDescription = '', TriggeredBy, FailedTGAllocs = {}, BlockedEval = '' } = evaluation;
  const hasFailures = Object.keys(FailedTGAllocs).length > 0;
  const isPartial = hasFailures && Status === 'complete';
  const due = dueTimeOf(evaluation);
  const title =
    due === undefined ? (
      MEANINGS[Status]
    ) : (
      <>
        Delayed: due <Moment at={due} />
      </>
    );
  const history = [TRIGGERS[TriggeredBy] ?? '', shortened(capitalized(StatusDescription), 500)].filter(Boolean);
  return (
    <Callout tone={isPartial ? 'warning' : toneOf(Status)} title={isPartial ? 'Placement failures' : title}>
      <PlacementProblems failed={FailedTGAllocs} />
      {(hasFailures && Status !== 'failed') || history.length === 0 ? null : <p>{history.join('. ')}.</p>}
      {BlockedEval === '' ? null : (
        <p>
          The evaluation <Link href={`/evaluations/${BlockedEval}`}>{BlockedEval.slice(0, 8)}</Link> was created to
          place the remaining allocations.
        </p>
      )}
    </Callout>
  );
}

/** The scheduler's decisions, and the allocations that it could not place. */
function TaskGroups({ of: { PlanAnnotations, QueuedAllocations = {} } }: { readonly of: EvaluationObject }) {
  const updates = new Map(Object.entries(PlanAnnotations?.DesiredTGUpdates ?? {}));
  const queued = new Map(Object.entries(QueuedAllocations));
  const groups = [...new Set([...updates.keys(), ...queued.keys()])];
  if (groups.length === 0) return null;
  return (
    <Card title="Plan">
      <DataTable<string>
        caption="Task groups"
        nothing=""
        rows={groups}
        keyOf={(name) => name}
        columns={[
          { name: 'Task group', by: (name) => name, show: (name) => <span class="clipped-name">{name}</span> },
          {
            name: 'Allocations',
            isProse: true,
            show: (name) => decisionsOf(updates.get(name) ?? {}) || <span class="quiet">no changes</span>,
          },
          { name: 'Queued', isNumber: true, show: (name) => queued.get(name) ?? 0 },
        ]}
      />
    </Card>
  );
}

function Allocations({ rows }: { readonly rows: readonly AllocationListStub[] }) {
  if (rows.length === 0) return null;
  return (
    <Card title="Allocations">
      <DataTable<AllocationListStub>
        caption="Allocations"
        nothing=""
        rows={rows}
        keyOf={({ ID }) => ID}
        columns={[
          ...ALLOCATION_COLUMNS,
          {
            name: 'Node',
            by: ({ NodeName }) => NodeName,
            show: ({ NodeID, NodeName }) => <Link href={`/clients/${NodeID}`}>{NodeName}</Link>,
          },
        ]}
      />
    </Card>
  );
}

function factsOf(evaluation: EvaluationObject, nodes: ReadonlyMap<string, string>): readonly Fact[] {
  const { JobID, Namespace, Type, TriggeredBy, Priority, NodeID = '', DeploymentID = '', CreateTime = 0 } = evaluation;
  const isCore = Type === '_core';
  return [
    isCore ? ['Task', JobID] : ['Job', <Link href={jobLink({ ID: JobID, Namespace })}>{JobID}</Link>],
    ['Namespace', isCore ? undefined : Namespace],
    ['Triggered by', TriggeredBy],
    ['Node', NodeID ? <Link href={`/clients/${NodeID}`}>{nodes.get(NodeID) ?? NodeID.slice(0, 8)}</Link> : undefined],
    ['Deployment', DeploymentID ? <code>{DeploymentID.slice(0, 8)}</code> : undefined],
    ['Priority', Priority],
    ['Created', <Moment at={msOf(CreateTime)} />],
  ];
}

/** An evaluation with its trigger, decisions and related evaluations. */
export function Evaluation() {
  const { id } = useParams<{ id: string }>();
  const live = useLive('/v1/evaluation/{id}', { id, related: true });
  const allocations = useLive(live.value === undefined ? undefined : '/v1/evaluation/{id}/allocations', { id });
  const nodes = useNodeNames(live.value?.NodeID ? [live.value.NodeID] : []);
  return (
    <Page
      title={`Evaluation ${id.slice(0, 8)}`}
      parents={[['Evaluations', '/evaluations']]}
      status={live.value && <Label status={live.value.Status} />}
      facts={live.value && factsOf(live.value, nodes)}
    >
      <Shown live={live}>
        {(evaluation) => (
          <div class="stack">
            <Outcome of={evaluation} />
            <TaskGroups of={evaluation} />
            <Shown live={allocations}>{(rows) => <Allocations rows={rows} />}</Shown>
            {(evaluation.RelatedEvals ?? []).length === 0 ? null : (
              <Card title="Related evaluations">
                <DataTable<EvaluationStub>
                  caption="Related evaluations"
                  nothing=""
                  rows={(evaluation.RelatedEvals ?? []).toSorted((a, b) => a.CreateIndex - b.CreateIndex)}
                  keyOf={({ ID }) => ID}
                  columns={EVALUATION_COLUMNS}
                />
              </Card>
            )}
          </div>
        )}
      </Shown>
    </Page>
  );
}
