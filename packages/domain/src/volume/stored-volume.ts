import * as v from 'valibot';
import { plainSchema } from '../schema/plain-schema.js';
import { fields, type Infer } from '../schema/schema-parts.js';
import { DYNAMIC_VOLUME_WIRE, VOLUME_STEPS } from './dynamic-volume.js';

export const STORED_VOLUME = fields({
  ...plainSchema(DYNAMIC_VOLUME_WIRE).entries,
  step: v.picklist(VOLUME_STEPS),
  /** Why the operation failed; empty otherwise. */
  problem: v.string(),
});
/** A volume with its pending operation. */
export interface StoredVolume extends Infer<typeof STORED_VOLUME> {}
