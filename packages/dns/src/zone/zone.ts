import { isIP } from 'node:net';
import type { Clock, Random } from '@steppe/runtime';
import type { Answer, Question } from 'dns-packet';
import type { Catalog } from '../catalog/catalog.js';
import type { Instance } from '../catalog/service-source.js';
import type { Resolution } from '../transport/messages.js';

/** More than fit into a UDP reply. Bounds the work for one query over TCP. */
const MAX_RECORDS = 256;
/** Services may have the name of another as their address. */
const MAX_ALIASES = 3;

/** `SUBJECT.service`, optionally followed by `DATACENTER`, or by `NAMESPACE.ns` and `DATACENTER.dc`. */
const SERVICE = /^(.+)\.service(?:\.([^.]+)|(?:\.([^.]+)\.ns)?(?:\.([^.]+)\.dc)?)$/;
/** RFC 2782: `_NAME._TAG`. */
const SRV_SUBJECT = /^_([^.]+)\._([^.]+)$/;
const ADDRESS = /^([0-9a-f]{8}|[0-9a-f]{32})\.addr(?:\.[^.]+)?$/;
/** Resolvers that minimize their queries (RFC 9156) ask for these first, and would stop at NXDOMAIN. */
const BRANCH = /^(?:(?:_[^.]+\.)?service|addr)(?:\.|$)|^[^.]+$|^[^.]+\.(?:ns|dc)$|^(?:[^.]+\.)?ns\.[^.]+\.dc$/;

const HOST_NAME = /^(?=.{1,253}$)[\w-]{1,63}(?:\.[\w-]{1,63})*$/;

export interface ZoneOptions {
  readonly domains: readonly string[];
  readonly ttlSeconds: number;
}

export interface ZoneDeps {
  readonly catalog: Pick<Catalog, 'lookup'>;
  readonly clock: Clock;
  readonly random: Random;
}

/** A question about a name in one of the domains. */
interface Asked {
  /** As it was written, because some resolvers vary the case and compare it. */
  readonly name: string;
  readonly type: string;
  readonly domain: string;
  readonly aliases: number;
}

interface ServiceName {
  readonly kind: 'service';
  readonly service: string;
  readonly tag?: string | undefined;
  readonly datacenter?: string | undefined;
  readonly namespace?: string | undefined;
}

/** What a name in one of the agent's domains stands for. `branch`: it has no records, but names below it do. */
type ZoneName =
  | ServiceName
  | { readonly kind: 'address'; readonly address: string }
  | { readonly kind: 'apex' | 'branch' | 'unknown' };

/** The records of the agent's domains. */
export class Zone {
  readonly #domains: readonly string[];
  readonly #ttl: number;
  readonly #deps: ZoneDeps;

  constructor({ domains, ttlSeconds }: ZoneOptions, deps: ZoneDeps) {
    const plain = domains.map((domain) => domain.toLowerCase().replace(/\.$/, ''));
    this.#domains = plain.toSorted((a, b) => b.length - a.length);
    this.#ttl = ttlSeconds;
    this.#deps = deps;
  }

  /** `undefined` for a name outside the agent's domains. */
  domainOf(name: string): string | undefined {
    const lower = name.toLowerCase();
    return this.#domains.find((domain) => lower === domain || lower.endsWith(`.${domain}`));
  }

  async resolve({ name, type }: Question, aliases = 0): Promise<Resolution> {
    const domain = this.domainOf(name);
    if (domain === undefined) return { rcode: 'REFUSED' };
    const asked: Asked = { name, type, domain, aliases };
    if (asked.type === 'AXFR' || asked.type === 'IXFR') return { rcode: 'NOTIMP' };
    const parsed = parseName(name.toLowerCase().slice(0, -domain.length - 1));
    switch (parsed.kind) {
      case 'service':
        return this.#resolveService(asked, parsed);
      case 'address':
        return this.#found(asked, this.#addresses(asked, [parsed.address]));
      case 'apex':
        return this.#found(asked, type === 'SOA' ? [this.#soa(domain)] : []);
      case 'branch':
        return this.#found(asked, []);
      case 'unknown':
        return this.#missing(asked);
    }
  }

