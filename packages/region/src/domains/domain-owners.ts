// Decides which app owns a domain that several claim, and records that decision so that it stays stable.
import type { Job, JobKey } from '@steppe/domain';
import { isAppService } from '@steppe/domain/apps/internal';
import { INGRESS_JOB, isIngress } from '@steppe/domain/internal';
import { JOB_VERSIONS, type StateReader, type StateTransaction } from '@steppe/state';
import { DOMAIN_OWNERS, jobKey } from '@steppe/state/internal';
import { domainsOf, readClaim, readClaims, type Claim } from './app-claims.js';
import { findJob } from './find-job.js';
import { isGranted, policyOf, readIngressPolicy, type IngressPolicy } from './ingress-policy.js';

/** Of the apps that claim a domain, the one with the lowest rank owns it. Within a rank, the oldest app does. */
const RANKS = { granted: 0, recorded: 1, running: 2, stopped: 3 };

/** Looks up the owners of single domains in one state. The cost does not depend on how many other domains there are. */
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

  /** The app that owns a domain. Apps of namespaces that are not served own nothing, so they cannot block a domain. */
  ownerOf(domain: string): Job | undefined {
    const { policy } = this;
    const rivals = this.claimsOn(domain).filter(({ job }) => policy.namespaces.includes(job.namespace));
    for (const { job } of rivals) this.consulted.add(job.namespace);
    // A later app can take an owned domain only with a grant, so these are the only other namespaces that matter.
    for (const grant of policy.grants) if (grant.domain === domain) this.consulted.add(grant.namespace);
    if (rivals.length < 2) return rivals[0]?.job;
    const holder = this.#reader.get(DOMAIN_OWNERS, domain);
    const rankOf = ({ job, serving }: Claim): number => {
      if (!job.stop && serving.has(domain) && isGranted(policy, domain, job)) return RANKS.granted;
      if (holder !== undefined && jobKey(holder) === jobKey(job)) return RANKS.recorded;
      return job.stop ? RANKS.stopped : RANKS.running;
    };
    return rivals.toSorted((a, b) => rankOf(a) - rankOf(b) || a.job.createIndex - b.job.createIndex)[0]?.job;
  }

  /** Whether another app owns the domain. */
  isTaken(domain: string, app: JobKey): boolean {
    return jobKey(this.ownerOf(domain) ?? app) !== jobKey(app);
  }

  /** Whether the stored row of a domain is up to date: it names the owner, or is absent if there is none. */
  isRecorded(domain: string): boolean {
    const [holder, owner] = [this.#reader.get(DOMAIN_OWNERS, domain), this.ownerOf(domain)];
    return holder?.namespace === owner?.namespace && holder?.id === owner?.id;
  }
}

/** Brings the stored rows of these domains up to date. */
export function recordOwners(tx: StateTransaction, domains: readonly string[]): void {
  const owners = new DomainOwners(tx);
  for (const domain of domains.filter((each) => !owners.isRecorded(each))) {
    const owner = owners.ownerOf(domain);
    if (owner === undefined) tx.delete(DOMAIN_OWNERS, domain);
    else tx.put(DOMAIN_OWNERS, { domain, namespace: owner.namespace, id: owner.id });
  }
}

/**
 * This is far below the size limit of a transaction. It is rarely reached, because `OwnerKeeper` records owners moments
 * after they change.
 */
const MAX_RECORDED_AT_ONCE = 2_000;

/**
 * Records the present owners of the domains that the write of an app, or of the ingress, can make contested. That keeps
 * the newcomer from displacing them.
 */
export function recordOwnersBefore(tx: StateTransaction, job: Job): void {
  const isApp = isAppService(job) && domainsOf(job).length > 0;
  if (!(isApp || isIngress(job.namespace, job.id)) || findJob(tx, INGRESS_JOB) === undefined) return;
  const owners = new DomainOwners(tx);
  const contested = isIngress(job.namespace, job.id)
    ? readAffected(tx, owners.policy, policyOf(job))
    : domainsOf(job).filter((domain) => owners.claimsOn(domain).some((each) => jobKey(each.job) !== jobKey(job)));
  recordOwners(tx, contested.filter((domain) => !owners.isRecorded(domain)).slice(0, MAX_RECORDED_AT_ONCE));
}

/** The domains whose owners a change of the policy can affect. */
const readAffected = (reader: StateReader, before: IngressPolicy, after: IngressPolicy): readonly string[] => [
  ...before.grants.map(({ domain }) => domain),
  ...after.namespaces
    .filter((namespace) => !before.namespaces.includes(namespace))
    .flatMap((namespace) => readClaims(reader, namespace).flatMap(({ domains }) => [...domains])),
];
