import type { Clock, Metrics, Random } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import type { Question } from 'dns-packet';
import { hostname } from 'node:os';
import { DNS_METRICS } from './metrics.js';
import type { Forwarder } from './tasks/forwarder.js';
import type { Client } from './transport/listener.js';
import { decodeQuery, encodeReply, wantsRecursion, type Query, type Resolution } from './transport/messages.js';
import { recordSetOf, type RecordSet } from './transport/records.js';
import { maxReplyBytes } from './transport/reply-size.js';
import type { Zone } from './zone/zone.js';

/** Enough to ask a second recursor, and less than resolvers wait. */
const ALIAS_MS = 3_000;
/** HAProxy waits for a second, and the other instances of the service must reach it. */
const TARGETS_MS = 500;
/** Half of the queries that one client may have in flight. */
const MAX_TARGETS = 64;

export interface ResponderDeps {
  readonly zone: Zone;
  readonly metrics: Pick<Metrics, 'incrCounter'>;
  readonly forwarder: Pick<Forwarder, 'forward' | 'resolveAddresses'>;
  /** Whether an address belongs to this machine or one of its tasks. */
  readonly isLocal: (address: string) => boolean;
  /** The port for tasks refuses clients that are not local, and resolves all names. */
  readonly servesTasks: boolean;
  readonly clock: Clock;
  readonly random: Random;
}

/** Turns a message into its reply. */
export class Responder {
  readonly #deps: ResponderDeps;
  readonly #hostname = hostname();

  constructor(deps: ResponderDeps) {
    this.#deps = deps;
  }

  /** @returns `undefined` for a message that is not a query */
  async respond(message: Buffer, client: Client): Promise<Buffer | undefined> {
    const { zone, forwarder, isLocal, servesTasks, metrics } = this.#deps;
    const query = decodeQuery(message);
    if (query === undefined) {
      metrics.incrCounter(DNS_METRICS.dropped);
      return undefined;
    }
    if (servesTasks && !isLocal(client.address)) return this.#reply(query, { rcode: 'REFUSED' }, client);
    if (servesTasks && query.name !== undefined && zone.domainOf(query.name) === undefined) {
      const reply = await forwarder.forward(message, client);
      if (reply === undefined) return this.#reply(query, { rcode: 'SERVFAIL' }, client);
      metrics.incrCounter(DNS_METRICS.forwarded);
      return reply;
    }
    const { question, problem } = query;
    if (question === undefined || problem !== undefined)
      return this.#reply(query, { rcode: problem ?? 'FORMERR' }, client);
    const resolution = await zone.resolve(question, client.serverAddress);
    if (!servesTasks && !wantsRecursion(query)) return this.#reply(query, resolution, client);
    const { outsideName: name, outsideTargets } = resolution;
    if (outsideTargets !== undefined) {
      const additionals = await this.#resolveTargets(outsideTargets, client);
      return this.#reply(query, { ...resolution, additionals }, client);
    }
    if (name === undefined) return this.#reply(query, resolution, client);
    return this.#reply(query, await this.#followAlias(resolution, { name, type: question.type }, client), client);
  }

  /** HAProxy would ask this agent for the addresses of the targets, and the agent's port refuses other domains. */
  async #resolveTargets(targets: readonly string[], client: Client): Promise<readonly RecordSet[]> {
    const { forwarder, clock } = this.#deps;
    const sets: RecordSet[] = [];
    const resolve = async (name: string): Promise<void> => {
      for (const type of ['A', 'AAAA'] as const) {
        const found = await forwarder.resolveAddresses({ name, type }, client);
        if (found === undefined) return;
        // HAProxy follows no alias in this section.
        const addresses = found.filter((record) => record.type === type);
        sets.push(...addresses.map((record) => recordSetOf({ ...record, name })));
        if (addresses.length > 0) return;
      }
    };
    const resolving = Promise.all(targets.slice(0, MAX_TARGETS).map(resolve));
    await raceDeadline({ clock, timeoutMs: TARGETS_MS }, () => resolving).catch(() => undefined);
    return sets;
  }

  /** C libraries and dnsmasq do not follow aliases themselves. */
  async #followAlias(alias: Resolution, target: Question, client: Client): Promise<Resolution> {
    const { forwarder, servesTasks, clock } = this.#deps;
    const asking = forwarder.resolveAddresses(target, client);
    const rest = await (servesTasks
      ? asking
      : raceDeadline({ clock, timeoutMs: ALIAS_MS }, () => asking).catch(() => undefined));
    // A client of the agent's port may be a resolver that can follow the alias.
    if (rest === undefined) return servesTasks ? { rcode: 'SERVFAIL' } : alias;
    return { ...alias, answers: [...(alias.answers ?? []), ...rest.map(recordSetOf)] };
  }

  #reply(query: Query, resolution: Resolution, client: Client): Buffer {
    const { metrics, servesTasks, random } = this.#deps;
    const { rcode } = resolution;
    const isLocal = this.#deps.isLocal(client.address);
    metrics.incrCounter(DNS_METRICS.answered, 1, { rcode });
    return encodeReply(query, resolution, {
      protocol: client.protocol,
      recurses: servesTasks && rcode !== 'REFUSED',
      maxBytes: maxReplyBytes(client, query.udpBytes, isLocal),
      // Local addresses repeat on every machine, whereas a remote client should get the same records from every agent.
      clientKey: isLocal ? this.#hostname + client.address : client.address,
      random,
    });
  }
}
