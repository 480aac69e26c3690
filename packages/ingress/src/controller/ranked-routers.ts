// Namespaces are kept apart by the order of routers, so that none needs to know the domains of another.
import { groupBy } from '@steppe/values/internal';
import { hostRule } from '../tags/app-tags.js';
import type { Router } from '../tags/confine-tags.js';
import { hostsRule, ruleText } from './rule-text.js';

/** Traefik tries them from the last to the first. Within each, routers keep the priorities of their tags. */
export const BANDS = {
  /** Rules that name no host. */
  anyHost: 0,
  /** Rules for a host that another namespace has served first. */
  later: 1,
  /** What keeps the requests for the domains of apps from the bands before. */
  guard: 2,
  /** Rules for the hosts of their namespace. */
  own: 3,
} as const;
/** At equal priorities. */
const STEPS = { standby: 0, open: 1, closed: 2 } as const;
const HTTP = { protocol: 'http', syntax: 'v3' } as const;
const UNAVAILABLE = { service: 'unavailable@file' };
const ROUTER_COST = 20;

type Fields = Readonly<Record<string, string>>;

export interface RankedRouter {
  readonly protocol: Router['protocol'];
  readonly band: number;
  readonly priority: bigint;
  readonly step: number;
  readonly fields: Fields;
  /** The app whose requests it serves. */
  readonly owner?: string | undefined;
}

export interface Rights {
  /** `undefined` for a domain of another namespace, and with TCP for a host whose holder serves HTTP. */
  readonly bandOf: (host: string, protocol: Router['protocol']) => number | undefined;
  /** The domains of apps that the namespace may serve. */
  readonly domains: ReadonlySet<string>;
  /** The other hosts that its rules name. */
  readonly hosts: readonly string[];
}

/** With `closed`, it answers 503. So it does on `standby`, but only if no equal router is open. */
interface RouterState {
  readonly step: keyof typeof STEPS;
  /** Whether a broader router must not get its requests if Traefik rejects it. */
  readonly mayRestrict: boolean;
  /** That of its middlewares. */
  readonly cost: number;
  readonly owner: string | undefined;
}

/** Collects the routers of one namespace, within its budget for the work at each reload. */
export class NamespaceRouters {
  readonly #rights: Rights;
  readonly #routers: RankedRouter[] = [];
  #budget: number;
  /** Up to this priority, all hosts are closed. */
  #closedUpTo: bigint | undefined;

  constructor(rights: Rights, budget: number) {
    this.#rights = rights;
    this.#budget = budget;
  }

