// Reads the part of the ingress's settings that servers enforce. The settings are JSON in the `meta` of its job.
import type { Job, JobKey } from '@steppe/domain';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import * as v from 'valibot';
import {
  INGRESS_META,
  namespacePolicyOf,
  POLICY_OVERRIDES,
  usageLimitOf,
  type NamespacePolicy,
  type QuotaUsage,
} from '#ingress';
import { findJob } from './find-job.js';

const POLICY = v.object({
  /** The namespaces that the ingress serves. */
  namespaces: v.array(v.string()),
  /** Each grant lets the jobs of a namespace serve a domain. If it names an app, that app may take the domain over. */
  grants: v.optional(v.array(v.object({ domain: v.string(), namespace: v.string(), app: v.string() })), []),
  /** The quotas and the trust that the operator has set for single namespaces. */
  terms: v.optional(POLICY_OVERRIDES, []),
  requestLog: v.optional(v.boolean()),
  controller: v.optional(v.object({ countsRequests: v.optional(v.boolean()) })),
});
export type IngressPolicy = v.InferOutput<typeof POLICY>;

const NO_POLICY: IngressPolicy = { namespaces: [], grants: [], terms: [] };
const policies = new WeakMap<Job, IngressPolicy>();

/** The policy in a version of the ingress's job. Invalid settings count as a policy that serves nothing. */
export function policyOf(job: Job): IngressPolicy {
  const policy = policies.get(job) ?? tryDecodeJson(POLICY, job.meta[INGRESS_META] ?? '') ?? NO_POLICY;
  policies.set(job, policy);
  return policy;
}

/** The policy of the ingress. It also holds while the ingress is stopped, so that nobody takes a domain meanwhile. */
export function readIngressPolicy(reader: StateReader): IngressPolicy {
  const job = findJob(reader, INGRESS_JOB);
  return job === undefined ? NO_POLICY : policyOf(job);
}

export const readNamespacePolicy = (reader: StateReader, namespace: string): NamespacePolicy =>
  namespacePolicyOf(readIngressPolicy(reader).terms, namespace);

export const readUsageLimit = (reader: StateReader, namespace: string): QuotaUsage =>
  usageLimitOf(readNamespacePolicy(reader, namespace));

/** The namespaces that the ingress serves. A stopped ingress serves none. */
export function readServedNamespaces(reader: StateReader): readonly string[] {
  const job = findJob(reader, INGRESS_JOB);
  return job?.stop === false ? policyOf(job).namespaces : NO_POLICY.namespaces;
}

/** Whether the operator has allowed an app to take over a domain. */
export const isGranted = ({ grants }: IngressPolicy, domain: string, { namespace, id }: JobKey): boolean =>
  grants.some((each) => each.domain === domain && each.namespace === namespace && each.app === id);
