import { INGRESS_JOB } from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import { LRUCache } from '@steppe/values/internal';
import type { Question } from 'dns-packet';
import type { Catalog } from '../catalog/catalog.js';
import { versionOf } from '../catalog/versions.js';
import type { Resolution } from '../transport/messages.js';
import { recordSetOf, type EncodedRecord, type RecordSet } from '../transport/records.js';
import { addressRecords, serviceRecords, type ServiceRecords } from './service-records.js';

const MAX_CACHED_RECORDS = 32_768;
/** Services may have the name of another as their address. */
const MAX_ALIASES = 3;

/** `SUBJECT.service`, optionally followed by `DATACENTER`, or by `NAMESPACE.ns` and `DATACENTER.dc`. */
const SERVICE = /^(.+)\.service(?:\.([^.]+)|(?:\.([^.]+)\.ns)?(?:\.([^.]+)\.dc)?)$/;
/** RFC 2782: `_NAME._TAG`. */
const SRV_SUBJECT = /^_([^.]+)\._([^.]+)$/;
/** An RFC 2782 name, which needs no `service` label before the datacenter or namespace. */
const SHORT_SERVICE = /^((?:_[^.]+\.)?_[^.]+)(?:\.([^.]+)|(?:\.([^.]+)\.ns)?(?:\.([^.]+)\.dc)?)$/;
/** `APP.NAMESPACE.app`, which leads to the ingress. */
const APP = /^[^.]+\.[^.]+\.app$/;
const ADDRESS = /^([0-9a-f]{8}|[0-9a-f]{32})\.addr(?:\.[^.]+)?$/;
/** Resolvers that minimize their queries (RFC 9156) ask for these first, and would stop at NXDOMAIN. */
const BRANCH = /^(?:service|addr)(?:\.|$)|^[^.]+$|^[^.]+\.(?:ns|dc|app)$|^(?:[^.]+\.)?ns\.[^.]+\.dc$/;

