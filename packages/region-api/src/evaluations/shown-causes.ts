import type { Acl } from '@steppe/acl';
import type { Evaluation } from '@steppe/domain';
import { EVALUATION_WIRE } from '@steppe/domain';
import type { CauseReader } from '@steppe/domain/internal';
import { causeMessage } from '@steppe/domain/internal';

/** Gives the causes of an evaluation's placement failures the fullest messages that a caller may see. */
export function withCausesFor(acl: Acl, evaluation: Evaluation): Evaluation {
  const failed = Object.entries(evaluation.failedTgAllocs);
  if (failed.length === 0) return evaluation;
  const reader: CauseReader = {
    mayReadNodes: acl.allowNodeRead(),
    mayReadJobs: (namespace) => acl.allowNamespaceOperation(namespace, 'read-job'),
  };
  const shown = failed.map(([group, metric]) => {
    const causes = metric.causes?.map((cause) => ({ ...cause, message: causeMessage(cause, reader) }));
    return [group, { ...metric, causes }] as const;
  });
  return { ...evaluation, failedTgAllocs: Object.fromEntries(shown) };
}

/** An evaluation as a caller may see it. */
export const encodeEvaluationFor = (acl: Acl, evaluation: Evaluation): Record<string, unknown> =>
  EVALUATION_WIRE.encodeSparse(withCausesFor(acl, evaluation));
