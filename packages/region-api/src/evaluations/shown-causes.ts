import type { Acl } from '@steppe/acl';
import type { Evaluation } from '@steppe/domain';
import { causeMessage, EVALUATION_WIRE, redactEvaluation, type CauseReader } from '@steppe/domain/internal';
import type { ApiRequest } from '@steppe/http';
import { withCurrentCauses } from '@steppe/region/internal';
import type { StateReader } from '@steppe/state';
import { READ_JOBS, READ_NODES } from '../shared/permissions.js';

/** What the caller may learn from the causes of placement failures. */
export const causeReader = (request: ApiRequest, acl: Acl): CauseReader => ({
  mayReadNodes: READ_NODES.predicate(request, acl)(),
  mayReadJobs: READ_JOBS.predicate(request, acl),
});

/** Gives the causes of an evaluation's placement failures the fullest messages that a caller may see. */
export function withCausesFor(reader: CauseReader, evaluation: Evaluation): Evaluation {
  const failed = Object.entries(evaluation.failedTgAllocs);
  if (failed.length === 0) return evaluation;
  const shown = failed.map(([group, metric]) => {
    const causes = metric.causes?.map((cause) => ({ ...cause, message: causeMessage(cause, reader) }));
    return [group, { ...metric, causes }] as const;
  });
  return { ...evaluation, failedTgAllocs: Object.fromEntries(shown) };
}

/** An evaluation as a caller may see it. */
export const encodeEvaluationFor = (
  reader: CauseReader,
  evaluation: Evaluation,
  state: StateReader,
): Record<string, unknown> =>
  EVALUATION_WIRE.encodeSparse(
    withCausesFor(
      reader,
      redactEvaluation(withCurrentCauses(state, evaluation), (namespace) => reader.mayReadJobs(namespace)),
    ),
  );
