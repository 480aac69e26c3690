import type { Clock, Logger, Metrics, Random, Timer } from '@steppe/runtime';
import { FairSemaphore, mapLimit, onAbort, rateLimitedLogger } from '@steppe/runtime/internal';
import { gossipError } from '../errors.js';
import type { LocalKeyring } from '../keyring/local-keyring.js';
import { GOSSIP_METRICS } from '../metrics.js';
import type { GossipAddress, Transport } from '../transport/transport.js';
import { encodeBroadcast } from '../wire/memberlist-codec.js';
import type { BroadcastMessage } from '../wire/memberlist-message.js';
import { PacketCodec } from '../wire/packet-codec.js';
import { StreamCodec } from '../wire/stream-codec.js';
import { AckRegistry } from './ack-registry.js';
import { Awareness } from './awareness.js';
import { BroadcastQueue, type Broadcast } from './broadcast-queue.js';
import type { GossipNode, MemberlistDelegate } from './delegate.js';
import { Gossiper } from './gossiper.js';
import { GuardedDelegate } from './guarded-delegate.js';
import { addressOf } from './ip-address.js';
import { LocalNode } from './local-node.js';
import type { MembershipContext } from './membership-context.js';
import { MAX_META_BYTES } from '../wire/tags.js';
import { NodeStates } from './node-states.js';
import { NodeTable } from './node-table.js';
import { NOMAD_VERSIONS, wireOptions, type MemberlistOptions } from './options.js';
import { PacketPort } from './packet-port.js';
import { PacketReceiver } from './packet-receiver.js';
import { PingResponder } from './ping-responder.js';
import { Prober } from './prober.js';
import { PushPull } from './push-pull.js';
import { StateExchange } from './state-exchange.js';
import { StreamPort, type InboundRequest } from './stream-port.js';
import type { SuspicionRecord } from './suspicion.js';

export interface MemberlistDeps {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly delegate?: MemberlistDelegate;
  readonly keyring?: LocalKeyring;
  /**
   * Default: a codec created from the options and the keyring. Members in one process may share a codec if their
   * options are equal.
   */
  readonly codec?: PacketCodec;
}

const DEFAULT_PACKET_BYTES = 1400;
const DEFAULT_MAX_NODES = 16_384;
/** Each exchange holds a connection and a copy of the state. One long list of addresses leaves room for other joins. */
const JOIN_EXCHANGES = { total: 128, perJoin: 64 };

export interface StartOptions {
  /**
   * An existing pool to start in, for simulations that skip the join. Its nodes are alive from the start, nothing is
   * announced, and the timers start at a random point of their intervals. The nodes are shared, not copied. Default:
   * empty.
   */
  readonly pool?: readonly GossipNode[];
}

export interface JoinOutcome {
  readonly address: GossipAddress;
  /** Why the exchange failed or was refused; absent if the join succeeded. */
  readonly error?: Error;
}

/** State that exists only while the memberlist is running. */
interface Running {
  readonly local: LocalNode;
  readonly states: NodeStates;
  readonly prober: Prober;
  readonly responder: PingResponder;
  readonly receiver: PacketReceiver;
  readonly exchange: StateExchange;
}

/**
 * Membership by SWIM with the Lifeguard extensions, compatible with hashicorp/memberlist. Tracks which nodes are alive,
 * suspect or gone, and carries messages of an upper layer. This class only connects the components: it dispatches
 * incoming messages and runs the periodic tasks.
 */
export class Memberlist {
  readonly #options: MemberlistOptions;
  readonly #transport: Transport;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  readonly #delegate: GuardedDelegate;
  readonly #authenticated: boolean;
  readonly #codec: PacketCodec;
  readonly #awareness: Awareness;
  readonly #table: NodeTable;
  readonly #queue: BroadcastQueue;
  readonly #acks = new AckRegistry();
  readonly #packets: PacketPort;
  readonly #streams: StreamPort;
  readonly #timers = new Map<string, Timer>();
  /** Callbacks that cancel pending calls of `updateMeta` and `leave`. */
  readonly #waits = new Set<() => void>();
  readonly #exchanges = new FairSemaphore([JOIN_EXCHANGES.total]);
  #joins = 0;
  #state: 'new' | 'running' | 'stopped' = 'new';
  #running: Running | undefined;

