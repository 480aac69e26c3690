import { bytes, flag, integer, list, object, optional, text } from '@steppe/domain';
import { anyMap, textMap, wireSchema } from '@steppe/domain/internal';
import { accepted, called } from '@steppe/http/schema';

export const EVALUATE_WIRE = wireSchema({
  jobId: text('JobID'),
  options: object('EvalOptions', wireSchema({ forceReschedule: flag('ForceReschedule') })),
});
export const EVALUATE_REQUEST = accepted(EVALUATE_WIRE, called('JobEvaluateRequest'));

export const SCALE_WIRE = wireSchema({
  count: optional(integer('Count')),
  target: textMap('Target'),
  message: text('Message'),
  error: flag('Error'),
  meta: anyMap('Meta'),
  jobModifyIndex: integer('JobModifyIndex'),
});
export const SCALE_REQUEST = accepted(SCALE_WIRE, called('ScalingRequest', 'Target'));

export const REVERT_WIRE = wireSchema({
  jobId: text('JobID'),
  version: integer('JobVersion'),
  enforcePriorVersion: optional(integer('EnforcePriorVersion')),
  revertsValues: flag('RevertValues'),
});
export const REVERT_REQUEST = accepted(REVERT_WIRE, called('JobRevertRequest'));

export const STABLE_WIRE = wireSchema({
  jobId: text('JobID'),
  version: integer('JobVersion'),
  isStable: flag('Stable'),
});
export const STABLE_REQUEST = accepted(STABLE_WIRE, called('JobStabilityRequest', 'JobID'));

export const TAG_WIRE = wireSchema({
  version: integer('Version'),
  isLatest: flag('Latest'),
  description: text('Description'),
});
export const TAG_REQUEST = accepted(TAG_WIRE, called('TagVersionRequest'));

export const PARSE_WIRE = wireSchema({
  source: text('JobHCL'),
  variables: text('Variables'),
  isFilled: flag('Canonicalize'),
});
export const PARSE_REQUEST = accepted(PARSE_WIRE, called('JobsParseRequest', 'JobHCL'));

export const DISPATCH_WIRE = wireSchema({
  jobId: text('JobID'),
  payload: bytes('Payload'),
  meta: textMap('Meta'),
  idPrefix: text('IdPrefixTemplate'),
  priority: integer('Priority'),
});
export const DISPATCH_REQUEST = accepted(DISPATCH_WIRE, called('JobDispatchRequest'));

export const SELECTION_WIRE = wireSchema({
  jobs: list('Jobs', wireSchema({ id: text('ID'), namespace: text('Namespace') })),
});
export const SELECTION_REQUEST = accepted(SELECTION_WIRE, called('JobStatusesRequest', 'Jobs'));
