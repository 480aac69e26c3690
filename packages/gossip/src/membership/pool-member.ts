import { noMetrics, silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import { LoopLag } from '@steppe/runtime/internal';
import { joinHostPort, type Member } from '@steppe/values/internal';
import { hostname } from 'node:os';
import { gossipError } from '../errors.js';
import { createNodeLister } from '../memberlist/node-lister.js';
import { LAN_TIMING, wireOptions, type MemberlistTiming } from '../memberlist/options.js';
import { StreamPort } from '../memberlist/stream-port.js';
import { SERF_TIMING, type SerfTiming } from '../serf/options.js';
import { Serf, type SerfJoinOptions } from '../serf/serf.js';
import type { EventLoss, MemberEvent, SerfEvent, UserEvent } from '../serf/serf-event.js';
import type { SerfDeps } from '../serf/serf-parts.js';
import { EVENT_SLOTS } from '../serf/user-events.js';
import { FileSnapshotStore } from '../snapshot/file-snapshot-store.js';
import { NetTransport } from '../transport/net-transport.js';
import { StreamCodec } from '../wire/stream-codec.js';
import { joinHosts, summarizeErrors } from './join-hosts.js';
import { MemberErrors } from './member-errors.js';
import type { JoinResult } from './membership.js';
import { checkPoolOptions, DEFAULT_HOST, openKeyring, type GossipPoolOptions, type Tags } from './pool-options.js';
import { SeedKeeper } from './seed-keeper.js';
import { waitForSeed } from './wait-for-seed.js';

/** A member of a pool. Each `on…` method works before the start too, and returns a function that unsubscribes. */
export interface PoolMember {
  readonly name: string;
  /** The `host:port` through which others can join. @throws SERF_NOT_RUNNING before the start */
  readonly address: string;
  /** For queries, key rotation and round-trip estimates. */
  readonly serf: Serf;
  /** All known members with any status, including this one. */
  members(): readonly Member[];
  /** @param hosts - each `host` or `host:port`. @throws GOSSIP_JOIN_FAILED if none answers, GOSSIP_NAME_TAKEN */
  join(hosts: readonly string[]): Promise<void>;
  /** Replaces the tags. @throws GOSSIP_TAGS_TOO_LARGE, GOSSIP_BROADCAST_TIMEOUT */
  setTags(tags: Readonly<Record<string, string>>): Promise<void>;
  /** Sends an event to every member, including this one. @throws USER_EVENT_TOO_LARGE, SERF_NOT_RUNNING */
  send(name: string, payload?: string | Uint8Array): void;
  /** Subscribes to the events with this name. They arrive at most once, in no particular order. */
  on(name: string, listener: (payload: Buffer) => void): () => void;
  /** Subscribes to joins, departures, failures and changes of tags. */
  onMemberChange(listener: (event: MemberEvent) => void): () => void;
  /** See {@link Serf.onMissedEvents}. */
  onMissedEvents(listener: (loss: EventLoss) => void): () => void;
  /** See {@link Serf.onDroppedEvents}. */
  onDroppedEvents(listener: (loss: EventLoss) => void): () => void;
  /** Hands its events over, tells the pool that this member leaves, and stops it. Idempotent. */
  leave(): Promise<void>;
  /** Closes the sockets at once. The other members see a failure. Idempotent. */
  stop(): Promise<void>;
}

/** A {@link Serf} on real sockets. `createMember`, `gossipModule` and an agent all use this class. */
export class PoolMemberImpl implements PoolMember {
  readonly name: string;
  readonly serf: Serf;
  readonly options: GossipPoolOptions;
  readonly timing: MemberlistTiming & SerfTiming;
  readonly deps: SerfDeps;
  readonly #errors: MemberErrors;
  #seeds: SeedKeeper | undefined;
  /** The events that arrive during the start, when the caller of `createMember` cannot have subscribed yet. */
  #earlyEvents: UserEvent[] = [];
  #isRunning = false;

  /** @throws KEYRING_KEY_INVALID, KEYRING_FILE_INVALID; RangeError or TypeError for other invalid options */
  constructor(options: GossipPoolOptions) {
    checkPoolOptions(options);
    const { clock = new SystemClock(), random = new SystemRandom(), logger = silentLogger } = options;
    const { metrics = noMetrics, host = DEFAULT_HOST, port = 0, advertiseHost, closure, isolation } = options;
    const { memberGuard, snapshotFile, ignoreOldEvents = true, rejoinAfterLeave = false } = options;
    const keyring = openKeyring(options, logger);
    this.name = options.name ?? `${hostname().slice(0, 64)}-${Math.floor(random.next() * 2 ** 40).toString(36)}`;
    this.options = options;
    this.timing = { ...LAN_TIMING, ...SERF_TIMING, ...options.timing };
    this.#errors = new MemberErrors(options.onError);
    this.deps = {
      clock,
      random,
      logger,
      metrics,
      transport: new NetTransport(
        { host, port, streamIdleMs: this.timing.tcpTimeoutMs, ignoresDatagrams: closure !== undefined },
        { clock, logger, metrics, isolation: () => closure ?? isolation?.() },
      ),
      onError: (error) => this.#errors.report(error),
      ...(keyring && { keyring }),
      ...(memberGuard && { memberGuard }),
      ...(snapshotFile !== undefined && { snapshotStore: new FileSnapshotStore(snapshotFile) }),
    };
    const advertise = advertiseHost === undefined ? {} : { host: advertiseHost };
    const memberlist = { ...this.timing, name: this.name, advertise };
    this.serf = new Serf({ ...this.timing, memberlist, tags: {}, ignoreOldEvents, rejoinAfterLeave }, this.deps);
  }

  /** Listens, and joins the seeds. Nothing stays open after a failure. */
  async start(cancel?: AbortSignal): Promise<void> {
    const { tags = {}, join = [], waitForSeedMs: waitMs = 0, closure } = this.options;
    const signals = [cancel, this.options.signal];
    const unsubscribe = this.serf.onEvent((event) => {
      if (event.type === 'user' && this.#earlyEvents.push(event) > EVENT_SLOTS) this.#earlyEvents.shift();
    });
    try {
      for (const signal of signals) signal?.throwIfAborted();
      if (closure !== undefined) this.deps.logger.warn(closure);
      await this.serf.start({ tags: checkTags(typeof tags === 'function' ? tags() : tags) });
      this.#isRunning = true;
      this.#startHelpers();
      if (join.length > 0) await waitForSeed(this, join, { ...this.deps, waitMs, signals });
      for (const signal of signals) signal?.throwIfAborted();
    } catch (error) {
      await this.stop();
      throw error;
    } finally {
      unsubscribe();
    }
    if (this.#earlyEvents.length > 0) this.deps.clock.setTimer(0, () => (this.#earlyEvents = []));
  }

  get address(): string {
    const { address, port } = this.serf.local();
    return joinHostPort(address, port);
  }

  members(): readonly Member[] {
    return this.serf.members();
  }

  async join(hosts: readonly string[], options: SerfJoinOptions = {}): Promise<void> {
    const { joined, errors } = await this.#errors.watchJoin(() => this.tryJoin(hosts, options));
    if (joined === 0) throw gossipError({ code: 'GOSSIP_JOIN_FAILED' }, summarizeErrors(errors));
  }

  /** Like {@link join}, but returns the failures. */
  async tryJoin(hosts: readonly string[], options: SerfJoinOptions): Promise<JoinResult> {
    const result = await joinHosts(this.serf, hosts, options, this.options.resolver);
    if (result.joined > 0) this.#seeds?.add(hosts);
    return result;
  }

  async setTags(tags: Tags): Promise<void> {
    await this.serf.setTags(checkTags(tags));
  }

  send(name: string, payload: string | Uint8Array = ''): void {
    // Copied, because the event is kept for members that ask later.
    this.serf.userEvent(name, Buffer.from(payload));
  }

  on(name: string, listener: (payload: Buffer) => void): () => void {
    const deliver = (event: SerfEvent): void => {
      if (event.type === 'user' && event.name === name) listener(Buffer.from(event.payload));
    };
    return this.serf.onEvent(deliver, this.#earlyEvents);
  }

  onMemberChange(listener: (event: MemberEvent) => void): () => void {
    return this.serf.onEvent((event) => {
      if ('members' in event) listener(event);
    });
  }

  onMissedEvents(listener: (loss: EventLoss) => void): () => void {
    return this.serf.onMissedEvents(listener);
  }

  onDroppedEvents(listener: (loss: EventLoss) => void): () => void {
    return this.serf.onDroppedEvents(listener);
  }

  async leave(): Promise<void> {
    try {
      if (this.#isRunning) await this.serf.leave();
    } finally {
      await this.stop();
    }
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.serf.stop();
    await this.serf.stopped;
  }

  #startHelpers(): void {
    const { serf, timing, deps } = this;
    const { rejoinSeeds, resolver } = this.options;
    const lag = new LoopLag({ clock: deps.clock, onLag: (ms) => serf.noteLoopLag(ms) });
    lag.start();
    void serf.stopped.finally(() => {
      this.#isRunning = false;
      lag.stop();
    });
    if (rejoinSeeds === false) return;
    const streams = new StreamPort(timing, { ...deps, codec: new StreamCodec(wireOptions({}, deps.keyring)) });
    void serf.stopped.then(() => streams.stop());
    const listNodes = rejoinSeeds === true ? undefined : createNodeLister(streams);
    this.#seeds = new SeedKeeper(serf, timing, { ...deps, resolver, listNodes });
  }
}

function checkTags(tags: Tags): Tags {
  const [key] = Object.entries<unknown>(tags).find(([, value]) => typeof value !== 'string') ?? [];
  if (key !== undefined) throw new TypeError(`the tag ${key} must be a string`);
  return tags;
}
