import * as v from 'valibot';
import { REPORTED_SERVICE } from '../node/node-reports.js';
import { plainSchema } from '../schema/plain-schema.js';
import { fields, type Infer } from '../schema/schema-parts.js';
import { SERVICE_REGISTRATION_WIRE } from './service-registration.js';

export const STORED_SERVICE = fields({
  ...plainSchema(SERVICE_REGISTRATION_WIRE).entries,
  consul: REPORTED_SERVICE.entries.consul,
  health: REPORTED_SERVICE.entries.health,
  /** Whether it was deleted through the API while its node still reports it. */
  isDeleted: v.boolean(),
});
/** An instance as the state keeps it. */
export interface StoredService extends Infer<typeof STORED_SERVICE> {}
