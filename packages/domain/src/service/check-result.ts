import { integer, text, wireSchema, type WireOf } from '../wire/wire-schema.js';

/** The latest result of a check that a node runs for one of its services. */
export const CHECK_RESULT_WIRE = wireSchema('CheckResult', {
  id: text('ID'),
  check: text('Check'),
  /** Name of the allocation. */
  group: text('Group'),
  service: text('Service'),
  /** Empty for services of a group. */
  task: text('Task'),
  /** `readiness` for checks that do not affect the health of the allocation, else `healthiness`. */
  mode: text('Mode'),
  /** `pending`, `success` or `failure`. */
  status: text('Status'),
  /** Status of the HTTP reply; 0 if there is none. */
  statusCode: integer('StatusCode'),
  output: text('Output'),
  /** Unix seconds. */
  timestamp: integer('Timestamp'),
});
export type CheckResult = WireOf<typeof CHECK_RESULT_WIRE>;
