import { SCALING_WIRE, type ScalingPolicy } from '@steppe/domain/internal';
import { defineTable } from '../table/table.js';
import { schemaCodec } from '../table/wire-codec.js';

/** Scaling policies of the current versions of jobs, by id. The index is the job's `jobKey`. */
export const SCALING_POLICIES = defineTable<ScalingPolicy>({
  name: 'scaling_policies',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: schemaCodec(SCALING_WIRE, 'ScalingPolicy'),
  indexes: { job: { values: ({ target }) => `${target['Namespace'] ?? ''}/${target['Job'] ?? ''}` } },
});
