// Orders the routers of all namespaces. That order alone keeps namespaces apart, so the rules of one never have to list
// the domains of another.
import { groupBy } from '@steppe/values/internal';
import { hostRule } from '../tags/app-tags.js';
import type { Router } from '../tags/router.js';
import type { Hosts } from '../tags/rule.js';
import { hostsRule, ruleText } from './rule-text.js';

/** Traefik tries the bands from the highest to the lowest. Within a band, routers keep the priorities of their tags. */
export const BANDS = {
  /** Rules that name no host. */
  anyHost: 0,
  /** Rules for a host that another namespace has served first. */
  later: 1,
  /** Routers that keep the requests for the domains of apps from the lower bands. */
  guard: 2,
  /** Rules for the hosts of their namespace. */
  own: 3,
} as const;
/**
 * An `open` router passes requests on, and the others answer 503. At equal priorities the higher number wins, so a router
 * on `standby` answers only if no equal router is open.
 */
const MODE_RANKS = { standby: 0, open: 1, closed: 2 } as const;
const HTTP = { protocol: 'http', syntax: 'v3' } as const;
/** The fields of a router that answers 503. */
export const UNAVAILABLE = { service: 'unavailable@file' };
/** The cost of a router without its rule and its middlewares, in the unit of `Load.cost`. */
const ROUTER_COST = 20;

export type RouterMode = keyof typeof MODE_RANKS;
type Fields = Readonly<Record<string, string>>;

export interface RankedRouter {
  readonly protocol: Router['protocol'];
  readonly band: number;
  readonly priority: bigint;
  readonly mode: RouterMode;
  readonly fields: Fields;
  /** Identifies the app whose requests it serves, for the request log and the counters. */
  readonly appId?: string | undefined;
}

/** Which hosts a namespace may serve. */
export interface HostRights {
  /**
   * The band of the namespace's routers for a host. It is `undefined` for a domain of another namespace, and with TCP
   * also for a host whose holder serves HTTP.
   */
  readonly bandOf: (host: string, protocol: Router['protocol']) => number | undefined;
  /** The domains of apps that the namespace may serve. */
  readonly domains: ReadonlySet<string>;
  /** The other hosts that its rules name. */
  readonly hosts: readonly string[];
}

interface RouterState {
  readonly mode: RouterMode;
  /** Whether a broader router must not get its requests if Traefik rejects it. */
  readonly mayRestrict: boolean;
  /** The cost of its middlewares. */
  readonly cost: number;
  readonly appId: string | undefined;
}

interface AppDomains {
  readonly domains: readonly string[];
  readonly appId: string;
  /** The service and the middlewares of the app; `undefined` if it answers 503. */
  readonly target: Fields | undefined;
  /** Whether Traefik may reject the target, so that a second router must keep the domains from other routers. */
  readonly needsStandby: boolean;
}

/** Collects the routers of one namespace, within its budget for the work at each reload. */
export class NamespaceRouters {
  readonly #rights: HostRights;
  readonly #routers: RankedRouter[] = [];
  #budget: number;
  /** All hosts of the namespace are closed up to this priority, because a router for any host was left out. */
  #closedUpTo: bigint | undefined;

  constructor(rights: HostRights, budget: number) {
    this.#rights = rights;
    this.#budget = budget;
  }

