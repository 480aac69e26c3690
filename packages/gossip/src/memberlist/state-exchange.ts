import type { Clock, Logger, Metrics, Timer } from '@steppe/runtime';
import { joinHostPort } from '@steppe/values/internal';
import { gossipError } from '../errors.js';
import { GOSSIP_METRICS } from '../metrics.js';
import type { GossipAddress } from '../transport/transport.js';
import type { PushPullMessage } from '../wire/memberlist-message.js';
import type { LocalNode } from './local-node.js';
import type { NodeTable } from './node-table.js';
import { pushPullIntervalMs, type PushPull } from './push-pull.js';
import type { InboundRequest, StreamPort } from './stream-port.js';

/** Maximum number of concurrent exchanges started by peers. Further ones are closed without a reply. */
const MAX_INBOUND = 128;

export interface StateExchangeDeps {
  readonly pushPull: PushPull;
  readonly streams: StreamPort;
  readonly table: NodeTable;
  readonly local: LocalNode;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * Runs push/pulls over streams: periodically with a random node, with any address in order to join, and on request of
 * peers.
 */
export class StateExchange {
  readonly #intervalMs: number;
  readonly #deps: StateExchangeDeps;
  #timer: Timer | undefined;
  #inbound = 0;

  constructor(options: { readonly pushPullIntervalMs: number }, deps: StateExchangeDeps) {
    this.#intervalMs = options.pushPullIntervalMs;
    this.#deps = deps;
  }

  /**
   * Starts the periodic exchanges.
   * @param part - fraction of the first interval to wait, so that members do not run in lockstep
   */
  start(part: number): void {
    if (this.#intervalMs > 0) this.#schedule(part);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /**
   * Exchanges state with an address. Calls `onDone` exactly once, never before this method returns.
   * @returns a function that cancels the exchange
   */
  begin(address: GossipAddress, join: boolean, onDone: (error: Error | undefined) => void): () => void {
    const { pushPull, streams, clock, metrics } = this.#deps;
    const startedMs = clock.monotonic();
    return streams.request(address, pushPull.localState(join), {}, (reply) => {
      metrics.addSample(GOSSIP_METRICS.pushPull, clock.monotonic() - startedMs);
      if (reply instanceof Error) onDone(reply);
      else if (reply?.type === 'push-pull') onDone(this.#merge({ ...reply, join }, address));
      else {
        const where = joinHostPort(address.host, address.port);
        onDone(gossipError({ code: 'GOSSIP_STREAM_FAILED', address: where }, `unexpected reply: ${where}`));
      }
    });
  }

  answer(message: PushPullMessage, { from, reply, onClosed }: InboundRequest): void {
    const { pushPull, logger, metrics } = this.#deps;
    if (this.#inbound >= MAX_INBOUND) {
      metrics.incrCounter(GOSSIP_METRICS.pushPullsRefused);
      logger.warn('too many concurrent push/pulls, refusing one', { from: from.host });
      return;
    }
    this.#inbound += 1;
    onClosed(() => (this.#inbound -= 1));
    // As in memberlist, the reply is sent before the received state is checked, so the peer does not learn of a
    // refusal.
    reply(pushPull.localState(message.join));
    this.#merge(message, from);
  }

  #merge(message: PushPullMessage, from: GossipAddress): Error | undefined {
    const reason = this.#deps.pushPull.merge(message);
    if (reason === undefined) return undefined;
    this.#deps.metrics.incrCounter(GOSSIP_METRICS.mergesRefused);
    this.#deps.logger.error('refusing the state of a peer', { from: from.host, reason });
    return gossipError({ code: 'GOSSIP_MERGE_REFUSED', reason }, reason);
  }

  #schedule(part = 1): void {
    const { table, local, clock, logger } = this.#deps;
    this.#timer = clock.setTimer(part * pushPullIntervalMs(this.#intervalMs, table.size), () => {
      this.#schedule();
      const [node] = table.pick(1, ({ name, state }) => state === 'alive' && name !== local.node.name);
      if (node === undefined) return;
      this.begin(node, false, (error) => {
        if (error !== undefined) logger.warn('push/pull failed', { node: node.name, error: error.message });
      });
    });
  }
}
