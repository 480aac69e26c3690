import type { AllocationListStub, Deployment, Evaluation, Job, JobSummary } from '@steppe/api';
import { placementFailures, type PlacementFailures } from '#workstation';
import { allocTable } from '../alloc/alloc-table.js';
import { deploymentDetails } from '../deployment/deployment-table.js';
import { systemFailures } from '../eval/current-failures.js';
import { jobEvalTable } from '../eval/eval-table.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatTime } from '../format/time.js';
import { isParameterized } from './child-jobs.js';
import { jobStatusText } from './job-table.js';

/** The state of a job that is neither periodic nor parameterized. */
interface JobParts {
  readonly job: Job;
  readonly summary: JobSummary;
  readonly allocs: readonly AllocationListStub[];
  readonly evals: readonly Evaluation[];
  /** The latest one. */
  readonly deployment: Deployment | null;
  /** Sections about the causes of failures. */
  readonly failures: readonly string[];
}

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly withEvals: boolean;
  readonly nowMs: number;
}

/** The fields of a job. */
export function jobBasics(job: Job, launch: string | undefined, health?: string): string {
  const token = job.DispatchIdempotencyToken ?? '';
  return formatKeyValues([
    ['ID', job.ID],
    ['Name', job.Name],
    ['Submit Date', formatTime(job.SubmitTime)],
    ['Type', job.Type],
    ['Priority', `${job.Priority}`],
    ['Datacenters', (job.Datacenters ?? []).join(',')],
    ['Namespace', job.Namespace],
    ['Node Pool', job.NodePool],
    ['Status', jobStatusText(job)],
    ['Periodic', `${(job.Periodic ?? null) !== null}`],
    ['Parameterized', `${isParameterized(job)}`],
    ...(launch === undefined ? [] : ([['Next Periodic Launch', launch]] as const)),
    ...(token === '' ? [] : ([['Idempotency Token', token]] as const)),
    ...(health === undefined ? [] : ([['Health', health]] as const)),
  ]);
}

/** Sections about the state of a job. */
export function jobDetails(
  { job, summary, allocs, evals, deployment, failures }: JobParts,
  { isVerbose, withEvals, nowMs }: DisplayOptions,
): string {
  const newestFirst = evals.toSorted((a, b) => (b.CreateIndex ?? 0) - (a.CreateIndex ?? 0));
  const failed = systemFailures(job, evals) ?? stillFailing(newestFirst);
  return [
    section('Summary', summaryTable(summary)),
    ...(withEvals || isVerbose ? [section('Evaluations', jobEvalTable(newestFirst, { isVerbose }))] : []),
    ...(failed === undefined ? [] : [section('Placement Failure', placementFailures(failed, { withCounts: false }))]),
    ...(deployment === null
      ? []
      : [section('Latest Deployment', deploymentDetails(deployment, { isVerbose, isOfJob: true }))]),
    ...failures,
    ...actionsOf(job),
    section('Allocations', allocTable(allocs, { isVerbose, nowMs })),
  ].join('\n\n');
}

/** The section that lists the actions of a job, if it has any. */
function actionsOf({ TaskGroups }: Job): readonly string[] {
  const rows = (TaskGroups ?? []).flatMap((group) =>
    (group.Tasks ?? []).flatMap((task) => (task.Actions ?? []).map(({ Name }) => [Name, group.Name, task.Name])),
  );
  return rows.length === 0 ? [] : [section('Actions', formatColumns([['Action Name', 'Task Group', 'Task'], ...rows]))];
}

/** Placement failures that are still waiting for capacity. */
function stillFailing(newestFirst: readonly Evaluation[]): PlacementFailures | undefined {
  const isWaiting = newestFirst.some(({ Status }) => Status === 'blocked');
  if (!isWaiting) return undefined;
  return (
    newestFirst.find(({ FailedTGAllocs }) => Object.keys(FailedTGAllocs ?? {}).length > 0)?.FailedTGAllocs ?? undefined
  );
}

const summaryTable = ({ Summary }: JobSummary): string =>
  formatColumns([
    ['Task Group', 'Queued', 'Starting', 'Running', 'Failed', 'Complete', 'Lost', 'Unknown'],
    ...Object.entries(Summary ?? {})
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, { Queued, Starting, Running, Failed, Complete, Lost, Unknown }]) => [
        name,
        ...[Queued, Starting, Running, Failed, Complete, Lost, Unknown].map(String),
      ]),
  ]);
