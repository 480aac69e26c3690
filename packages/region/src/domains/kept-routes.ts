// Chooses what the ingress routes of a namespace that exceeds its share. It depends only on the state, so all servers agree.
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
  type QuotaUsage,
  type QuotaItem,
} from '#ingress';
import { readDemands, usageOf, type Demand, type RoutedInstance } from './route-demands.js';
import { replaceGuards, servesAnyOf, type StandIn } from './route-guards.js';

interface KeptJob {
  readonly demand: Demand;
  /** Those that it has room for, whoever owns them. `undefined` unless the job is listed as an app. */
  readonly domains: ReadonlySet<string> | undefined;
  readonly instances: ReadonlySet<RoutedInstance>;
}

export interface KeptRoutes {
  /** Including what is left out. */
  readonly use: QuotaUsage;
  readonly jobs: readonly KeptJob[];
  readonly standIns: readonly StandIn[];
}

/** Closing a host leaves out more, which can close further hosts. */
const MAX_CLOSINGS = 3;

export function selectWithinQuota(reader: StateReader, namespace: string, limit: QuotaUsage): KeptRoutes {
  const demands = readDemands(reader, namespace);
  const use = sumUsage(demands.map(usageOf));
  if (isWithin(sumUsage(demands.map(({ actual }) => actual)), limit)) {
    const jobs = demands.map((demand) => ({
      demand,
      domains: demand.claim?.domains,
      instances: new Set(demand.instances),
    }));
    return { use, jobs, standIns: [] };
  }
  const closed = new Set<string>();
  for (let round = 0; round <= MAX_CLOSINGS; round += 1) {
    const jobs = select(reader, demands, limit, closed);
    const { standIns, exposed } = replaceGuards(jobs, limit);
    if (exposed === 'any') break;
    if (exposed.length === 0) return { use, jobs, standIns };
    for (const host of exposed) closed.add(host);
  }
  return { use, jobs: demands.map((demand) => ({ demand, domains: undefined, instances: new Set() })), standIns: [] };
}

const less = (a: QuotaUsage, b: QuotaUsage): QuotaUsage => combineUsage(a, b, (x, y) => Math.max(0, x - y));

/**
 * Older jobs reserve what they declare first, whether or not it runs. So no job gains room while another is between two instances,
 * and tags that have grown by interpolation get only what nobody has reserved.
 */
function select(
  reader: StateReader,
  demands: readonly Demand[],
  limit: QuotaUsage,
  closed: ReadonlySet<string>,
): readonly KeptJob[] {
  const jobs = demands.map((demand) => ({
    demand,
    domains: undefined as Set<string> | undefined,
    instances: new Set<RoutedInstance>(),
    tally: new UsageCounter(),
    room: NO_USAGE,
  }));
  let free = limit;
  const widen = (job: (typeof jobs)[number], wanted: QuotaUsage): void => {
    const added = combineUsage(less(wanted, job.room), free, Math.min);
    job.room = sumUsage([job.room, added]);
    free = less(free, added);
  };
  // A job that cannot fit at all must not take the room of the others. An app can do with some of its domains.
  const fitting = jobs.filter(({ demand: { claim, least } }) =>
    claim === undefined ? isWithin(least, limit) : least.bytes <= limit.bytes,
  );
  for (const job of fitting) widen(job, job.demand.least);
  for (const job of fitting) widen(job, job.demand.full);
  const take = (job: (typeof jobs)[number], part: QuotaItem): boolean => {
    if (!job.tally.add(part, sumUsage([job.room, free]))) return false;
    widen(job, job.tally.use);
    return true;
  };
  // Each service gets one instance before any gets a second, and the domains that serve come before those of a rollout.
  const later: { readonly rank: number; readonly index: number; add(): void }[] = [];
  for (const job of jobs) {
    const { id, claim, instances } = job.demand;
    if (claim !== undefined && take(job, appItem(id))) job.domains = new Set();
    const addDomain = (domain: string): void => {
      if (job.domains !== undefined && !closed.has(domain) && take(job, domainItem(domain))) job.domains.add(domain);
    };
    const services = new Set<string>();
    const ranked = instances
      .filter((each) => (!each.isApp || job.domains !== undefined) && !servesAnyOf(each, closed))
      .map((each) => ({
        name: each.row.serviceName,
        rank: rankOf(reader, each),
        index: each.row.createIndex,
        add: (): void => void (take(job, each.part) && job.instances.add(each)),
      }));
    for (const each of ranked.toSorted(byRank)) {
      if (services.has(each.name)) later.push(each);
      else each.add();
      services.add(each.name);
    }
    for (const domain of claim?.serving ?? []) addDomain(domain);
    for (const domain of claim?.domains ?? [])
      if (claim?.serving.has(domain) === false)
        later.push({ rank: 0, index: claim.job.createIndex, add: () => addDomain(domain) });
  }
  for (const each of later.toSorted(byRank)) each.add();
  return jobs;
}

type Ranked = Readonly<Record<'rank' | 'index', number>>;
const byRank = (a: Ranked, b: Ranked): number => a.rank - b.rank || a.index - b.index;

/** The order in which the ingress uses instances. */
function rankOf(reader: StateReader, { row }: RoutedInstance): number {
  if (!isHealthyService(serviceHealth(row, reader.get(NODES, row.nodeId)))) return 2;
  return reader.get(ALLOCATIONS, row.allocId)?.deploymentStatus?.canary === true ? 1 : 0;
}
