import { computed, encoderOf, field, SCALING_WIRE, type ScalingPolicy } from '@steppe/domain/internal';
import { FLAG, INTEGER, mapOf, TEXT, withoutFields, written } from '@steppe/http/schema';

/** Unlike the policy in a job, it does not repeat the namespace of its target. */
export const POLICY = written(SCALING_WIRE, withoutFields('JobScalingPolicy', 'Namespace'));

export const POLICY_STUB = computed<ScalingPolicy>('ScalingPolicyListStub')({
  CreateIndex: field(INTEGER, (policy) => policy.createIndex),
  Enabled: field(FLAG, (policy) => policy.enabled),
  ID: field(TEXT, (policy) => policy.id),
  ModifyIndex: field(INTEGER, (policy) => policy.modifyIndex),
  Target: field(mapOf(TEXT), (policy) => policy.target),
  Type: field(TEXT, (policy) => policy.type),
});
export const encodePolicyStub = encoderOf(POLICY_STUB);
