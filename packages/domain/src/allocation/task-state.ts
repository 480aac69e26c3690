import {
  flag,
  integer,
  list,
  text,
  textMap,
  timestamp,
  unixTime,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';

/** An event in the life of a task. */
export const TASK_EVENT_WIRE = wireSchema('TaskEvent', {
  type: text('Type'),
  timeMs: unixTime('Time'),
  message: text('Message'),
  displayMessage: text('DisplayMessage'),
  details: textMap('Details'),
});
export type TaskEvent = WireOf<typeof TASK_EVENT_WIRE>;

/** State of a task, as its node reports it. */
export const TASK_STATE_WIRE = wireSchema('TaskState', {
  /** `pending`, `running` or `dead`. */
  state: text('State'),
  failed: flag('Failed'),
  restarts: integer('Restarts'),
  lastRestartMs: timestamp('LastRestart'),
  startedAtMs: timestamp('StartedAt'),
  finishedAtMs: timestamp('FinishedAt'),
  /** The newest events, in ascending order of time. */
  events: list('Events', TASK_EVENT_WIRE),
});
export type TaskState = WireOf<typeof TASK_STATE_WIRE>;
