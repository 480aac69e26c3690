import { anyMap, flag, integer, optional, text, unixTime, wireSchema, type WireOf } from '../wire/wire-schema.js';

/** Record of a scaling action on a group, or of a failed attempt. */
export const SCALING_EVENT_WIRE = wireSchema('ScalingEvent', {
  /** Absent if nothing changed. */
  count: optional(integer('Count')),
  previousCount: integer('PreviousCount'),
  error: flag('Error'),
  message: text('Message'),
  meta: anyMap('Meta'),
  /** Absent if nothing changed. */
  evalId: optional(text('EvalID')),
  timeMs: unixTime('Time'),
  createIndex: integer('CreateIndex'),
});
export type ScalingEvent = WireOf<typeof SCALING_EVENT_WIRE>;
