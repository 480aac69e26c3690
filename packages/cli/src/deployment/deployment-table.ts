import type { Deployment } from '@steppe/api';
import { displayId } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatTime } from '../format/time.js';

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly withNamespace?: boolean;
}

/** A table of deployments, newest first. */
export function deploymentTable(
  deployments: readonly Deployment[],
  { isVerbose, withNamespace = false }: DisplayOptions,
): string {
  if (deployments.length === 0) return 'No deployments found';
  const newestFirst = deployments.toSorted((a, b) => b.CreateIndex - a.CreateIndex);
  return formatColumns([
    ['ID', ...(withNamespace ? ['Namespace'] : []), 'Job ID', 'Job Version', 'Status', 'Description'],
    ...newestFirst.map((each) => [
      displayId(each.ID, isVerbose),
      ...(withNamespace ? [each.Namespace] : []),
      each.JobID,
      `${each.JobVersion}`,
      each.Status,
      each.StatusDescription,
    ]),
  ]);
}

/** The state of a deployment and of each of its groups. @param options - `isOfJob` omits the fields that the job's status already shows */
export function deploymentDetails(
  deployment: Deployment,
  { isVerbose, isOfJob = false }: { readonly isVerbose: boolean; readonly isOfJob?: boolean },
): string {
  const basics = formatKeyValues([
    ['ID', displayId(deployment.ID, isVerbose)],
    ...(isOfJob
      ? []
      : ([
          ['Job ID', deployment.JobID],
          ['Job Version', `${deployment.JobVersion}`],
        ] as const)),
    ['Status', deployment.Status],
    ['Description', deployment.StatusDescription],
  ]);
  const groups = groupTable(deployment);
  return groups === '' ? basics : `${basics}\n\n${section('Deployed', groups)}`;
}

/** One row per group. Columns that apply to no group are omitted. */
function groupTable({ TaskGroups }: Deployment): string {
  const groups = Object.entries(TaskGroups ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
  if (groups.length === 0) return '';
  const hasRevert = groups.some(([, { AutoRevert }]) => AutoRevert);
  const hasCanaries = groups.some(([, { DesiredCanaries }]) => DesiredCanaries > 0);
  const hasDeadline = groups.some(([, { ProgressDeadline }]) => ProgressDeadline > 0);
  return formatColumns([
    [
      'Task Group',
      ...(hasRevert ? ['Auto Revert'] : []),
      ...(hasCanaries ? ['Promoted'] : []),
      'Desired',
      ...(hasCanaries ? ['Canaries'] : []),
      'Placed',
      'Healthy',
      'Unhealthy',
      ...(hasDeadline ? ['Progress Deadline'] : []),
    ],
    ...groups.map(([name, group]) => [
      name,
      ...(hasRevert ? [`${group.AutoRevert}`] : []),
      ...(hasCanaries ? [group.DesiredCanaries > 0 ? `${group.Promoted}` : 'N/A'] : []),
      `${group.DesiredTotal}`,
      ...(hasCanaries ? [`${group.DesiredCanaries}`] : []),
      `${group.PlacedAllocs}`,
      `${group.HealthyAllocs}`,
      `${group.UnhealthyAllocs}`,
      ...(hasDeadline ? [formatTime(group.RequireProgressBy)] : []),
    ]),
  ]);
}
