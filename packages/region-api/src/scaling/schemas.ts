import { SCALING_WIRE } from '@steppe/domain';
import { FLAG, INTEGER, mapOf, named, objectOf, TEXT, withoutFields, written } from '@steppe/http/schema';

/** Unlike the policy in a job, it does not repeat the namespace of its target. */
export const POLICY = written(SCALING_WIRE, withoutFields('JobScalingPolicy', 'Namespace'));
export const POLICY_STUB = named(
  'ScalingPolicyListStub',
  objectOf({
    CreateIndex: INTEGER,
    Enabled: FLAG,
    ID: TEXT,
    ModifyIndex: INTEGER,
    Target: mapOf(TEXT),
    Type: TEXT,
  }),
);