  get all(): readonly RankedRouter[] {
    const limit = this.#closedUpTo;
    if (limit === undefined) return this.#routers;
    // Other hosts may be those of other namespaces, so there it closes only its own routers.
    const isCovered = ({ protocol, band, priority }: RankedRouter): boolean =>
      protocol === 'http' && band === BANDS.anyHost && priority <= limit;
    const { domains, hosts } = this.#rights;
    return this.#routers
      .map((each) => (isCovered(each) ? { ...each, fields: { ...each.fields, ...UNAVAILABLE } } : each))
      .concat(this.#closing([...domains, ...hosts], limit, HTTP));
  }

  /** Domains of equal length have the same default priority, and so can share a router. */
  addDomains(
    { domains, owner }: { readonly domains: readonly string[]; readonly owner: string },
    target: Fields | undefined,
    needsStandby: boolean,
  ): void {
    for (const [length, same] of groupBy(domains, (domain) => hostRule(domain).length)) {
      const place = { protocol: 'http', band: BANDS.own, priority: BigInt(length), owner } as const;
      const rule = hostsRule(same, HTTP);
      if (target !== undefined) this.#routers.push({ ...place, step: STEPS.open, fields: { ...target, rule } });
      if (target === undefined || needsStandby)
        this.#routers.push({ ...place, step: STEPS.standby, fields: { ...UNAVAILABLE, rule } });
    }
  }

  /** @returns whether it is within the budget */
  spend(cost: number): boolean {
    if (cost > this.#budget) return false;
    this.#budget -= cost;
    return true;
  }

  /** @returns whether it is within the budget */
  add(router: Router, { step, mayRestrict, cost, owner }: RouterState): boolean {
    const { protocol, priority, rule, syntax } = router;
    const hasStandby = step === 'open' && mayRestrict;
    if (this.#budget <= 0) return false;
    const places: (readonly [band: number, hosts: readonly string[] | 'any'])[] = [
      ...this.#byBand(rule.hosts === 'any' ? this.#hostsFor(router) : rule.hosts, protocol),
      ...(rule.hosts === 'any' ? [[BANDS.anyHost, 'any'] as const] : []),
    ];
    const costOf = (hosts: readonly string[] | 'any'): number =>
      (ROUTER_COST + rule.cost + (hosts === 'any' ? 0 : hosts.join().length)) * (hasStandby ? 2 : 1) + cost;
    if (!this.spend(places.reduce((sum, [, hosts]) => sum + costOf(hosts), 0))) {
      // Finding its hosts was work too.
      if (rule.hosts === 'any') this.#budget -= this.#rights.domains.size + this.#rights.hosts.length;
      return false;
    }
    for (const [band, hosts] of places) {
      const common = { rule: ruleText(router, hosts), ...(syntax === 'v2' && { rulesyntax: syntax }) };
      const shut = {
        ...common,
        ...UNAVAILABLE,
        ...('tls.passthrough' in router.fields && { 'tls.passthrough': 'true' }),
      };
      const fields = step === 'open' ? { ...router.fields, ...common } : shut;
      this.#routers.push({ protocol, band, priority, step: STEPS[step], fields, owner });
      if (hasStandby) this.#routers.push({ protocol, band, priority, step: STEPS.standby, fields: shut, owner });
    }
    return true;
  }

  /** In place of a router whose rule Traefik does not get, it closes all that the rule might match. */
  closeHostsOf({ protocol, priority, rule: { hosts } }: Router): void {
    if (hosts !== 'any') this.#routers.push(...this.#closing(hosts, priority, { protocol, syntax: 'v3' }));
    else if (protocol === 'http' && (this.#closedUpTo ?? priority) <= priority) this.#closedUpTo = priority;
  }

  #closing(
    hosts: readonly string[],
    priority: bigint,
    dialect: Pick<Router, 'protocol' | 'syntax'>,
  ): readonly RankedRouter[] {
    const { protocol } = dialect;
    return Array.from(this.#byBand(hosts, protocol), ([band, same]) => ({
      protocol,
      band,
      priority,
      step: STEPS.closed,
      fields: {
        ...UNAVAILABLE,
        rule: hostsRule(same, dialect),
        ...(protocol === 'tcp' && { 'tls.passthrough': 'true' }),
      },
    }));
  }

  /** A rule for any host also competes on those of its namespace, except where the app's own router always wins. */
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

/** Answers what no router of their own namespaces has matched. */
export const guardOf = (domains: readonly string[]): RankedRouter => ({
  protocol: 'http',
  band: BANDS.guard,
  priority: 0n,
  step: 0,
  fields: { ...UNAVAILABLE, rule: hostsRule(domains, HTTP) },
});

/** Matches no request. Traefik keeps the connections for these hosts from all TCP routers. */
export const httpsMarkOf = (hosts: readonly string[]): RankedRouter => ({
  ...guardOf([]),
  band: BANDS.anyHost,
  fields: { ...UNAVAILABLE, rule: `ClientIP(\`0.0.0.0\`) && (${hosts.map(hostRule).join(' || ')})` },
});

/** The tags of each, whose priorities give the order. */
export function tagsOfRouters(routers: readonly RankedRouter[]): readonly (readonly string[])[] {
  const compare = (a: RankedRouter, b: RankedRouter): number =>
    a.band - b.band || Number(a.priority - b.priority) || a.step - b.step;
  const sorted = routers.toSorted(compare);
  let rank = 1;
  return sorted.map((router, at) => {
    if (compare(sorted[at - 1] ?? router, router) !== 0) rank += 1;
    // No tag has a part in the name, so no job can make its requests those of an app.
    const name = router.owner === undefined ? `r${at}` : `r${at}-${router.owner}`;
    return Object.entries({ entrypoints: 'websecure', priority: `${rank}`, ...router.fields }).map(
      ([field, value]) => `traefik.${router.protocol}.routers.${name}.${field}=${value}`,
    );
  });
}

/** @param name - as in Traefik's log @returns empty for a router of no app */
export const ownerOfRouter = (name: string): string => /\d-([\da-f]{16})@nomad$/.exec(name)?.[1] ?? '';
