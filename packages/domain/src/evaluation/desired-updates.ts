import { integer, wireSchema, type WireOf } from '../wire/wire-schema.js';

/** Number of changes to a group's allocations that a plan contains. The names are the API's. */
export const DESIRED_UPDATES_WIRE = wireSchema('DesiredUpdates', {
  Canary: integer('Canary'),
  DestructiveUpdate: integer('DestructiveUpdate'),
  Disconnect: integer('Disconnect'),
  Ignore: integer('Ignore'),
  InPlaceUpdate: integer('InPlaceUpdate'),
  Migrate: integer('Migrate'),
  Place: integer('Place'),
  Preemptions: integer('Preemptions'),
  Reconnect: integer('Reconnect'),
  RescheduleLater: integer('RescheduleLater'),
  RescheduleNow: integer('RescheduleNow'),
  Stop: integer('Stop'),
});
export type DesiredUpdates = WireOf<typeof DESIRED_UPDATES_WIRE>;
