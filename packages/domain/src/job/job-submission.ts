import { text, textMap, wireSchema, type WireOf } from '../wire/wire-schema.js';

/** Original source of a job. Servers store it unchanged and do not read it. */
export const JOB_SUBMISSION_WIRE = wireSchema('JobSubmission', {
  source: text('Source'),
  /** `hcl2`, `hcl1` or `json`. */
  format: text('Format'),
  variableFlags: textMap('VariableFlags'),
  variables: text('Variables'),
});
export type JobSubmission = WireOf<typeof JOB_SUBMISSION_WIRE>;
