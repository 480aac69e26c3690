import type { Job, JobKey } from '@steppe/domain';
import { isAppService } from '@steppe/domain/apps/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { domainsOfJob, INGRESS_JOB, isIngress } from '@steppe/domain/internal';
import { JOB_VERSIONS, JOBS, type StateReader, type StateTransaction } from '@steppe/state';
import { APPS, DOMAIN_OWNERS, jobKey, jobVersionKey } from '@steppe/state/internal';
import * as v from 'valibot';
import {
  INGRESS_META,
  usageLimitOf,
  POLICY_OVERRIDES,
  namespacePolicyOf,
  type QuotaUsage,
  type NamespacePolicy,
} from '#ingress';
import { servingRelease } from '../apps/releases.js';

const POLICY = v.object({
  namespaces: v.array(v.string()),
  /** Each lets the jobs of a namespace serve a domain, and an app among them take it over. */
  grants: v.optional(v.array(v.object({ domain: v.string(), namespace: v.string(), app: v.string() })), []),
  terms: v.optional(POLICY_OVERRIDES, []),
  requestLog: v.optional(v.boolean()),
});
export type IngressPolicy = v.InferOutput<typeof POLICY>;

/** An app and the domains that it asks for. */
export interface Claim {
  readonly job: Job;
  /** Those of the release that serves. */
  readonly serving: ReadonlySet<string>;
  /** Those, and the domains of a newer release. So a rollout takes none away that its revert would need. */
  readonly domains: ReadonlySet<string>;
}

/** A corrupt row of one job must not make the routes of all unreadable. */
export function findJob(reader: StateReader, key: JobKey): Job | undefined {
  const row = reader.get(JOBS, jobKey(key));
  return row && reader.get(JOB_VERSIONS, jobVersionKey(row, row.version));
}

const NO_POLICY: IngressPolicy = { namespaces: [], grants: [], terms: [] };
const policies = new WeakMap<Job, IngressPolicy>();

function policyOf(job: Job): IngressPolicy {
  const policy = policies.get(job) ?? tryDecodeJson(POLICY, job.meta[INGRESS_META] ?? '') ?? NO_POLICY;
  policies.set(job, policy);
  return policy;
}

/** That of a stopped ingress still holds, so that nobody takes a domain meanwhile. */
export function readIngressPolicy(reader: StateReader): IngressPolicy {
  const job = findJob(reader, INGRESS_JOB);
  return job === undefined ? NO_POLICY : policyOf(job);
}

export const readNamespacePolicy = (reader: StateReader, namespace: string): NamespacePolicy =>
  namespacePolicyOf(readIngressPolicy(reader).terms, namespace);

export const readUsageLimit = (reader: StateReader, namespace: string): QuotaUsage =>
  usageLimitOf(readNamespacePolicy(reader, namespace));

export function readServedNamespaces(reader: StateReader): readonly string[] {
  const job = findJob(reader, INGRESS_JOB);
  return job?.stop === false ? policyOf(job).namespaces : NO_POLICY.namespaces;
}

export const domainsOf = (job: Job | undefined): readonly string[] => (job === undefined ? [] : domainsOfJob(job));

/** The version of an app whose release serves. */
export function findServing(reader: StateReader, job: Job): Job | undefined {
  const release = servingRelease(reader.get(APPS, jobKey(job))?.releases ?? []);
  // A stopped app gives up a domain without a rollout.
  return job.stop ? job : release && reader.get(JOB_VERSIONS, jobVersionKey(job, release.version));
}

const claims = new WeakMap<Job, Claim & { readonly served: Job | undefined }>();

/** The same object for as long as the claim is the same. */
export function readClaim(reader: StateReader, key: JobKey): Claim | undefined {
  const job = findJob(reader, key);
  if (job === undefined || !isAppService(job) || reader.get(APPS, jobKey(key)) === undefined) return undefined;
  const served = findServing(reader, job);
  const known = claims.get(job);
  if (known !== undefined && known.served === served) return known;
  const serving = new Set(domainsOf(served));
  const claim = { job, served, serving, domains: new Set([...domainsOf(job), ...serving]) };
  claims.set(job, claim);
  return claim;
}

export const readClaims = (reader: StateReader, namespace: string): readonly Claim[] =>
  [...reader.range(APPS, { prefix: `${namespace}/` })].flatMap((app) => readClaim(reader, app) ?? []);

