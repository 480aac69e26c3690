import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { isIP } from 'node:net';
import * as v from 'valibot';
import { idPrefix, REGION_KEY, type PortTag } from '../agent-names.js';
import type { ConsulClient } from '../client/consul-client.js';
import type { Notices } from '../notices.js';
import { readConsul, statusIn } from '../client/read-consul.js';

interface CatalogQuery {
  readonly service: string;
  readonly tag: PortTag;
  /** This agent's region, whose servers come first. */
  readonly region: string;
  /** Whether servers of other regions are wanted too. */
  readonly hasOtherRegions: boolean;
}

interface ServerCatalogDeps {
  readonly client: Pick<ConsulClient, 'read'>;
  readonly notices: Notices;
}

/** Whoever may register the service decides what is listed, so these limit the connections of one search. */
const MAX_DATACENTERS = 25;
const MAX_SERVERS = 32;

const HOST_NAME = /^(?=.{1,253}$)\w[\w.-]*$/;

const DATACENTERS = v.array(v.string());
const ENTRY = v.object({
  Address: v.nullish(v.string(), ''),
  ServiceID: v.string(),
  ServiceAddress: v.nullish(v.string(), ''),
  ServicePort: v.number(),
  ServiceMeta: v.nullish(v.object({ [REGION_KEY]: v.optional(v.string()) }), {}),
});
type Entry = v.InferOutput<typeof ENTRY>;
const ENTRIES = v.nullable(v.array(ENTRY), []);

/**
 * Looks up Steppe's servers in Consul's catalog. Their health does not matter: a server is unhealthy until its region
 * has a leader, which needs the other servers.
 */
export class ServerCatalog {
  readonly #query: CatalogQuery;
  readonly #deps: ServerCatalogDeps;

  constructor(query: CatalogQuery, deps: ServerCatalogDeps) {
    this.#query = query;
    this.#deps = deps;
  }

  /** Yields `host:port` of the servers in the datacenter of the Consul agent, then of those in others. Never rejects. */
  async *search({ signal }: { readonly signal: AbortSignal }): AsyncGenerator<readonly string[]> {
    const { client, notices } = this.#deps;
    const { service, tag } = this.#query;
    const seen = new Set<string>();
    const groupOf = (entries: readonly Entry[]): readonly string[] => {
      const group = this.#addressesOf(entries).filter((address) => !seen.has(address));
      for (const address of group) seen.add(address);
      return group.slice(0, MAX_SERVERS);
    };
    const failed = (error: unknown, datacenter = ''): readonly never[] => {
      const fields = { error: errorMessage(error) };
      const subject = `${datacenter} ${statusIn(fields.error)}`;
      if (!signal.aborted) notices.log('warn', 'failed to look up servers in Consul, retrying', fields, subject);
      return [];
    };
    try {
      yield groupOf(await this.#read(''));
      const datacenters = await readConsul(client, '/v1/catalog/datacenters', DATACENTERS);
      if (datacenters.length > 1) {
        // The list does not say which one is the local one.
        const lists = datacenters
          .slice(0, MAX_DATACENTERS)
          .map((name) => this.#read(name).catch((error: unknown) => failed(error, name)));
        yield groupOf((await Promise.all(lists)).flat());
      }
      if (seen.size > 0) return;
      const hint = `with ACLs, consul.token needs service:read on ${service}, and node:read`;
      notices.log('info', 'Consul lists no servers yet', { service, tag, hint });
    } catch (error) {
      failed(error);
    }
  }

  #read(datacenter: string): Promise<readonly Entry[]> {
    const { service, tag } = this.#query;
    const query = new URLSearchParams({ ...(datacenter !== '' && { dc: datacenter }), near: '_agent', tag });
    // `stale`: also while Consul has no leader.
    const path = `/v1/catalog/service/${encodeURIComponent(service)}?${query.toString()}&stale`;
    return readConsul(this.#deps.client, path, ENTRIES);
  }

  /** Entries without a region, such as those registered by hand, may be of any region. */
  #addressesOf(entries: readonly Entry[]): readonly string[] {
    const { hasOtherRegions, region } = this.#query;
    const usable = entries.filter(hasAddress);
    this.#reportNomad(usable.filter(isNomad));
    const where = (matches: (other: string | undefined) => boolean): readonly string[] =>
      usable.filter((entry) => !isNomad(entry) && matches(entry.ServiceMeta[REGION_KEY])).map(addressOf);
    return [
      ...new Set([
        ...where((other) => other === region),
        ...where((other) => other === undefined),
        ...where(() => hasOtherRegions),
      ]),
    ];
  }

  #reportNomad(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    const fields = {
      service: this.#query.service,
      addresses: entries.slice(0, MAX_SERVERS).map(addressOf).join(','),
      fix: 'give all Steppe agents another consul.server_service_name until Nomad is gone',
    };
    this.#deps.notices.log('warn', 'ignoring Nomad servers in Consul, which Steppe cannot join', fields);
  }
}

const isNomad = ({ ServiceID, ServiceMeta }: Entry): boolean =>
  ServiceID.startsWith(idPrefix('server')) && ServiceMeta[REGION_KEY] === undefined;

/** A service without an address of its own has that of its node. */
const hostOf = ({ ServiceAddress, Address }: Entry): string => ServiceAddress || Address;

const addressOf = (entry: Entry): string => joinHostPort(hostOf(entry), entry.ServicePort);

function hasAddress(entry: Entry): boolean {
  const [host, port] = [hostOf(entry), entry.ServicePort];
  return (isIP(host) !== 0 || HOST_NAME.test(host)) && Number.isInteger(port) && port > 0 && port <= 65_535;
}
