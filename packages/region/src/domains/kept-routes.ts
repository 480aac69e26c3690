// Chooses what the ingress routes for a namespace that exceeds its quota. The choice depends only on the state, so all
// servers agree on it.
import { isHealthyService, serviceHealth } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import {
  appItem,
  combineUsage,
  domainItem,
  isWithin,
  NO_USAGE,
  sumUsage,
  UsageCounter,
  type QuotaItem,
  type QuotaUsage,
} from '#ingress';
import { readDemands, usageOf, type Demand, type RoutedInstance } from './route-demands.js';
import { replaceGuards, servesAnyOf, type KeptJob, type StandIn } from './route-guards.js';

export interface KeptRoutes {
  /** What the namespace would need, including what is left out. */
  readonly usage: QuotaUsage;
  readonly jobs: readonly KeptJob[];
  readonly standIns: readonly StandIn[];
}

/** Closing a host leaves out more instances, which can close further hosts. After this many rounds, nothing is kept. */
const MAX_CLOSING_ROUNDS = 3;
/** The order in which the ingress uses instances. */
const RANKS = { serving: 0, canary: 1, unhealthy: 2 };

export function selectWithinQuota(reader: StateReader, namespace: string, limit: QuotaUsage): KeptRoutes {
  const demands = readDemands(reader, namespace);
  const usage = sumUsage(demands.map(usageOf));
  if (isWithin(sumUsage(demands.map(({ actual }) => actual)), limit))
    return { usage, jobs: demands.map(keepEverything), standIns: [] };
  const closedHosts = new Set<string>();
  for (let round = 0; round <= MAX_CLOSING_ROUNDS; round += 1) {
    const jobs = new QuotaDivision(reader, limit, closedHosts).divide(demands);
    const { standIns, exposed } = replaceGuards(jobs, limit);
    if (exposed === 'any') break;
    if (exposed.length === 0) return { usage, jobs, standIns };
    for (const host of exposed) closedHosts.add(host);
  }
  return { usage, jobs: demands.map(keepNothing), standIns: [] };
}

const keepEverything = (demand: Demand): KeptJob => ({
  demand,
  domains: demand.claim?.domains,
  instances: new Set(demand.instances),
});

const keepNothing = (demand: Demand): KeptJob => ({ demand, domains: undefined, instances: new Set() });

/** A job while the quota is being divided. */
interface Allotment {
  readonly demand: Demand;
  domains: Set<string> | undefined;
  readonly instances: Set<RoutedInstance>;
  readonly counter: UsageCounter;
  /** The part of the quota that no other job can get. */
  reserved: QuotaUsage;
}

/** An instance or a domain that waits for room. Lower ranks come first, and older ones within a rank. */
interface Candidate {
  readonly rank: number;
  readonly createIndex: number;
  readonly admit: () => void;
}

/** Divides the quota of one namespace among its jobs, once. */
class QuotaDivision {
  readonly #reader: StateReader;
  readonly #limit: QuotaUsage;
  readonly #closedHosts: ReadonlySet<string>;
  #unreserved: QuotaUsage;

  constructor(reader: StateReader, limit: QuotaUsage, closedHosts: ReadonlySet<string>) {
    this.#reader = reader;
    this.#limit = limit;
    this.#closedHosts = closedHosts;
    this.#unreserved = limit;
  }

  /**
   * Jobs first reserve what they declare, the oldest first, whether or not it runs. No job therefore gains room while
   * another is between two instances, and tags that have grown by interpolation get only what nobody has reserved.
   */
  divide(demands: readonly Demand[]): readonly KeptJob[] {
    const jobs = demands.map(
      (demand): Allotment => ({
        demand,
        domains: undefined,
        instances: new Set(),
        counter: new UsageCounter(),
        reserved: NO_USAGE,
      }),
    );
    const fitting = jobs.filter(({ demand }) => this.#canEverFit(demand));
    for (const job of fitting) this.#reserve(job, job.demand.minimal);
    for (const job of fitting) this.#reserve(job, job.demand.full);
    const remaining = jobs.flatMap((job) => this.#admitEssentials(job));
    for (const { admit } of remaining.toSorted(byRank)) admit();
    return jobs;
  }

  /** A job that cannot fit at all must not take the room of the others. An app can run with only some of its domains. */
  #canEverFit({ claim, minimal }: Demand): boolean {
    return claim === undefined ? isWithin(minimal, this.#limit) : minimal.bytes <= this.#limit.bytes;
  }

  /** Admits one instance of each service, and the domains that serve. Further instances and domains are returned. */
  #admitEssentials(job: Allotment): readonly Candidate[] {
    const { id, claim, instances } = job.demand;
    if (claim !== undefined && this.#tryTake(job, appItem(id))) job.domains = new Set();
    const candidates = instances
      .filter((each) => (!each.isApp || job.domains !== undefined) && !servesAnyOf(each, this.#closedHosts))
      .map((each) => ({
        serviceName: each.row.serviceName,
        rank: rankOf(this.#reader, each),
        createIndex: each.row.createIndex,
        admit: () => this.#admitInstance(job, each),
      }));
    const remaining: Candidate[] = [];
    const services = new Set<string>();
    for (const candidate of candidates.toSorted(byRank)) {
      if (services.has(candidate.serviceName)) remaining.push(candidate);
      else candidate.admit();
      services.add(candidate.serviceName);
    }
    if (claim === undefined) return remaining;
    for (const domain of claim.serving) this.#admitDomain(job, domain);
    const { createIndex } = claim.job;
    for (const domain of [...claim.domains].filter((each) => !claim.serving.has(each)))
      remaining.push({ rank: RANKS.serving, createIndex, admit: () => this.#admitDomain(job, domain) });
    return remaining;
  }

  #admitInstance(job: Allotment, instance: RoutedInstance): void {
    if (this.#tryTake(job, instance.item)) job.instances.add(instance);
  }

  #admitDomain(job: Allotment, domain: string): void {
    if (job.domains === undefined || this.#closedHosts.has(domain)) return;
    if (this.#tryTake(job, domainItem(domain))) job.domains.add(domain);
  }

  /** Counts an item against a job's reservation and, beyond that, against the unreserved rest of the quota. */
  #tryTake(job: Allotment, item: QuotaItem): boolean {
    if (!job.counter.tryAdd(item, sumUsage([job.reserved, this.#unreserved]))) return false;
    this.#reserve(job, job.counter.usage);
    return true;
  }

  /** Raises a job's reservation towards an amount, as far as the unreserved rest allows. */
  #reserve(job: Allotment, wanted: QuotaUsage): void {
    const added = combineUsage(subtract(wanted, job.reserved), this.#unreserved, Math.min);
    job.reserved = sumUsage([job.reserved, added]);
    this.#unreserved = subtract(this.#unreserved, added);
  }
}

const subtract = (a: QuotaUsage, b: QuotaUsage): QuotaUsage => combineUsage(a, b, (x, y) => Math.max(0, x - y));

const byRank = (a: Candidate, b: Candidate): number => a.rank - b.rank || a.createIndex - b.createIndex;

function rankOf(reader: StateReader, { row }: RoutedInstance): number {
  if (!isHealthyService(serviceHealth(row, reader.get(NODES, row.nodeId)))) return RANKS.unhealthy;
  return reader.get(ALLOCATIONS, row.allocId)?.deploymentStatus?.canary === true ? RANKS.canary : RANKS.serving;
}