  get all(): readonly RankedRouter[] {
    const limit = this.#closedUpTo;
    if (limit === undefined) return this.#routers;
    // The remaining hosts may belong to other namespaces, so for those it closes only the namespace's own routers.
    const isCovered = ({ protocol, band, priority }: RankedRouter): boolean =>
      protocol === 'http' && band === BANDS.anyHost && priority <= limit;
    const { domains, hosts } = this.#rights;
    return this.#routers
      .map((each) => (isCovered(each) ? { ...each, fields: { ...each.fields, ...UNAVAILABLE } } : each))
      .concat(this.#closing([...domains, ...hosts], limit, HTTP));
  }

  /** Domains of equal length have the same default priority, and so can share a router. */
  addDomains({ domains, appId, target, needsStandby }: AppDomains): void {
    for (const [length, same] of groupBy(domains, (domain) => hostRule(domain).length)) {
      const place = { protocol: 'http', band: BANDS.own, priority: BigInt(length), appId } as const;
      const rule = hostsRule(same, HTTP);
      if (target !== undefined) this.#routers.push({ ...place, mode: 'open', fields: { ...target, rule } });
      if (target === undefined || needsStandby)
        this.#routers.push({ ...place, mode: 'standby', fields: { ...UNAVAILABLE, rule } });
    }
  }

  /** Takes a cost from the budget if it fits, and returns whether it did. */
  trySpend(cost: number): boolean {
    if (cost > this.#budget) return false;
    this.#budget -= cost;
    return true;
  }

  /** Adds a router to each band in which it has hosts if the budget allows that, and returns whether it did. */
  tryAdd(router: Router, { mode, mayRestrict, cost, appId }: RouterState): boolean {
    const { protocol, priority, rule, syntax } = router;
    const hasStandby = mode === 'open' && mayRestrict;
    if (this.#budget <= 0) return false;
    const places: (readonly [band: number, hosts: Hosts])[] = [
      ...this.#byBand(rule.hosts === 'any' ? this.#hostsFor(router) : rule.hosts, protocol),
      ...(rule.hosts === 'any' ? [[BANDS.anyHost, 'any'] as const] : []),
    ];
    const costOf = (hosts: Hosts): number =>
      (ROUTER_COST + rule.cost + (hosts === 'any' ? 0 : hosts.join().length)) * (hasStandby ? 2 : 1) + cost;
    if (!this.trySpend(places.reduce((sum, [, hosts]) => sum + costOf(hosts), 0))) {
      // Listing the hosts was work too. Without a charge, many refused routers could slow down the controller.
      if (rule.hosts === 'any') this.#budget -= this.#rights.domains.size + this.#rights.hosts.length;
      return false;
    }
    for (const [band, hosts] of places) {
      const common = { rule: ruleText(router, hosts), ...(syntax === 'v2' && { rulesyntax: syntax }) };
      const unavailable = {
        ...common,
        ...UNAVAILABLE,
        ...('tls.passthrough' in router.fields && { 'tls.passthrough': 'true' }),
      };
      const fields = mode === 'open' ? { ...router.fields, ...common } : unavailable;
      this.#routers.push({ protocol, band, priority, mode, fields, appId });
      if (hasStandby) this.#routers.push({ protocol, band, priority, mode: 'standby', fields: unavailable, appId });
    }
    return true;
  }

  /** Closes everything that a router's rule might match. This replaces a router whose rule Traefik does not get. */
  closeHostsOf({ protocol, priority, rule: { hosts } }: Router): void {
    if (hosts !== 'any') this.#routers.push(...this.#closing(hosts, priority, { protocol, syntax: 'v3' }));
    else if (protocol === 'http' && (this.#closedUpTo === undefined || this.#closedUpTo < priority))
      this.#closedUpTo = priority;
  }

  #closing(
    hosts: readonly string[],
    priority: bigint,
    kind: Pick<Router, 'protocol' | 'syntax'>,
  ): readonly RankedRouter[] {
    const { protocol } = kind;
    return Array.from(this.#byBand(hosts, protocol), ([band, same]) => ({
      protocol,
      band,
      priority,
      mode: 'closed',
      fields: {
        ...UNAVAILABLE,
        rule: hostsRule(same, kind),
        ...(protocol === 'tcp' && { 'tls.passthrough': 'true' }),
      },
    }));
  }

  /**
   * The hosts of the namespace on which a rule for any host competes. It omits the domains on which the app's own
   * router always wins.
   */
  #hostsFor({ protocol, priority }: Router): readonly string[] {
    const { domains, hosts } = this.#rights;
    return protocol === 'tcp' ? [] : [...domains].filter((domain) => hostRule(domain).length <= priority).concat(hosts);
  }

  #byBand(hosts: readonly string[], protocol: Router['protocol']): readonly (readonly [number, readonly string[]])[] {
    return [...groupBy(hosts, (host) => this.#rights.bandOf(host, protocol))].flatMap(([band, same]) =>
      band === undefined ? [] : [[band, same] as const],
    );
  }
}

/** A router that answers 503 to the requests for these domains that no router of their own namespace has matched. */
export const domainGuardOf = (domains: readonly string[]): RankedRouter => ({
  protocol: 'http',
  band: BANDS.guard,
  priority: 0n,
  mode: 'standby',
  fields: { ...UNAVAILABLE, rule: hostsRule(domains, HTTP) },
});

/**
 * A router that matches no request. Because it names the hosts, Traefik keeps their connections from all TCP routers.
 */
export const httpsMarkerOf = (hosts: readonly string[]): RankedRouter => ({
  protocol: 'http',
  band: BANDS.anyHost,
  priority: 0n,
  mode: 'standby',
  fields: { ...UNAVAILABLE, rule: `ClientIP(\`0.0.0.0\`) && (${hosts.map(hostRule).join(' || ')})` },
});

/** Writes the tags of each router, with priorities that express the order of bands, priorities and modes. */
export function tagsOfRouters(routers: readonly RankedRouter[], prefix: string): readonly (readonly string[])[] {
  const compare = (a: RankedRouter, b: RankedRouter): number =>
    a.band - b.band || Number(a.priority - b.priority) || MODE_RANKS[a.mode] - MODE_RANKS[b.mode];
  const sorted = routers.toSorted(compare);
  let rank = 1;
  return sorted.map((router, at) => {
    if (compare(sorted[at - 1] ?? router, router) !== 0) rank += 1;
    // No text of a tag gets into the name, so no job can have its requests logged as those of an app.
    const name = router.appId === undefined ? `${prefix}${at}` : `${prefix}${at}-${router.appId}`;
    return Object.entries({ entrypoints: 'websecure', priority: `${rank}`, ...router.fields }).map(
      ([field, value]) => `traefik.${router.protocol}.routers.${name}.${field}=${value}`,
    );
  });
}

/** The ID of the app to which a router in Traefik's access log or metrics belongs; empty if it belongs to none. */
export const appIdOfRouter = (name: string): string => /\d-([\da-f]{16})@nomad$/.exec(name)?.[1] ?? '';
