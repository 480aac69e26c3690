import { text, type Evaluation } from '@steppe/domain';
import {
  EVALUATION_WIRE,
  FAILED_METRIC_WIRE,
  PLACEMENT_CAUSE_WIRE,
  textList,
  wireSchema,
} from '@steppe/domain/internal';
import {
  accepted,
  called,
  INTEGER,
  listOf,
  mapOf,
  named,
  objectOf,
  oneOf,
  orNull,
  withFields,
  withoutFields,
  written,
  writtenSparsely,
} from '@steppe/http/schema';
import { READ_META } from '../shared/read-meta.js';

const STATUS = { Status: oneOf('pending', 'blocked', 'complete', 'failed', 'canceled') };

const STUB_FIELDS: ReadonlySet<string> = new Set([
  'ID',
  'Namespace',
  'Priority',
  'Type',
  'TriggeredBy',
  'JobID',
  'NodeID',
  'DeploymentID',
  'Status',
  'StatusDescription',
  'WaitUntil',
  'NextEval',
  'PreviousEval',
  'BlockedEval',
  'CreateIndex',
  'ModifyIndex',
  'CreateTime',
  'ModifyTime',
]);

/** An evaluation that is linked to another one. */
const EVALUATION_STUB = written(EVALUATION_WIRE, (schema) => {
  const omitted = schema.required.filter((name) => !STUB_FIELDS.has(name));
  return withFields('EvaluationStub', STATUS)(withoutFields('', ...omitted)(schema));
});
export const encodeEvaluationStub = (evaluation: Evaluation): object =>
  EVALUATION_WIRE.encodeFields(evaluation, STUB_FIELDS);

/** The placement failures by group. Nomad's have no causes. */
export const FAILED_PLACEMENTS = mapOf(
  written(
    FAILED_METRIC_WIRE,
    withFields('FailedPlacement', {}, { Causes: orNull(listOf(written(PLACEMENT_CAUSE_WIRE))) }),
  ),
);

export const EVALUATION = writtenSparsely(EVALUATION_WIRE, (schema) =>
  withFields('Evaluation', STATUS, { FailedTGAllocs: FAILED_PLACEMENTS, RelatedEvals: listOf(EVALUATION_STUB) })(
    called('', 'ID', 'JobID', 'Namespace', 'Priority', 'TriggeredBy', 'Type')(schema),
  ),
);

export const EVALUATIONS_DELETED = named('EvalDeleteResponse', objectOf({ Count: INTEGER, Index: INTEGER }));
export const EVALUATION_COUNT = named('EvalCountResponse', objectOf({ ...READ_META, Count: INTEGER }));

export const DELETE_WIRE = wireSchema({ ids: textList('EvalIDs'), filter: text('Filter') });
export const DELETE_REQUEST = accepted(DELETE_WIRE, called('EvalDeleteRequest'));
