// What apps and instances take of the share of their namespace.
import { isRouteTag } from '@steppe/domain/internal';
import type { IngressQuota } from './namespace-policy.js';

export type QuotaUsage = Readonly<Record<'routes' | 'bytes' | 'domains', number>>;

/** Something in the table of routes. Within a job, each route and each host counts once. */
export interface QuotaItem {
  readonly routes: readonly string[];
  readonly hosts: readonly string[];
  readonly bytes: number;
}

export const NO_USAGE: QuotaUsage = { routes: 0, bytes: 0, domains: 0 };

/** The fields of an instance or an app, with an IP address. */
const ENTRY_BYTES = 192;
const ADDRESS_BYTES = 48;
const PORT_BYTES = 6;
/** The table lists the domains of an app once, so its instances need not repeat all of their routers. */
const MAX_DOMAIN_TAGS = 32;

const DEFINITION = /^traefik\.((?:http|tcp)\.(?:routers|middlewares|services)\.[^.=]+)\.([^=]+)=/i;

export const combineUsage = (a: QuotaUsage, b: QuotaUsage, combine: (a: number, b: number) => number): QuotaUsage => ({
  routes: combine(a.routes, b.routes),
  bytes: combine(a.bytes, b.bytes),
  domains: combine(a.domains, b.domains),
});

export const sumUsage = (all: readonly QuotaUsage[]): QuotaUsage =>
  all.reduce((sum, each) => combineUsage(sum, each, (a, b) => a + b), NO_USAGE);

export const usageLimitOf = ({ routes, tagsKib, domains }: IngressQuota): QuotaUsage => ({
  routes,
  bytes: 1_024 * tagsKib,
  domains,
});

export const isWithin = (use: QuotaUsage, limit: QuotaUsage): boolean =>
  use.routes <= limit.routes && use.bytes <= limit.bytes && use.domains <= limit.domains;

const SHARES = [
  { key: 'routes', unit: 'routes', flag: 'max-routes', size: 1 },
  { key: 'bytes', unit: 'KiB of tags', flag: 'max-tags-kib', size: 1_024 },
  { key: 'domains', unit: 'domains', flag: 'max-domains', size: 1 },
] as const;

/**
 * Names the shares that a use exceeds, and the command that raises them; `undefined` if there are none.
 * @param verb - such as `needs`
 */
export function describeExcess(
  namespace: string,
  verb: string,
  use: QuotaUsage,
  limit: QuotaUsage,
): string | undefined {
  const exceeded = SHARES.filter(({ key }) => use[key] > limit[key]).map((each) => ({
    ...each,
    used: Math.ceil(use[each.key] / each.size),
  }));
  if (exceeded.length === 0) return undefined;
  const amounts = exceeded.map(({ key, unit, size, used }) => `${used} ${unit}, and its share is ${limit[key] / size}`);
  const flags = exceeded.map(({ flag, used }) => `-${flag}=${used}`);
  return `namespace "${namespace}" ${verb} ${amounts.join('; ')}. An operator can raise that with \`steppe ingress enable -namespace=${namespace} ${flags.join(' ')}\``;
}

/** Splits a tag that defines a router, a middleware or a service. `name` is like `http.routers.web`. */
export function definitionInTag(tag: string): Readonly<Record<'name' | 'field' | 'value', string>> | undefined {
  const [start, name = '', field = ''] = DEFINITION.exec(tag) ?? [];
  if (start === undefined) return undefined;
  return { name: name.toLowerCase(), field: field.trim().toLowerCase(), value: tag.slice(start.length).trim() };
}

/** In every spelling that Traefik takes. */
export const hostsInRule = (rule: string): readonly string[] =>
  [...rule.matchAll(/host(?:sni)?\s{0,100}\(([^()]+)/gi)].flatMap(([, list = '']) => hostsInList(list));

const hostsInList = (list: string): readonly string[] =>
  list
    .toLowerCase()
    .split(/[\s,`"]+/)
    .map((host) => host.replace(/\.$/, ''))
    .filter((host) => host !== '' && host !== '*');

/** The tags that the table has for an instance of an app. */
export function routedAppTags(tags: readonly string[]): readonly string[] {
  let count = 0;
  return tags.filter((tag) => !tag.startsWith('traefik.http.routers.steppe_') || (count += 1) <= MAX_DOMAIN_TAGS);
}

const sizeOf = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));

export const appItem = (name: string): QuotaItem => ({ routes: [name], hosts: [], bytes: ENTRY_BYTES + sizeOf(name) });

export const domainItem = (domain: string): QuotaItem => ({
  routes: [],
  hosts: [domain],
  bytes: domain.length + 3,
});

interface Instance {
  /** That of its service. */
  readonly name: string;
  readonly tags: readonly string[];
  readonly address?: string;
  /** How many its allocation has. */
  readonly ports?: number;
  readonly isApp?: boolean;
}

export function instanceItem({ name, tags: given, address = '', ports = 0, isApp = false }: Instance): QuotaItem {
  const tags = isApp ? routedAppTags(given) : given;
  const definitions = tags.flatMap((tag) => (isApp && isRouteTag(tag) ? [] : (definitionInTag(tag) ?? [])));
  const hosts = definitions.flatMap(({ field, value }) =>
    field === 'rule' ? hostsInRule(value) : field.startsWith('tls.domains') ? hostsInList(value) : [],
  );
  return {
    routes: [name, ...new Set(definitions.map((each) => `.${each.name}`))],
    hosts: [...new Set(hosts)],
    bytes:
      ENTRY_BYTES + sizeOf(name) + Math.max(0, sizeOf(address) - ADDRESS_BYTES) + PORT_BYTES * ports + sizeOf(tags),
  };
}

/** Adds up the parts of one job. */
export class UsageCounter {
  readonly #routes = new Set<string>();
  readonly #hosts = new Set<string>();
  #bytes = 0;

  constructor(parts: readonly QuotaItem[] = []) {
    for (const part of parts) this.add(part);
  }

  get use(): QuotaUsage {
    return { routes: this.#routes.size, bytes: this.#bytes, domains: this.#hosts.size };
  }

  /** @returns whether the part was added, which it is unless the use would then exceed the limit */
  add({ routes, hosts, bytes }: QuotaItem, limit?: QuotaUsage): boolean {
    const fits =
      limit === undefined ||
      (this.#bytes + bytes <= limit.bytes &&
        hasRoom(this.#routes, routes, limit.routes) &&
        hasRoom(this.#hosts, hosts, limit.domains));
    if (!fits) return false;
    for (const each of routes) this.#routes.add(each);
    for (const each of hosts) this.#hosts.add(each);
    this.#bytes += bytes;
    return true;
  }
}

function hasRoom(known: ReadonlySet<string>, names: readonly string[], limit: number): boolean {
  let { size } = known;
  return names.every((name) => known.has(name) || (size += 1) <= limit);
}