export const isGranted = ({ grants }: IngressPolicy, domain: string, { namespace, id }: JobKey): boolean =>
  grants.some((each) => each.domain === domain && each.namespace === namespace && each.app === id);

/** Looks up single domains in one state, so that the cost does not depend on how many others there are. */
export class DomainOwners {
  readonly policy: IngressPolicy;
  /** The namespaces whose apps can change the owners that were looked up. */
  readonly consulted = new Set<string>();
  readonly #reader: StateReader;
  readonly #claims = new Map<string, Claim | undefined>();

  constructor(reader: StateReader) {
    this.#reader = reader;
    this.policy = readIngressPolicy(reader);
  }

  /** The apps of all namespaces that ask for a domain. */
  claimsOn(domain: string): readonly Claim[] {
    const found = new Set<Claim>();
    for (const version of this.#reader.find(JOB_VERSIONS, 'domain', domain)) {
      const key = jobKey(version);
      if (!this.#claims.has(key)) this.#claims.set(key, readClaim(this.#reader, version));
      const claim = this.#claims.get(key);
      if (claim?.domains.has(domain) === true) found.add(claim);
    }
    return [...found];
  }

  /** Apps of namespaces that are not served own nothing, so they cannot block a domain. */
  ownerOf(domain: string): Job | undefined {
    const { policy } = this;
    const rivals = this.claimsOn(domain).filter(({ job }) => policy.namespaces.includes(job.namespace));
    for (const { job } of rivals) this.consulted.add(job.namespace);
    // Only with a grant can a later app take a domain.
    for (const grant of policy.grants) if (grant.domain === domain) this.consulted.add(grant.namespace);
    if (rivals.length < 2) return rivals[0]?.job;
    const holder = this.#reader.get(DOMAIN_OWNERS, domain);
    const rankOf = ({ job, serving }: Claim): number =>
      [
        !job.stop && serving.has(domain) && isGranted(policy, domain, job),
        holder !== undefined && jobKey(holder) === jobKey(job),
        !job.stop,
        true,
      ].indexOf(true);
    return rivals.toSorted((a, b) => rankOf(a) - rankOf(b) || a.job.createIndex - b.job.createIndex)[0]?.job;
  }

  isTaken(domain: string, app: JobKey): boolean {
    return jobKey(this.ownerOf(domain) ?? app) !== jobKey(app);
  }

  /** Whether the row of a domain names its owner, or is rightly absent. */
  isRecorded(domain: string): boolean {
    const [holder, owner] = [this.#reader.get(DOMAIN_OWNERS, domain), this.ownerOf(domain)];
    return holder?.namespace === owner?.namespace && holder?.id === owner?.id;
  }
}

export function recordOwners(tx: StateTransaction, domains: readonly string[]): void {
  const owners = new DomainOwners(tx);
  for (const domain of domains.filter((each) => !owners.isRecorded(each))) {
    const owner = owners.ownerOf(domain);
    if (owner === undefined) tx.delete(DOMAIN_OWNERS, domain);
    else tx.put(DOMAIN_OWNERS, { domain, namespace: owner.namespace, id: owner.id });
  }
}

/** Far below what a transaction holds. The leader has normally recorded them all, moments after they got their owners. */
const MAX_RECORDED_AT_ONCE = 2_000;

/** Records the owners of the domains for which the write of an app, or of the ingress, can bring a rival. */
export function recordOwnersBefore(tx: StateTransaction, job: Job): void {
  const isApp = isAppService(job) && domainsOf(job).length > 0;
  if (!(isApp || isIngress(job.namespace, job.id)) || findJob(tx, INGRESS_JOB) === undefined) return;
  const owners = new DomainOwners(tx);
  const contested = isIngress(job.namespace, job.id)
    ? readAffected(tx, owners.policy, policyOf(job))
    : domainsOf(job).filter((domain) => owners.claimsOn(domain).some((each) => jobKey(each.job) !== jobKey(job)));
  recordOwners(tx, contested.filter((domain) => !owners.isRecorded(domain)).slice(0, MAX_RECORDED_AT_ONCE));
}

/** The domains whose owners another policy can change. */
const readAffected = (reader: StateReader, before: IngressPolicy, after: IngressPolicy): readonly string[] => [
  ...before.grants.map(({ domain }) => domain),
  ...after.namespaces
    .filter((namespace) => !before.namespaces.includes(namespace))
    .flatMap((namespace) => readClaims(reader, namespace).flatMap(({ domains }) => [...domains])),
];