  constructor(options: MemberlistOptions, deps: MemberlistDeps) {
    const { transport, clock, random, logger, metrics, delegate = {}, keyring, codec } = deps;
    this.#options = options;
    this.#transport = transport;
    this.#clock = clock;
    this.#random = random;
    this.#logger = rateLimitedLogger(logger.named('memberlist'), clock);
    this.#metrics = metrics;
    this.#delegate = new GuardedDelegate(delegate, this.#logger);
    const wire = wireOptions(options, keyring);
    this.#authenticated = keyring !== undefined && wire.verifyIncoming;
    this.#codec = codec ?? new PacketCodec(wire);
    this.#awareness = new Awareness(options.awarenessMaxMultiplier, (score) =>
      metrics.setGauge(GOSSIP_METRICS.healthScore, score),
    );
    this.#table = new NodeTable(random);
    this.#queue = new BroadcastQueue({
      retransmitMult: options.retransmitMult,
      // At most one message per node can be queued, and the size of the table is limited.
      maxDepth: () => this.#maxNodes,
    });
    this.#packets = new PacketPort(
      { packetBytes: options.packetBytes ?? DEFAULT_PACKET_BYTES },
      {
        transport,
        codec: this.#codec,
        queue: this.#queue,
        delegate: this.#delegate,
        table: this.#table,
        metrics,
      },
    );
    this.#streams = new StreamPort(options, {
      transport,
      codec: new StreamCodec(wire),
      clock,
      logger: this.#logger,
      metrics,
    });
  }

  /** All known nodes in any state, including this one. Returns the same frozen array until something changes. */
  nodes(): readonly GossipNode[] {
    return this.#table.nodes();
  }

  node(name: string): GossipNode | undefined {
    return this.#table.get(name)?.node;
  }

  /** The entry of this node. @throws MEMBERLIST_NOT_RUNNING before start */
  get local(): GossipNode {
    return this.#parts().local.node;
  }

  /** How slow this node appears to be: 0 (healthy) to `awarenessMaxMultiplier - 1`. */
  get healthScore(): number {
    return this.#awareness.score;
  }

  /** Number of queued broadcasts about nodes. */
  get queueDepth(): number {
    return this.#queue.depth;
  }

  /** Recent suspicions of a node, oldest first and any current one last; empty if the node is unknown. */
  suspicions(name: string): readonly SuspicionRecord[] {
    const record = this.#table.get(name);
    if (record === undefined) return [];
    const { suspicion, pastSuspicions } = record;
    return suspicion === undefined ? pastSuspicions : [...pastSuspicions, suspicion.record()];
  }

  /**
   * Reports the event loop lag in milliseconds. A lag beyond the probe timeout makes peers look dead, so each such
   * report raises the health score by 1. This extends Lifeguard and does not exist in memberlist; without calls, the
   * behaviour is the same.
   */
  noteLoopLag(ms: number): void {
    if (ms > this.#options.probeTimeoutMs) this.#awareness.adjust(1);
  }

  /**
   * Binds the transport. Does not announce this node to anyone yet.
   * @throws GOSSIP_LISTEN_FAILED; RangeError if there is no IP address to advertise, or if the metadata exceeds 512
   * bytes
   */
  async start({ pool = [] }: StartOptions = {}): Promise<void> {
    if (this.#state !== 'new') throw notRunning();
    await this.#transport.start({
      onPacket: (bytes, from) => this.#running?.receiver.receive(bytes, from),
      onStream: (stream) => this.#streams.accept(stream, (request) => this.#onRequest(request)),
    });
    try {
      this.#running = this.#assemble();
    } catch (error) {
      await this.#transport.stop();
      throw error;
    }
    if (pool.length > 0) this.#settleIn(pool);
    this.#state = 'running';
    const { probeIntervalMs, gossipIntervalMs } = this.#options;
    const started = pool.length > 0 ? 'long ago' : 'now';
    this.#runEvery('probe', probeIntervalMs, started, () => this.#running?.prober.tick());
    const gossiper = new Gossiper(this.#options, { ...this.#shared(), local: this.#running.local });
    this.#runEvery('gossip', gossipIntervalMs, started, () => gossiper.tick());
    this.#running.exchange.start(this.#random.next());
  }

  /**
   * Exchanges state with each address, 64 at a time. Returns the results in the order of the addresses and never rejects.
   * @param options.signal - aborts the remaining exchanges, whose results then contain its reason
   */
  async join(
    addresses: readonly GossipAddress[],
    { signal }: { readonly signal?: AbortSignal } = {},
  ): Promise<readonly JoinOutcome[]> {
    this.#parts();
    this.#joins += 1;
    const path = [`${this.#joins}`];
    return mapLimit(addresses, JOIN_EXCHANGES.perJoin, async (address): Promise<JoinOutcome> => {
      const error = await this.#exchanges.run(path, () => this.#joinOne(address, signal));
      return error === undefined ? { address } : { address, error };
    });
  }

  /**
   * Announces the delegate's current metadata. Resolves once it has been sent often enough.
   * @throws GOSSIP_META_TOO_LARGE; GOSSIP_BROADCAST_TIMEOUT if it was not sent in time, in which case it stays queued
   */
  async updateMeta({ timeoutMs }: { readonly timeoutMs: number }): Promise<void> {
    const { local } = this.#parts();
    const meta = this.#delegate.localMeta();
    checkMeta(meta);
    const sent = await this.#spread((onDone) => local.updateMeta(meta, onDone), timeoutMs);
    if (!sent) throw gossipError({ code: 'GOSSIP_BROADCAST_TIMEOUT' }, 'timeout waiting for update broadcast');
  }

  /**
   * Marks this node as left and announces it. Resolves once that has been sent often enough, or after `timeoutMs`. The
   * node keeps answering until {@link stop}, which should be called a little later so that the broadcast can spread.
   */
  async leave({ timeoutMs }: { readonly timeoutMs: number }): Promise<void> {
    const { local } = this.#parts();
    const sent = await this.#spread((onDone) => local.leave(onDone), timeoutMs);
    if (!sent) this.#logger.warn('timeout while announcing the departure to the pool');
  }

  /** Stops immediately without notifying peers, who will see a failure unless `leave` was called before. Idempotent. */
  async stop(): Promise<void> {
    if (this.#state === 'stopped') return;
    const wasRunning = this.#state === 'running';
    this.#state = 'stopped';
    for (const timer of this.#timers.values()) timer.cancel();
    for (const end of this.#waits) end();
    this.#streams.stop();
    if (this.#running !== undefined) {
      const { exchange, prober, receiver, responder, states, local } = this.#running;
      for (const part of [exchange, prober, receiver, responder, states, local]) part.stop();
      this.#running = undefined;
    }
    if (wasRunning) await this.#transport.stop();
  }

  /** Sends a user message as one datagram. It must fit, and may be lost. */
  sendTo(to: GossipAddress, payload: Uint8Array): void {
    this.#parts();
    this.#packets.send({ type: 'user', payload }, to, { piggyback: false });
  }

  /** Sends a user message over a stream. @throws GOSSIP_STREAM_FAILED */
  sendReliable(to: GossipAddress, payload: Uint8Array): Promise<void> {
    this.#parts();
    return new Promise((resolve, reject) => {
      this.#streams.request(to, { type: 'user', payload }, { awaitReply: false }, (error) =>
        error instanceof Error ? reject(error) : resolve(),
      );
    });
  }

  get #maxNodes(): number {
    return this.#options.maxNodes ?? DEFAULT_MAX_NODES;
  }

  #parts(): Running {
    if (this.#state !== 'running' || this.#running === undefined) throw notRunning();
    return this.#running;
  }

  #shared() {
    return {
      table: this.#table,
      awareness: this.#awareness,
      delegate: this.#delegate,
      acks: this.#acks,
      packets: this.#packets,
      clock: this.#clock,
      logger: this.#logger,
      metrics: this.#metrics,
    };
  }

  #assemble(): Running {
    const { name, versions = NOMAD_VERSIONS, advertise, tcpPings = true } = this.#options;
    const { bound } = this.#transport;
    const { host, port } = { ...bound, ...advertise };
    const address = addressOf(host);
    if (address === undefined || address.every((byte) => byte === 0)) {
      throw new RangeError(`no IP address that peers could reach: ${host}`);
    }
    const meta = this.#delegate.localMeta();
    checkMeta(meta);
    const shared = this.#shared();
    const context: MembershipContext = {
      ...shared,
      announce: (message, onDone) => {
        const broadcast = broadcastOf(message);
        this.#queue.enqueue(onDone === undefined ? broadcast : { ...broadcast, onDone });
      },
    };
    const local = new LocalNode({ name, address, host, port, meta, versions }, this.#options, context);
    const states = new NodeStates(
      { ...this.#options, boundPort: bound.port, maxNodes: this.#maxNodes },
      local,
      context,
    );
    const responder = new PingResponder(
      { ...this.#options, boundPort: bound.port, authenticated: this.#authenticated },
      { ...shared, local },
    );
    const pushPull = new PushPull({ ...shared, states });
    return {
      local,
      states,
      responder,
      receiver: new PacketReceiver(this.#options, { ...shared, codec: this.#codec, responder, states }),
      exchange: new StateExchange(this.#options, { ...shared, streams: this.#streams, pushPull, local }),
      prober: new Prober(
        { ...this.#options, tcpPings },
        {
          ...shared,
          local,
          suspect: (message) => states.suspect(message),
          pingOverStream: (to, ping, timeoutMs, onDone) => this.#streams.ping(to, ping, timeoutMs, onDone),
        },
      ),
    };
  }

  #settleIn(pool: readonly GossipNode[]): void {
    for (const node of pool) {
      if (node.name === this.#options.name) continue;
      this.#table.insert(node);
      this.#delegate.tell('onJoin', node);
    }
    this.#queue.clear();
  }

  #onRequest(request: InboundRequest): void {
    if (this.#running === undefined) return;
    const { message } = request;
    switch (message.type) {
      case 'ping':
        this.#running.responder.streamPing(message, request);
        break;
      case 'push-pull':
        this.#running.exchange.answer(message, request);
        break;
      case 'user':
        this.#delegate.tell('onMessage', message.payload);
        break;
      case 'ack':
      case 'error':
        break; // no requests
    }
  }

  /** @returns the error, if the join failed */
  #joinOne(address: GossipAddress, signal: AbortSignal | undefined): Promise<Error | undefined> {
    return new Promise((resolve) => {
      if (signal?.aborted || this.#running === undefined) {
        resolve((signal?.reason as Error | undefined) ?? notRunning());
        return;
      }
      const giveUp = this.#running.exchange.begin(address, true, (error) => {
        unsubscribe();
        resolve(signal?.aborted ? (signal.reason as Error) : error);
      });
      const unsubscribe = onAbort(signal, giveUp);
    });
  }

  /** Starts a broadcast. @returns whether it was sent often enough in time, or there is no one to receive it */
  #spread(begin: (onDone: () => void) => void, timeoutMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (sent: boolean): void => {
        timer.cancel();
        this.#waits.delete(giveUp);
        resolve(sent);
      };
      const giveUp = (): void => end(false);
      const timer = this.#clock.setTimer(timeoutMs, giveUp);
      this.#waits.add(giveUp);
      begin(() => end(true));
      const others = this.nodes().some(
        ({ name, state }) => name !== this.#options.name && (state === 'alive' || state === 'suspect'),
      );
      if (!others) end(true);
    });
  }

  /**
   * Runs an action periodically. The first run comes after a random part of the interval plus a full one, so that
   * members do not run in lockstep. A node that started long ago begins at a random point of the interval.
   */
  #runEvery(key: 'probe' | 'gossip', ms: number, started: 'now' | 'long ago', action: () => void): void {
    const startTicker = (): void => {
      this.#timers.set(key, this.#clock.setTicker(ms, action));
      if (started === 'long ago') action();
    };
    this.#timers.set(key, this.#clock.setTimer(this.#random.next() * ms, startTicker));
  }
}

/** Messages decoded from the same bytes share their broadcast. */
const broadcasts = new WeakMap<BroadcastMessage, Broadcast>();

function broadcastOf(message: BroadcastMessage): Broadcast {
  if (message.serial === undefined) return { bytes: encodeBroadcast(message), key: message.node };
  let broadcast = broadcasts.get(message);
  if (broadcast === undefined) {
    broadcast = Object.freeze({ bytes: encodeBroadcast(message), key: message.node });
    broadcasts.set(message, broadcast);
  }
  return broadcast;
}

function notRunning(): Error {
  return gossipError({ code: 'MEMBERLIST_NOT_RUNNING' }, 'memberlist is not running');
}

function checkMeta(meta: Uint8Array): void {
  if (meta.length <= MAX_META_BYTES) return;
  throw gossipError(
    { code: 'GOSSIP_META_TOO_LARGE', bytes: meta.length },
    `node metadata of ${meta.length} bytes exceeds the limit of ${MAX_META_BYTES}`,
  );
}
