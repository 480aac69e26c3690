// What each app, domain and instance in the route table counts against the quota of its namespace.
import { isRouteTag } from '@steppe/domain/internal';
import { definitionInTag, hostsInList, hostsInRule } from './tag-scan.js';

/** The size of an app or an instance in the route table's JSON, without its name, ports and tags. */
const ENTRY_BYTES = 192;
/** The part of `ENTRY_BYTES` that is for the address. Any IP address fits, but a host name can be longer. */
const ADDRESS_BYTES = 48;
/** Five digits and a comma. */
const PORT_BYTES = 6;
/** Two quotes and a comma. */
const LIST_ITEM_BYTES = 3;
/** The route table lists the domains of an app once, so its instances need not repeat the routers for all of them. */
const MAX_DOMAIN_TAGS = 32;

/** An entry of the route table, as the quota counts it. */
export interface QuotaItem {
  /** The names of its services, routers and middlewares. */
  readonly routes: readonly string[];
  readonly hosts: readonly string[];
  readonly bytes: number;
}

interface Instance {
  /** The name of its service. */
  readonly name: string;
  readonly tags: readonly string[];
  readonly address?: string;
  /** The number of ports that its allocation has. */
  readonly ports?: number;
  readonly isApp?: boolean;
}

const jsonBytes = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));

/** The tags that the route table has for an instance of an app. */
export function routedAppTags(tags: readonly string[]): readonly string[] {
  let domainTags = 0;
  return tags.filter((tag) => {
    if (!tag.startsWith('traefik.http.routers.steppe_')) return true;
    domainTags += 1;
    return domainTags <= MAX_DOMAIN_TAGS;
  });
}

export const appItem = (name: string): QuotaItem => ({
  routes: [name],
  hosts: [],
  bytes: ENTRY_BYTES + jsonBytes(name),
});

export const domainItem = (domain: string): QuotaItem => ({
  routes: [],
  hosts: [domain],
  bytes: domain.length + LIST_ITEM_BYTES,
});

export function instanceItem({ name, tags: given, address = '', ports = 0, isApp = false }: Instance): QuotaItem {
  const tags = isApp ? routedAppTags(given) : given;
  // The generated tags of an app count through `appItem` and `domainItem`.
  const definitions = tags.filter((tag) => !isApp || !isRouteTag(tag)).flatMap((tag) => definitionInTag(tag) ?? []);
  const hosts = definitions.flatMap(({ field, value }) => {
    if (field === 'rule') return hostsInRule(value);
    return field.startsWith('tls.domains') ? hostsInList(value) : [];
  });
  const extraAddressBytes = Math.max(0, jsonBytes(address) - ADDRESS_BYTES);
  return {
    // The dot keeps the names of definitions apart from those of services.
    routes: [name, ...new Set(definitions.map((each) => `.${each.name}`))],
    hosts: [...new Set(hosts)],
    bytes: ENTRY_BYTES + jsonBytes(name) + extraAddressBytes + PORT_BYTES * ports + jsonBytes(tags),
  };
}
