import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { peerTimers } from '@steppe/runtime/internal';
import { gossipError } from '../errors.js';
import type { GossipNode } from '../memberlist/delegate.js';
import { GOSSIP_METRICS } from '../metrics.js';
import { encodeSerfMessage } from '../wire/serf-codec.js';
import type { QueryFilter, QueryMessage, QueryResponseMessage } from '../wire/serf-message.js';
import type { LamportClock } from './lamport-clock.js';
import { QueryCollector, type Query } from './query-collector.js';

/** Maximum size of an encoded query. */
const QUERY_MAX_BYTES = 1024;
/** Maximum number of this member's open queries. */
const OPEN_MAX = 1024;

export interface QueryOptions {
  /** Only members that pass all filters receive the query. Default: all members. */
  readonly filters?: readonly QueryFilter[];
  /** Whether members acknowledge the query before they answer. Default: no. */
  readonly ack?: boolean;
  /** Number of other members that relay each response: 0-255. Default: 0. */
  readonly relayFactor?: number;
  /**
   * How long responses are accepted, in milliseconds, greater than 0. Default: grows with the pool, see {@link
   * defaultQueryTimeoutMs}.
   */
  readonly timeoutMs?: number;
  /** Closes the query when it aborts. */
  readonly signal?: AbortSignal;
}

export interface QueriesDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** The Lamport clock of queries. */
  readonly lamport: LamportClock;
  /** This member's own node, which receives the responses. */
  readonly local: () => GossipNode;
  /** Number of live members, including this one. */
  readonly liveCount: () => number;
  /** Delivers this member's query to itself and to the pool. */
  readonly publish: (query: QueryMessage, bytes: Uint8Array) => void;
  readonly gossipIntervalMs: number;
  /** Scales the default timeout. */
  readonly timeoutMult: number;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * Default timeout of a query in a pool of `n` live members, in milliseconds: `gossip interval × mult × ceil(log10(n +
 * 1))`.
 */
export function defaultQueryTimeoutMs(gossipIntervalMs: number, timeoutMult: number, n: number): number {
  return gossipIntervalMs * timeoutMult * Math.ceil(Math.log10(n + 1));
}

/** This member's own queries until their timeouts. */
export class Queries {
  readonly #deps: QueriesDeps;
  /** By Lamport time and id. */
  readonly #open = new Map<string, QueryCollector>();

  constructor(deps: QueriesDeps) {
    this.#deps = deps;
  }

  /**
   * Sends a query to the pool, including this member.
   * @throws QUERY_TOO_LARGE, TOO_MANY_QUERIES; the reason of an aborted signal
   */
  ask(name: string, payload: Uint8Array, options: QueryOptions = {}): Query {
    options.signal?.throwIfAborted();
    const { clock, lamport, publish, liveCount, gossipIntervalMs, timeoutMult } = this.#deps;
    if (this.#open.size >= OPEN_MAX) {
      throw gossipError({ code: 'TOO_MANY_QUERIES', limit: OPEN_MAX }, `more than ${OPEN_MAX} queries are open`);
    }
    const numNodes = liveCount();
    const timeoutMs = options.timeoutMs ?? defaultQueryTimeoutMs(gossipIntervalMs, timeoutMult, numNodes);
    const message = this.#message(name, payload, timeoutMs, options);
    const bytes = encodeSerfMessage(message);
    if (bytes.length > QUERY_MAX_BYTES) {
      throw gossipError(
        { code: 'QUERY_TOO_LARGE', bytes: bytes.length, limit: QUERY_MAX_BYTES },
        `query exceeds limit of ${QUERY_MAX_BYTES} bytes: it has ${bytes.length}`,
      );
    }
    lamport.next();
    const { lTime, id, ackRequested } = message;
    const key = keyOf(message);
    const close = (): void => query.close();
    const timer = peerTimers(clock).setTimer(timeoutMs, close);
    const onClose = (): void => {
      timer.cancel();
      options.signal?.removeEventListener('abort', close);
      this.#open.delete(key);
    };
    const query = new QueryCollector({ lTime, id, numNodes, ackRequested, onClose });
    this.#open.set(key, query);
    options.signal?.addEventListener('abort', close, { once: true });
    publish(message, bytes);
    return query;
  }

  /** Handles a response. */
  receive(response: QueryResponseMessage): void {
    const { logger, metrics } = this.#deps;
    const query = this.#open.get(keyOf(response));
    const { from, ack, payload } = response;
    const outcome = query?.accept(ack ? { type: 'ack', from } : { type: 'response', from, payload }) ?? 'closed';
    if (outcome === 'accepted') {
      metrics.incrCounter(ack ? GOSSIP_METRICS.queryAcks : GOSSIP_METRICS.queryResponses);
    } else if (outcome !== 'duplicate') {
      // Relays cause duplicates by design, and those that follow the last response are late.
      logger.debug('dropping a query response', { from, outcome });
    }
  }

  /** Closes all open queries. */
  stop(): void {
    for (const query of this.#open.values()) query.close();
  }

  #message(name: string, payload: Uint8Array, timeoutMs: number, options: QueryOptions): QueryMessage {
    const { lamport, local, random } = this.#deps;
    const { address, port, name: sourceNode } = local();
    return {
      type: 'query',
      lTime: lamport.time,
      id: Math.floor(random.next() * 2 ** 31),
      address,
      port,
      sourceNode,
      filters: options.filters ?? [],
      ackRequested: options.ack ?? false,
      noBroadcast: false,
      relayFactor: options.relayFactor ?? 0,
      timeoutMs,
      name,
      payload,
    };
  }
}

function keyOf({ lTime, id }: { readonly lTime: number; readonly id: number }): string {
  return `${lTime}/${id}`;
}
