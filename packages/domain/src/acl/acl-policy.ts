import { integer, object, text, type WireOf } from '../wire/wire-schema.js';
import { aclWireSchema, digest, encoderWithout } from './acl-wire.js';

const JOB_ACL_WIRE = aclWireSchema('JobACL', {
  namespace: text('Namespace'),
  jobId: text('JobID'),
  group: text('Group'),
  task: text('Task'),
});

/** Attaches a policy to the workloads of a namespace, a job, a group or a task; unset parts are empty. */
export type JobAcl = WireOf<typeof JOB_ACL_WIRE>;

export const ACL_POLICY_WIRE = aclWireSchema('ACLPolicy', {
  /** BLAKE2b-256 of the content, base64; empty before it is computed. */
  hash: digest('Hash', { strict: true }),
  /** Primary key. */
  name: text('Name'),
  description: text('Description'),
  /** HCL or JSON as submitted; may be empty. */
  rules: text('Rules'),
  jobAcl: object('JobACL', JOB_ACL_WIRE),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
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