export interface ZoneOptions {
  readonly domains: readonly string[];
  readonly ttlSeconds: number;
  /** 0 for none. */
  readonly aRecordLimit?: number | undefined;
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
  readonly ttl: number;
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
  | { readonly kind: 'apex' | 'server' | 'branch' | 'unknown' };

/** The records of the agent's domains. */
export class Zone {
  readonly #domains: readonly string[];
  readonly #ttl: number;
  readonly #addressLimit: number | undefined;
  readonly #deps: ZoneDeps;
  /** By the type and name of the question. */
  readonly #cache = new LRUCache<string, ServiceRecords & { readonly version: number }>({
    maxSize: MAX_CACHED_RECORDS,
    sizeCalculation: ({ records, hosts }) => 1 + records.length + hosts.length,
  });
  readonly #soas = new Map<string, RecordSet & { readonly serial: number }>();

  constructor({ domains, ttlSeconds, aRecordLimit }: ZoneOptions, deps: ZoneDeps) {
    const plain = domains.map((domain) => domain.toLowerCase().replace(/\.$/, ''));
    this.#domains = plain.toSorted((a, b) => b.length - a.length);
    this.#ttl = ttlSeconds;
    this.#addressLimit = aRecordLimit === 0 ? undefined : aRecordLimit;
    this.#deps = deps;
  }

  /** `undefined` for a name outside the agent's domains. */
  domainOf(name: string): string | undefined {
    const lower = name.toLowerCase();
    return this.#domains.find((domain) => lower === domain || lower.endsWith(`.${domain}`));
  }

  /** @param serverAddress - the address of `ns.DOMAIN` */
  async resolve({ name, type }: Question, serverAddress = '', aliases = 0): Promise<Resolution> {
    const domain = this.domainOf(name);
    if (domain === undefined) return { rcode: 'REFUSED' };
    const asked: Asked = { name, type, domain, ttl: this.#ttl, aliases };
    if (asked.type === 'AXFR' || asked.type === 'IXFR') return { rcode: 'NOTIMP' };
    const parsed = parseName(name.toLowerCase().slice(0, -domain.length - 1));
    switch (parsed.kind) {
      case 'service':
        return this.#resolveService(asked, parsed);
      case 'address':
        return this.#found(asked, addressRecords(parsed.address, asked));
      case 'server':
        return this.#found(asked, addressRecords(serverAddress, asked));
      case 'apex':
        return this.#found(asked, this.#apexRecords(asked));
      case 'branch':
        return this.#found(asked, []);
      case 'unknown':
        return this.#missing(asked);
    }
  }

  async #resolveService(asked: Asked, { service, namespace, tag, datacenter }: ServiceName): Promise<Resolution> {
    const all = await this.#deps.catalog.lookup(service, namespace);
    if (all === undefined) return { rcode: 'SERVFAIL' };
    if (all.length === 0) return this.#missing(asked);
    const key = `${asked.type} ${asked.name.toLowerCase()}`;
    const version = versionOf(all);
    let found = this.#cache.get(key);
    if (found?.version !== version) {
      const placed = all.filter((each) => (datacenter ?? each.datacenter) === each.datacenter);
      const matching = placed.filter(({ tags }) => tag === undefined || tags.includes(tag));
      // The end of a tag with dots is a branch.
      const exists = matching.length > 0 || placed.some(({ tags }) => tags.some((each) => each.endsWith(`.${tag}`)));
      if (!exists) return this.#missing(asked);
      found = { ...serviceRecords(matching, asked), version };
      this.#cache.set(key, found);
    }
    const { records, hosts } = found;
    if (asked.type === 'SRV' && hosts.length > 0) {
      const outsideTargets = hosts.filter((each) => this.domainOf(each) === undefined);
      return { ...this.#found(asked, records), outsideTargets };
    }
    const host = hosts[Math.floor(this.#deps.random.next() * hosts.length)];
    return host === undefined ? this.#found(asked, records) : this.#resolveAlias(asked, host);
  }

  async #resolveAlias({ name, type, ttl, aliases }: Asked, host: string): Promise<Resolution> {
    const alias = recordSetOf({ name, type: 'CNAME', ttl, data: host });
    if (type !== 'A' && type !== 'AAAA') return { rcode: 'NOERROR', answers: [alias] };
    if (this.domainOf(host) === undefined) return { rcode: 'NOERROR', answers: [alias], outsideName: host };
    if (aliases >= MAX_ALIASES) return { rcode: 'SERVFAIL' };
    const next = await this.resolve({ name: host, type }, '', aliases + 1);
    return next.rcode === 'SERVFAIL' ? next : { ...next, answers: [alias, ...(next.answers ?? [])] };
  }

  #apexRecords({ type, domain, ttl }: Asked): readonly EncodedRecord[] {
    if (type === 'NS') return recordSetOf({ name: domain, type, ttl, data: `ns.${domain}` }).records;
    return type === 'SOA' || type === 'ANY' ? this.#soa(domain).records : [];
  }

  #found({ name, type, domain }: Asked, records: readonly EncodedRecord[]): Resolution {
    return records.length === 0
      ? { rcode: 'NOERROR', authorities: [this.#soa(domain)] }
      : { rcode: 'NOERROR', answers: [{ name, records, limit: type === 'SRV' ? undefined : this.#addressLimit }] };
  }

  #missing({ domain }: Asked): Resolution {
    return { rcode: 'NXDOMAIN', authorities: [this.#soa(domain)] };
  }

  /** Its minimum of 0 keeps resolvers from caching that a service is missing. */
  #soa(domain: string): RecordSet {
    const serial = Math.floor(this.#deps.clock.now() / 1_000);
    const known = this.#soas.get(domain);
    if (known?.serial === serial) return known;
    const timers = { refresh: 3_600, retry: 600, expire: 86_400, minimum: 0 };
    const data = { mname: `ns.${domain}`, rname: `hostmaster.${domain}`, serial, ...timers };
    const soa = { ...recordSetOf({ name: domain, type: 'SOA', ttl: 0, data }), serial };
    this.#soas.set(domain, soa);
    return soa;
  }
}

/** @param relative - in lower case, without the domain */
function parseName(relative: string): ZoneName {
  if (relative === '') return { kind: 'apex' };
  if (relative === 'ns') return { kind: 'server' };
  const [, subject, short, namespace, long] = SERVICE.exec(relative) ?? SHORT_SERVICE.exec(relative) ?? [];
  if (subject !== undefined) {
    if (/^_[^.]+$/.test(subject)) return { kind: 'branch' };
    const [service, tag] = parseSubject(subject);
    return { kind: 'service', service, tag, namespace, datacenter: short ?? long };
  }
  const [, hex] = ADDRESS.exec(relative) ?? [];
  if (hex !== undefined) return { kind: 'address', address: addressOf(hex) };
  if (APP.test(relative)) return { kind: 'service', service: INGRESS_JOB.id, namespace: INGRESS_JOB.namespace };
  return { kind: BRANCH.test(relative) ? 'branch' : 'unknown' };
}

const addressOf = (hex: string): string =>
  hex.length === 8 ? Buffer.from(hex, 'hex').join('.') : hex.replace(/(.{4})(?!$)/g, '$1:');

function parseSubject(subject: string): readonly [service: string, tag: string | undefined] {
  const [, name, protocol] = SRV_SUBJECT.exec(subject) ?? [];
  // Consul: the protocol is a tag, except that `_tcp` matches all instances.
  if (name !== undefined) return [name, protocol === 'tcp' ? undefined : protocol];
  const dot = subject.lastIndexOf('.');
  return [subject.slice(dot + 1), dot === -1 ? undefined : subject.slice(0, dot)];
}