  async #resolveService(asked: Asked, { service, namespace, tag, datacenter }: ServiceName): Promise<Resolution> {
    const all = await this.#deps.catalog.lookup(service, namespace);
    if (all === undefined) return { rcode: 'SERVFAIL' };
    const matching = all.filter(
      (each) => (tag === undefined || each.tags.includes(tag)) && (datacenter ?? each.datacenter) === each.datacenter,
    );
    if (matching.length === 0) return this.#missing(asked);
    if (asked.type === 'SRV') return this.#locations(asked, matching);
    const addresses = [...new Set(matching.map(({ address }) => address))];
    // An alias must be the only record of its name, so host names count only if no instance has an IP address.
    if (addresses.some(isIpAddress)) return this.#found(asked, this.#addresses(asked, addresses));
    const [host] = this.#shuffled(addresses.filter((address) => recordTypeOf(address) === 'CNAME'));
    return host === undefined ? this.#found(asked, []) : this.#resolveAlias(asked, host.replace(/\.$/, ''));
  }

  #addresses({ name, type }: Pick<Asked, 'name' | 'type'>, addresses: readonly string[]): readonly Answer[] {
    const wanted = addresses.filter((each) => (type === 'ANY' ? isIpAddress(each) : recordTypeOf(each) === type));
    return this.#shuffled(wanted).flatMap((data) => {
      const kind = recordTypeOf(data);
      return kind === 'A' || kind === 'AAAA' ? [{ name, type: kind, ttl: this.#ttl, data }] : [];
    });
  }

  #locations(asked: Asked, instances: readonly Instance[]): Resolution {
    const answers = new Map<string, Answer>();
    const additionals = new Map<string, readonly Answer[]>();
    for (const { address, port, datacenter } of this.#shuffled(instances)) {
      const type = recordTypeOf(address);
      if (type === undefined || !Number.isInteger(port) || port < 0 || port > 65_535) continue;
      const place = /^[\w-]{1,63}$/.test(datacenter) ? `${datacenter}.${asked.domain}` : asked.domain;
      const target = type === 'CNAME' ? address : `${addressLabel(address)}.addr.${place}`;
      const data = { priority: 1, weight: 1, port, target };
      answers.set(`${target}:${port}`, { name: asked.name, type: 'SRV', ttl: this.#ttl, data });
      additionals.set(target, this.#addresses({ name: target, type: 'ANY' }, [address]));
    }
    return { ...this.#found(asked, [...answers.values()]), additionals: [...additionals.values()].flat() };
  }

  async #resolveAlias({ name, type, aliases }: Asked, host: string): Promise<Resolution> {
    const alias: Answer = { name, type: 'CNAME', ttl: this.#ttl, data: host };
    if (type !== 'A' && type !== 'AAAA') return { rcode: 'NOERROR', answers: [alias] };
    if (this.domainOf(host) === undefined) return { rcode: 'NOERROR', answers: [alias], outsideName: host };
    if (aliases >= MAX_ALIASES) return { rcode: 'SERVFAIL' };
    const next = await this.resolve({ name: host, type }, aliases + 1);
    return next.rcode === 'SERVFAIL' ? next : { ...next, answers: [alias, ...(next.answers ?? [])] };
  }

  #found({ domain }: Asked, answers: readonly Answer[]): Resolution {
    return { rcode: 'NOERROR', answers, authorities: answers.length === 0 ? [this.#soa(domain)] : [] };
  }

  #missing({ domain }: Asked): Resolution {
    return { rcode: 'NXDOMAIN', authorities: [this.#soa(domain)] };
  }

  /** Its minimum of 0 keeps resolvers from caching that a service is missing. */
  #soa(domain: string): Answer {
    const serial = Math.floor(this.#deps.clock.now() / 1_000);
    const timers = { refresh: 3_600, retry: 600, expire: 86_400, minimum: 0 };
    return {
      name: domain,
      type: 'SOA',
      ttl: 0,
      data: { mname: `ns.${domain}`, rname: `hostmaster.${domain}`, serial, ...timers },
    };
  }

  /** A random sample in random order, which spreads the load of clients that take the first record. */
  #shuffled<T>(items: readonly T[]): readonly T[] {
    const pool = [...items];
    const count = Math.min(pool.length, MAX_RECORDS);
    for (let at = 0; at < Math.min(count, pool.length - 1); at += 1) {
      const other = at + Math.floor(this.#deps.random.next() * (pool.length - at));
      [pool[at], pool[other]] = [pool[other] as T, pool[at] as T];
    }
    return pool.slice(0, count);
  }
}

function isIpAddress(address: string): boolean {
  const type = recordTypeOf(address);
  return type === 'A' || type === 'AAAA';
}

/** @param relative - in lower case, without the domain */
function parseName(relative: string): ZoneName {
  if (relative === '') return { kind: 'apex' };
  const [, subject = relative, short, namespace, long] = SERVICE.exec(relative) ?? [];
  const place = { kind: 'service', namespace, datacenter: short ?? long } as const;
  const [, name, protocol] = SRV_SUBJECT.exec(subject) ?? [];
  // Consul: the protocol is a tag, except that `_tcp` matches all instances.
  if (name !== undefined) return { ...place, service: name, tag: protocol === 'tcp' ? undefined : protocol };
  if (subject !== relative && !/^_[^.]+$/.test(subject)) {
    const dot = subject.lastIndexOf('.');
    return { ...place, service: subject.slice(dot + 1), tag: dot === -1 ? undefined : subject.slice(0, dot) };
  }
  const [, hex] = ADDRESS.exec(relative) ?? [];
  if (hex !== undefined) return { kind: 'address', address: addressOf(hex) };
  return { kind: BRANCH.test(relative) ? 'branch' : 'unknown' };
}

const addressOf = (hex: string): string =>
  hex.length === 8 ? Buffer.from(hex, 'hex').join('.') : hex.replace(/(.{4})(?!$)/g, '$1:');

/** The record type for a service's address; `undefined` if DNS cannot express it. Jobs may register any text. */
function recordTypeOf(address: string): 'A' | 'AAAA' | 'CNAME' | undefined {
  const version = isIP(address);
  if (version === 4) return 'A';
  if (version === 6) return address.includes('%') ? undefined : 'AAAA';
  return HOST_NAME.test(address.replace(/\.$/, '')) ? 'CNAME' : undefined;
}

/** An IP address as the label of `HEX.addr.DOMAIN`, which resolves without any state. */
function addressLabel(address: string): string {
  if (!address.includes(':')) return Buffer.from(address.split('.').map(Number)).toString('hex');
  // A URL has the canonical form, which has no dotted part.
  const halves = new URL(`http://[${address}]`).hostname.slice(1, -1).split('::');
  const [head = '', tail = ''] = halves.map((half) =>
    half.replace(/[^:]+/g, (group) => group.padStart(4, '0')).replaceAll(':', ''),
  );
  return head + tail.padStart(32 - head.length, '0');
}
