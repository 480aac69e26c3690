import type { Evaluation, EvaluationStub } from '@steppe/api';
import { orNone, displayId } from '../format/cells.js';
import { formatColumns } from '../format/columns.js';

type DisplayOptions = Readonly<Record<'isVerbose', boolean>>;

/** Whether placements failed, as far as is known yet. */
export const placementFailed = ({ Status, FailedTGAllocs }: Evaluation): string =>
  Status === 'blocked' ? 'N/A - In Progress' : `${Object.keys(FailedTGAllocs ?? {}).length > 0}`;

/** A table of evaluations of one job. */
export const jobEvalTable = (evals: readonly Evaluation[], { isVerbose }: DisplayOptions): string =>
  formatColumns([
    ['ID', 'Priority', 'Triggered By', 'Status', 'Placement Failures'],
    ...evals.map((each) => [
      displayId(each.ID, isVerbose),
      `${each.Priority}`,
      each.TriggeredBy,
      each.Status,
      placementFailed(each),
    ]),
  ]);

/** A table of evaluations of several jobs. */
export const evalTable = (evals: readonly Evaluation[], { isVerbose }: DisplayOptions): string =>
  formatColumns([
    ['ID', 'Priority', 'Triggered By', 'Job ID', 'Namespace', 'Node ID', 'Status', 'Placement Failures'],
    ...evals.map((each) => [
      displayId(each.ID, isVerbose),
      `${each.Priority}`,
      each.TriggeredBy,
      each.JobID ?? '',
      each.Namespace ?? '',
      displayId(each.NodeID ?? '', isVerbose),
      each.Status,
      placementFailed(each),
    ]),
  ]);

/** A table of the evaluations that caused or followed another one. */
export const relatedTable = (evals: readonly EvaluationStub[], { isVerbose }: DisplayOptions): string =>
  formatColumns([
    ['ID', 'Priority', 'Triggered By', 'Node ID', 'Status', 'Description'],
    ...evals.map((each) => [
      displayId(each.ID, isVerbose),
      `${each.Priority}`,
      each.TriggeredBy,
      orNone(displayId(each.NodeID ?? '', isVerbose)),
      each.Status,
      orNone(each.StatusDescription ?? ''),
    ]),
  ]);
