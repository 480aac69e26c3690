import type { Job, JobKey } from '@steppe/domain';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { domainsInTags, INGRESS_JOB, INGRESS_META, isIngress, NAMESPACE_TERMS } from '@steppe/domain/internal';
import { JOB_VERSIONS, jobKey, JOBS, jobVersionKey, type StateReader, type StateTransaction } from '@steppe/state';
import { APPS, DOMAIN_OWNERS } from '@steppe/state/internal';
import * as v from 'valibot';
import { isAppService } from '../apps/app-jobs.js';
import { servingRelease } from '../apps/releases.js';

const POLICY = v.object({
  namespaces: v.array(v.string()),
  /** Each lets the jobs of a namespace serve a domain, and an app among them take it over. */
  grants: v.optional(v.array(v.object({ domain: v.string(), namespace: v.string(), app: v.string() })), []),
  terms: v.optional(NAMESPACE_TERMS, []),
});
export type IngressPolicy = v.InferOutput<typeof POLICY>;

/** An app and the domains that it asks for. */
export interface Claim {
  readonly job: Job;
  /** Those of the release that serves. */
  readonly serving: readonly string[];
  /** Those, and the domains of a newer release. So a rollout takes none away that its revert would need. */
  readonly domains: readonly string[];
}

/** A corrupt row of one job must not make the routes of all unreadable. */
export function findJob(reader: StateReader, key: JobKey): Job | undefined {
  const row = reader.get(JOBS, jobKey(key));
  return row && reader.get(JOB_VERSIONS, jobVersionKey(row, row.version));
}

/** That of a stopped ingress still holds, so that nobody takes a domain meanwhile. */
export const readIngressPolicy = (reader: StateReader): IngressPolicy =>
  tryDecodeJson(POLICY, findJob(reader, INGRESS_JOB)?.meta[INGRESS_META] ?? '') ?? {
    namespaces: [],
    grants: [],
    terms: [],
  };

export const tagsOf = ({ taskGroups }: Job): readonly string[] =>
  taskGroups.flatMap((group) =>
    [group, ...group.tasks].flatMap(({ services }) => services.flatMap(({ tags }) => tags)),
  );

export const domainsOf = (job: Job | undefined): readonly string[] =>
  job === undefined ? [] : domainsInTags(tagsOf(job));

export function readClaim(reader: StateReader, key: JobKey): Claim | undefined {
  const job = findJob(reader, key);
  if (job === undefined || !isAppService(job)) return undefined;
  const release = servingRelease(reader.get(APPS, jobKey(key))?.releases ?? []);
  // A stopped app gives up a domain without a rollout.
  const served = job.stop ? job : release && reader.get(JOB_VERSIONS, jobVersionKey(key, release.version));
  const serving = domainsOf(served);
  return { job, serving, domains: [...new Set([...domainsOf(job), ...serving])] };
}

export const readClaims = (reader: StateReader, isWanted: (namespace: string) => boolean): readonly Claim[] =>
  [...reader.range(APPS)].filter(({ namespace }) => isWanted(namespace)).flatMap((app) => readClaim(reader, app) ?? []);

export const isGranted = ({ grants }: IngressPolicy, domain: string, { namespace, id }: JobKey): boolean =>
  grants.some((each) => each.domain === domain && each.namespace === namespace && each.app === id);

/** The owner of each domain in the served namespaces. Apps of others own nothing, so they cannot block a domain. */
export function readOwners(reader: StateReader): ReadonlyMap<string, Job> {
  const policy = readIngressPolicy(reader);
  const claims = readClaims(reader, (namespace) => policy.namespaces.includes(namespace));
  const best = new Map<string, { readonly job: Job; readonly rank: number }>();
  for (const { job, domains, serving } of claims.toSorted((a, b) => a.job.createIndex - b.job.createIndex)) {
    const served = new Set(job.stop ? [] : serving);
    for (const domain of domains) {
      const holder = reader.get(DOMAIN_OWNERS, domain);
      const rank = [
        served.has(domain) && isGranted(policy, domain, job),
        holder !== undefined && jobKey(holder) === jobKey(job),
        !job.stop,
        true,
      ].indexOf(true);
      if (rank < (best.get(domain)?.rank ?? Infinity)) best.set(domain, { job, rank });
    }
  }
  return new Map(Array.from(best, ([domain, { job }]) => [domain, job]));
}

/** Records the present owners before the write of a job that can bring a rival: an app with a domain, or the ingress. */
export function recordOwnersBefore(tx: StateTransaction, job: Job): void {
  const matters = isIngress(job.namespace, job.id) || (isAppService(job) && domainsOf(job).length > 0);
  if (!matters || findJob(tx, INGRESS_JOB) === undefined) return;
  const owners = readOwners(tx);
  for (const { domain } of Array.from(tx.range(DOMAIN_OWNERS)))
    if (!owners.has(domain)) tx.delete(DOMAIN_OWNERS, domain);
  for (const [domain, { namespace, id }] of owners) {
    const holder = tx.get(DOMAIN_OWNERS, domain);
    if (holder?.namespace !== namespace || holder.id !== id) tx.put(DOMAIN_OWNERS, { domain, namespace, id });
  }
}
