import { anyMap, flag, integer, optional, text, textMap, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { always, jsonOnly, required } from '../wire/written-form.js';

/** Limits within which an autoscaler may change a group's count or a task's resources. Servers only store it. */
export const SCALING_WIRE = wireSchema('ScalingPolicy', {
  id: jsonOnly(always(text('ID'))),
  namespace: jsonOnly(always(text('Namespace'))),
  /** The scaled object: `Namespace`, `Job`, `Group` and, for resources, `Task`. */
  target: jsonOnly(textMap('Target')),
  /** `horizontal`, `vertical_cpu` or `vertical_mem`. */
  type: always(text('Type')),
  min: optional(integer('Min')),
  max: required(optional(integer('Max'))),
  enabled: flag('Enabled', true),
  /** Settings for the autoscaler itself. */
  policy: anyMap('Policy'),
  createIndex: jsonOnly(always(integer('CreateIndex'))),
  modifyIndex: jsonOnly(always(integer('ModifyIndex'))),
});
export type ScalingPolicy = WireOf<typeof SCALING_WIRE>;
