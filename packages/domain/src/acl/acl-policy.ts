import { encoderWithout, goBytes, goIndex, goObject, goString, goStruct } from '../wire/go-struct.js';
import type { WireOf } from '../wire/wire-schema.js';

const JOB_ACL_WIRE = goStruct('JobACL', {
  namespace: goString('Namespace'),
  jobId: goString('JobID'),
  group: goString('Group'),
  task: goString('Task'),
});

/** Attaches a policy to the workloads of a namespace, a job, a group or a task; unset parts are empty. */
export type JobAcl = WireOf<typeof JOB_ACL_WIRE>;

export const ACL_POLICY_WIRE = goStruct('ACLPolicy', {
  /** BLAKE2b-256 of the content, base64; empty before it is computed. */
  hash: goBytes('Hash', { strict: true }),
  /** Primary key. */
  name: goString('Name'),
  description: goString('Description'),
  /** HCL or JSON as submitted; may be empty. */
  rules: goString('Rules'),
  jobAcl: goObject('JobACL', JOB_ACL_WIRE),
  createIndex: goIndex('CreateIndex'),
  modifyIndex: goIndex('ModifyIndex'),
});

/** A named set of rules that tokens and roles refer to. */
export type AclPolicy = WireOf<typeof ACL_POLICY_WIRE>;

/** One row of `GET /v1/acl/policies`. */
export const encodeAclPolicyStub = encoderWithout(ACL_POLICY_WIRE, 'Rules');

/** `GET /v1/acl/policy/:name`. @param rulesJson - the rules as encoded by the policy language, or `null` */
export const encodeAclPolicy = (policy: AclPolicy, rulesJson: unknown = null) => ({
  ...ACL_POLICY_WIRE.encode(policy),
  RulesJSON: rulesJson,
});

/** Decodes the output of {@link encodeAclPolicy} or a request body; ignores `RulesJSON`. @throws WIRE_INVALID */
export const decodeAclPolicy = (value: unknown): AclPolicy => ACL_POLICY_WIRE.decode(value);
