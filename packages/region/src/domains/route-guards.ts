// A guard is a router that has middlewares, or that blocks requests. If a quota leaves one out, its requests reach a
// broader router. The same happens if a quota leaves out its middleware, because Traefik then drops the router. This module
// finds stand-ins for both, so that exceeding a quota never opens a protected route.
import { combineUsage, instanceItem, UsageCounter, type QuotaUsage } from '#ingress';
import { definitionsOf, type Hosts, type TagDefinition } from './instance-definitions.js';
import type { Demand, RoutedInstance } from './route-demands.js';

/** What the ingress routes of one job. */
export interface KeptJob {
  readonly demand: Demand;
  /** The domains that have room, whoever owns them; `undefined` unless the route table lists the job as an app. */
  readonly domains: ReadonlySet<string> | undefined;
  readonly instances: ReadonlySet<RoutedInstance>;
}

/** An instance that is never healthy: its rules answer 503, and its middlewares serve the routers of others. */
export interface StandIn {
  readonly serviceName: string;
  readonly tags: readonly string[];
}

interface Replacement {
  readonly standIns: readonly StandIn[];
  /** The hosts whose guards got no stand-ins, and which therefore nothing may serve. */
  readonly exposed: Hosts;
}

/** A router or a middleware of an instance that is left out. */
type Dropped = TagDefinition & { readonly serviceName: string };

/** Adds a stand-in if there is room for it, and returns whether there was. */
type TryStandIn = (dropped: Dropped) => boolean;

/** The fraction of a quota by which stand-ins may exceed it. */
const STAND_IN_ALLOWANCE = 0.25;

export function replaceGuards(jobs: readonly KeptJob[], limit: QuotaUsage): Replacement {
  const kept = jobs.flatMap(({ instances }) => [...instances].flatMap(definitionsOf));
  const dropped = jobs.flatMap(droppedOf);
  const allowance = combineUsage(limit, limit, (amount) => Math.ceil(amount * STAND_IN_ALLOWANCE));
  const counter = new UsageCounter();
  const standIns: StandIn[] = [];
  const tryStandIn: TryStandIn = ({ serviceName, protocol, tags: ownTags }) => {
    const tags = ['traefik.enable=true', ...ownTags];
    // Only HTTP can answer 503.
    const fits = protocol === 'http' && counter.tryAdd(instanceItem({ name: serviceName, tags }), allowance);
    if (fits) standIns.push({ serviceName, tags });
    return fits;
  };

  const exposed = new Set<string>();
  for (const guard of findLostGuards(jobs, kept, dropped)) {
    if (tryStandIn(guard)) continue;
    if (guard.hosts === 'any') return { standIns, exposed: 'any' };
    for (const host of guard.hosts) exposed.add(host);
  }
  return { standIns, exposed: replaceMiddlewares(kept, dropped, tryStandIn) ? [...exposed] : 'any' };
}

const droppedOf = ({ demand, instances }: KeptJob): readonly Dropped[] =>
  demand.instances
    .filter((instance) => !instances.has(instance))
    .flatMap((instance) => definitionsOf(instance).map((each) => ({ ...each, serviceName: instance.row.serviceName })));

/** The distinct guards that no kept instance has, and whose requests a kept router or domain could get. */
function* findLostGuards(
  jobs: readonly KeptJob[],
  kept: readonly TagDefinition[],
  dropped: readonly Dropped[],
): Generator<Dropped> {
  const served = new Set(jobs.flatMap(({ domains = [] }) => [...domains]));
  for (const { hosts } of kept) if (hosts !== 'any') for (const host of hosts) served.add(host);
  const servesAny = kept.some(({ hosts }) => hosts === 'any');
  const isServed = (hosts: Hosts): boolean =>
    servesAny || (hosts === 'any' ? served.size > 0 : hosts.some((host) => served.has(host)));
  const identityOf = ({ tags }: TagDefinition): string => tags.join('\n');
  const seen = new Set(kept.filter(({ isGuard }) => isGuard).map(identityOf));
  for (const each of dropped) {
    if (!each.isGuard || !isServed(each.hosts) || seen.has(identityOf(each))) continue;
    seen.add(identityOf(each));
    yield each;
  }
}

/** Gives a stand-in to each dropped middleware that kept routers use, and returns whether all of them got one. */
function replaceMiddlewares(
  kept: readonly TagDefinition[],
  dropped: readonly Dropped[],
  tryStandIn: TryStandIn,
): boolean {
  const missing = new Map(dropped.filter(({ isRouter }) => !isRouter).map((each) => [each.name, each]));
  for (const { name } of kept) missing.delete(name);
  const used = new Set(kept.flatMap(({ uses }) => uses));
  // The loop also visits the members of chains, which it adds.
  for (const name of used) {
    const middleware = missing.get(name);
    if (middleware === undefined) continue;
    if (!tryStandIn(middleware)) return false;
    for (const member of middleware.uses) used.add(member);
  }
  return true;
}

/** Whether a router of an instance can match any of the hosts. */
export const servesAnyOf = (instance: RoutedInstance, hosts: ReadonlySet<string>): boolean =>
  hosts.size > 0 &&
  definitionsOf(instance).some((each) => each.hosts === 'any' || each.hosts.some((host) => hosts.has(host)));
