import type { Allocation, AllocationMetric, AllocResourceUsage } from '@steppe/api';
import { formatSpan } from '@steppe/command-line/internal';
import { formatGoDuration } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { orNone, displayId } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatAge, formatTime, timeMs } from '../format/time.js';
import { taskSections, taskTable } from './alloc-task-details.js';
import type { CsiVolumes } from './alloc-volumes.js';

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly isShort: boolean;
  /** Whether to show all measured values. */
  readonly withStats: boolean;
  readonly nowMs: number;
  readonly usage: AllocResourceUsage | undefined;
  readonly volumes: CsiVolumes | undefined;
  /** The section about health checks; empty if there are none. */
  readonly checks: string;
  /** The section about the cause of its failure; empty if there is none. */
  readonly failure: string;
  /** When the scheduler will replace the failed allocation, if that is planned. */
  readonly rescheduleAt: string | undefined;
}

/** Sections of an allocation, as Nomad's command line prints them: summary, ports, and each task. */
export function allocDetails(alloc: Allocation, shown: DisplayOptions): string {
  const { isVerbose, isShort, nowMs } = shown;
  const time = (moment: number | undefined): string => (isVerbose ? formatTime(moment) : formatAge(moment, nowMs));
  const times = [
    ['Created', time(alloc.CreateTime)],
    ['Modified', time(alloc.ModifyTime)],
  ] as const;
  if (isShort) {
    const summary = formatKeyValues([['ID', alloc.ID], ['Name', alloc.Name], ...times]);
    return [summary, section('Tasks', taskTable(alloc))].join('\n\n');
  }
  const id = (text: string | undefined): string => displayId(text ?? '', isVerbose);
  const summary = formatKeyValues([
    ['ID', alloc.ID],
    ['Eval ID', id(alloc.EvalID)],
    ['Name', alloc.Name],
    ['Node ID', id(alloc.NodeID)],
    ['Node Name', alloc.NodeName ?? ''],
    ['Job ID', alloc.JobID],
    ['Job Version', `${alloc.JobVersion ?? 0}`],
    ['Client Status', alloc.ClientStatus],
    ['Client Description', orNone(alloc.ClientDescription ?? '')],
    ['Desired Status', alloc.DesiredStatus],
    ['Desired Description', orNone(alloc.DesiredDescription ?? '')],
    ...times,
    ...optional([
      ['Deployment ID', id(alloc.DeploymentID)],
      ['Deployment Health', deploymentHealth(alloc)],
      ['Replacement Alloc ID', id(alloc.NextAllocation)],
      ['Preempted Allocs', (alloc.PreemptedAllocations ?? []).map(id).join(', ')],
      ['Reschedule Eligibility', fromNow(shown.rescheduleAt, nowMs)],
    ]),
    ...(isVerbose && alloc.Metrics ? placementCounts(alloc.Metrics) : []),
  ]);
  const scores = isVerbose ? scoreTable(alloc.Metrics) : '';
  return [
    summary,
    ...(shown.failure === '' ? [] : [shown.failure]),
    ...addresses(alloc),
    ...(shown.checks === '' ? [] : [shown.checks]),
    ...taskSections(alloc, shown),
    ...(scores === '' ? [] : [section('Placement Metrics', scores)]),
  ].join('\n\n');
}

type Pairs = readonly (readonly [key: string, value: string])[];

const optional = (pairs: Pairs): Pairs => pairs.filter(([, value]) => value !== '');

function deploymentHealth({ DeploymentID = '', DeploymentStatus }: Allocation): string {
  if (DeploymentID === '') return '';
  const isHealthy = DeploymentStatus?.Healthy ?? undefined;
  if (isHealthy === undefined) return 'unset';
  return isHealthy ? 'healthy' : 'unhealthy';
}

function fromNow(moment: string | undefined, nowMs: number): string {
  const ms = timeMs(moment);
  return ms === undefined ? '' : `${formatSpan(ms - nowMs)} from now`;
}

const placementCounts = (metric: AllocationMetric): Pairs => [
  ['Evaluated Nodes', `${metric.NodesEvaluated ?? 0}`],
  ['Filtered Nodes', `${metric.NodesFiltered ?? 0}`],
  ['Exhausted Nodes', `${metric.NodesExhausted ?? 0}`],
  ['Allocation Time', formatGoDuration(BigInt(metric.AllocationTime ?? 0))],
  ['Failures', `${metric.CoalescedFailures ?? 0}`],
];

/** The ports of the group. */
function addresses({ AllocatedResources }: Allocation): readonly string[] {
  const { Ports, Networks } = AllocatedResources?.Shared ?? {};
  if (!Ports || Ports.length === 0) return [];
  const rows = Ports.map(({ Label, Value, To = 0, HostIP = '' }) => {
    const address = joinHostPort(HostIP, Value ?? 0);
    // Nomad marks all ports as dynamic.
    return [`*${Label}`, 'yes', To > 0 ? `${address} -> ${To}` : address];
  });
  const mode = Networks?.[0]?.Mode ?? '';
  const title = `Allocation Addresses${mode === '' ? '' : ` (mode = "${mode}")`}:`;
  return [section(title, formatColumns([['Label', 'Dynamic', 'Address'], ...rows]))];
}

/** The scores of the best nodes, with a column for each kind of score. */
function scoreTable(metric: AllocationMetric | null | undefined): string {
  const nodes = metric?.ScoreMetaData ?? [];
  if (nodes.length === 0) return '';
  const names = [...new Set(nodes.flatMap(({ Scores }) => Object.keys(Scores ?? {})))].toSorted();
  const score = (value = 0): string => `${Number(value.toPrecision(3))}`;
  return formatColumns([
    ['Node', ...names, 'final score'],
    ...nodes.map(({ NodeID, Scores, NormScore }) => [
      NodeID,
      ...names.map((name) => score(Scores?.[name])),
      score(NormScore),
    ]),
  ]);
}
