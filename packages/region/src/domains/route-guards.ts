// Without a router that has middlewares, its requests reach a wider router. Traefik also drops a router whose middleware is missing.
// So leaving out either could open what it protects, unless something stands in for it.
import { isRouteTag } from '@steppe/domain/internal';
import { combineUsage, definitionInTag, hostsInRule, instanceItem, UsageCounter, type QuotaUsage } from '#ingress';
import type { Demand, RoutedInstance } from './route-demands.js';

/** An instance that is never healthy: its rules answer 503, and its middlewares serve the routers of others. */
export interface StandIn {
  readonly serviceName: string;
  readonly tags: readonly string[];
}

type Hosts = readonly string[] | 'any';

interface Job {
  readonly demand: Demand;
  readonly domains: ReadonlySet<string> | undefined;
  readonly instances: ReadonlySet<RoutedInstance>;
}

/** A router or a middleware. */
interface Definition {
  /** Like `http.routers.web`. */
  readonly name: string;
  readonly tags: readonly string[];
  /** Those that a router matches. */
  readonly hosts: Hosts;
  readonly isGuard: boolean;
  /** The names of the middlewares that it uses. */
  readonly uses: readonly string[];
}

/** The part of a share that stand-ins may take besides it. */
const RESERVE = 0.25;

/** @returns `exposed`: the hosts whose guards have no stand-ins, so that nothing may serve them */
export function replaceGuards(
  jobs: readonly Job[],
  limit: QuotaUsage,
): { readonly standIns: readonly StandIn[]; readonly exposed: Hosts } {
  const kept = jobs.flatMap(({ instances }) => [...instances].flatMap(definitionsOf));
  const served = new Set(jobs.flatMap(({ domains = [] }) => [...domains]));
  for (const { hosts } of kept) if (hosts !== 'any') for (const host of hosts) served.add(host);
  const servesAny = kept.some(({ hosts }) => hosts === 'any');
  const isReached = (hosts: Hosts): boolean =>
    servesAny || (hosts === 'any' ? served.size > 0 : hosts.some((host) => served.has(host)));

  const reserve = combineUsage(limit, limit, (amount) => Math.ceil(amount * RESERVE));
  const tally = new UsageCounter();
  const standIns: StandIn[] = [];
  const standIn = (serviceName: string, given: readonly string[]): boolean => {
    const tags = ['traefik.enable=true', ...given];
    return tally.add(instanceItem({ name: serviceName, tags }), reserve) && standIns.push({ serviceName, tags }) > 0;
  };

  const exposed = new Set<string>();
  const isSeen = new Set(kept.filter(({ isGuard }) => isGuard).map(identityOf));
  const missing = new Map<string, readonly [serviceName: string, middleware: Definition]>();
  for (const { demand, instances } of jobs) {
    for (const instance of demand.instances.filter((each) => !instances.has(each))) {
      const { serviceName } = instance.row;
      for (const each of definitionsOf(instance)) {
        const { name, hosts } = each;
        if (name.includes('.middlewares.')) missing.set(name, [serviceName, each]);
        if (!each.isGuard || !isReached(hosts) || isSeen.has(identityOf(each))) continue;
        isSeen.add(identityOf(each));
        // A TCP router cannot answer 503.
        if (name.startsWith('http.') && standIn(serviceName, each.tags)) continue;
        if (hosts === 'any') return { standIns, exposed: 'any' };
        for (const host of hosts) exposed.add(host);
      }
    }
  }
  for (const { name } of kept) missing.delete(name);
  // The set grows by the members of chains.
  const used = new Set(kept.flatMap(({ uses }) => uses));
  for (const name of used) {
    const [serviceName, middleware] = missing.get(name) ?? [];
    if (serviceName === undefined || middleware === undefined) continue;
    if (name.startsWith('tcp.') || !standIn(serviceName, middleware.tags)) return { standIns, exposed: 'any' };
    for (const each of middleware.uses) used.add(each);
  }
  return { standIns, exposed: [...exposed] };
}

export const servesAnyOf = (instance: RoutedInstance, closed: ReadonlySet<string>): boolean =>
  closed.size > 0 &&
  definitionsOf(instance).some(({ hosts }) => hosts === 'any' || hosts.some((host) => closed.has(host)));

const identityOf = ({ tags }: Definition): string => tags.join('\n');

const known = new WeakMap<RoutedInstance, readonly Definition[]>();

function definitionsOf(instance: RoutedInstance): readonly Definition[] {
  const cached = known.get(instance);
  if (cached !== undefined) return cached;
  const found = new Map<string, Map<string, { readonly tag: string; readonly value: string }>>();
  for (const tag of instance.tags) {
    const {
      name,
      field = '',
      value = '',
    } = (instance.isApp && isRouteTag(tag) ? undefined : definitionInTag(tag)) ?? {};
    if (name === undefined || /^\w+\.services\./.test(name)) continue;
    found.set(name, (found.get(name) ?? new Map()).set(field, { tag, value }));
  }
  const definitions = Array.from(found, ([name, fields]): Definition => {
    const isRouter = /^\w+\.routers\./.test(name);
    const rule = isRouter ? fields.get('rule')?.value : undefined;
    const references = fields.get(isRouter ? 'middlewares' : 'chain.middlewares')?.value.split(',') ?? [];
    const isBlocking = fields.get('service')?.value === 'noop@internal';
    return {
      name,
      tags: [...fields].flatMap(([field, { tag }]) => (isRouter && !MATCHING.has(field) ? [] : tag)),
      hosts: rule === undefined ? [] : hostsMatchedBy(rule),
      isGuard: rule !== undefined && (references.length > 0 || isBlocking),
      uses: references.map(
        (each) => `${name.split('.', 1)[0]}.middlewares.${each.trim().toLowerCase().split('@', 1)[0]}`,
      ),
    };
  });
  known.set(instance, definitions);
  return definitions;
}

const MATCHING: ReadonlySet<string> = new Set(['rule', 'rulesyntax', 'priority', 'entrypoints']);

/** In doubt, a rule matches any host. */
function hostsMatchedBy(rule: string): Hosts {
  const alternatives = rule.split('||').map(hostsInRule);
  const isConfined = !rule.includes('!') && alternatives.every((hosts) => hosts.length > 0);
  return isConfined && !alternatives.flat().some((host) => host.includes('*')) ? alternatives.flat() : 'any';
}
