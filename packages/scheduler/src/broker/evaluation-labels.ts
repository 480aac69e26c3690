import type { Evaluation } from '@steppe/domain';
import type { MetricLabels } from '@steppe/runtime';

/** Follows the ID of the parent in the ID of a launched job. */
const LAUNCH = /\/(?:dispatch|periodic)-/;

/** Labels for the metrics of an evaluation. A launched job counts as its parent, so that launches add no series. */
export function evaluationLabels({ type, jobId, namespace, triggeredBy }: Evaluation): MetricLabels {
  const end = jobId.search(LAUNCH);
  return { eval_type: type, job: end < 0 ? jobId : jobId.slice(0, end), namespace, triggered_by: triggeredBy };
}
