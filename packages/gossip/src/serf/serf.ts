import type { Member } from '@steppe/values/internal';
import { Deferred, sleep } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import type { Coordinate } from '../coordinate/coordinate.js';
import { gossipError } from '../errors.js';
import type { StartOptions } from '../memberlist/memberlist.js';
import type { SuspicionRecord } from '../memberlist/suspicion.js';
import { rejoin } from '../snapshot/rejoin.js';
import type { SnapshotState } from '../snapshot/snapshot-text.js';
import type { GossipAddress } from '../transport/transport.js';
import { encodeTags } from '../wire/tags.js';
import type { KeyQueries } from './key-queries.js';
import type { SerfOptions } from './options.js';
import { Periodic } from './periodic.js';
import type { QueryOptions } from './queries.js';
import type { Query } from './query-collector.js';
import { Reconnector } from './reconnector.js';
import type { EventLoss, SerfEvent } from './serf-event.js';
import { assembleSerf, type SerfDeps, type SerfParts } from './serf-parts.js';

export interface SerfStartOptions extends StartOptions {
  /** Replaces the tags of the options, for tags that are not known before the start. */
  readonly tags?: Readonly<Record<string, string>>;
}

export interface SerfJoinOptions {
  /** Whether to ignore events that the pool had before the join. Default: the member's option, in its first join. */
  readonly ignoreOldEvents?: boolean;
  /** Aborts the remaining attempts. */
  readonly signal?: AbortSignal;
}

export interface SerfJoinResult {
  /** Number of addresses that answered. One given twice counts twice. */
  readonly joined: number;
  readonly failures: readonly { readonly address: GossipAddress; readonly error: Error }[];
}

/** Number of members that get an urgent push/pull. They spread its news with their regular ones. */
const URGENT_PEERS = 3;

/**
 * One member of a gossip pool, compatible with hashicorp/serf. Provides the member list, events and queries to the
 * whole pool, and management of its encryption keys. This class coordinates the components that do the work.
 */
export class Serf {
  readonly #options: SerfOptions;
  readonly #deps: SerfDeps;
  readonly #parts: SerfParts;
  readonly #periodic: Periodic;
  /** Aborts pending operations on stop. */
  readonly #stopping = new AbortController();
  #state: 'new' | 'running' | 'leaving' | 'left' | 'stopped' = 'new';
  #meta: Uint8Array;
  #leave: Promise<void> | undefined;
  readonly #stopped = new Deferred<void>();

  /** Resolves after the member has stopped, also if that is because the pool assigned its name to another member. */
  readonly stopped = this.#stopped.promise;

  /** @throws GOSSIP_TAGS_TOO_LARGE */
  constructor(options: SerfOptions, deps: SerfDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#meta = encodeTags(options.tags);
    this.#periodic = new Periodic(deps);
    this.#parts = assembleSerf(options, deps, {
      meta: () => this.#meta,
      onNameLost: () => {
        this.#parts.missedEvents.add(0);
        void this.stop();
      },
      onOwnRestart: () => void this.#pushState(),
      onDropped: (count) => this.#reportDropped(count),
    });
  }

  /**
   * Binds the transport and starts as a pool of one. With a snapshot, then looks for the previous pool.
   * @throws GOSSIP_LISTEN_FAILED; errors of the snapshot store; SERF_NOT_RUNNING if it has been started before
   */
  async start(options: SerfStartOptions = {}): Promise<void> {
    if (this.#state !== 'new') throw notRunning();
    if (options.tags !== undefined) this.#meta = encodeTags(options.tags);
    const { snapshot, memberlist, timing, reaper, broadcasts, table } = this.#parts;
    const previous = await snapshot?.open();
    if (previous !== undefined) this.#restore(previous);
    try {
      await memberlist.start(options);
    } catch (error) {
      await snapshot?.close();
      throw error;
    }
    if (this.#stopping.signal.aborted) {
      // It was stopped in the meantime, before anything was bound.
      await memberlist.stop();
      throw notRunning();
    }
    this.#state = 'running';
    const { random, logger } = this.#deps;
    const join = (address: GossipAddress): Promise<void> => this.#exchange(address);
    const reconnector = new Reconnector({ random, table, join, logger });
    const started = (options.pool ?? []).length > 0 ? 'long ago' : 'now';
    this.#periodic.runEvery(timing.reapIntervalMs, () => reaper.tick(), { started });
    this.#periodic.runEvery(timing.reconnectIntervalMs, () => reconnector.tick(), { started });
    this.#periodic.runEvery(timing.queueCheckIntervalMs, () => broadcasts.sample(), { started });
    if (previous !== undefined) void this.#rejoin(previous);
  }

  /**
   * Stops immediately without notifying the pool. Unless {@link leave} was called before, the other members will see a
   * failure. Idempotent.
   */
  async stop(): Promise<void> {
    if (this.#state === 'stopped') return;
    this.#state = 'stopped';
    const { queries, intents, broadcasts, hub, memberlist, snapshot, missedEvents, droppedEvents } = this.#parts;
    const { userEvents, table } = this.#parts;
    this.#stopping.abort(notRunning());
    this.#periodic.stop();
    queries.stop();
    intents.stop();
    userEvents.giveUpBefore(Number.POSITIVE_INFINITY);
    // A failed member may only be cut off, and can no longer catch up with this one.
    if (userEvents.hasSent && table.count('failed') > 0) droppedEvents.add(0);
    missedEvents.stop();
    droppedEvents.stop();
    broadcasts.clear();
    await memberlist.stop();
    hub.flush();
    await snapshot?.close();
    this.#stopped.resolve();
  }

  /**
   * Exchanges state with each address, and announces this member if one of them answers. Never rejects because an
   * address fails. Even a peer that refuses this member may have answered, so only another member can tell whether the
   * join was successful.
   * @throws SERF_NOT_RUNNING
   */
  async join(
    addresses: readonly GossipAddress[],
    { ignoreOldEvents, signal }: SerfJoinOptions = {},
  ): Promise<SerfJoinResult> {
    this.#mustRun();
    const { memberlist, pushPull, intents, userEvents } = this.#parts;
    if (ignoreOldEvents === false) userEvents.acceptOld();
    // A member of the pool needs the replay, which has the events that it has missed.
    const ignores = ignoreOldEvents ?? (this.#options.ignoreOldEvents !== false && pushPull.isNewcomer);
    const join = () => memberlist.join(addresses, signal === undefined ? {} : { signal });
    const outcomes = await (ignores ? pushPull.runIgnoringOldEvents(join) : join());
    const failures = outcomes.flatMap(({ address, error }) => (error === undefined ? [] : [{ address, error }]));
    const joined = outcomes.length - failures.length;
    if (joined > 0 && this.#state === 'running') intents.announceJoin();
    return { joined, failures };
  }

  /**
   * Hands its events over, and leaves the pool: other members see this one as leaving, then left, but never failed.
   * Resolves when it can be stopped with {@link stop}; until then, it keeps answering. Gives up what cannot be announced
   * in time. Further calls wait for the same departure.
   * @throws SERF_NOT_RUNNING
   */
  leave(): Promise<void> {
    if (this.#leave === undefined) {
      if (this.#state !== 'running') return Promise.reject(notRunning());
      this.#state = 'leaving';
      this.#leave = this.#announceLeave();
    }
    return this.#leave;
  }

  /**
   * Marks a failed member as left, so that no one waits for it; `prune` removes it immediately. A live member refutes
   * this, including this one, and an unknown name has no effect. Resolves when the intent has been sent often enough,
   * or has timed out.
   * @throws SERF_NOT_RUNNING; MEMBER_NOT_PRUNABLE for a member that is neither failed nor left, because serf agents
   * would lose track of it although it is alive
   */
  async forceLeave(name: string, { prune }: { readonly prune: boolean }): Promise<void> {
    this.#mustRun();
    const { table, intents } = this.#parts;
    const status = table.get(name)?.member.status;
    if (status === undefined || name === this.#options.memberlist.name) return;
    if (prune && status !== 'failed' && status !== 'left') {
      throw gossipError(
        { code: 'MEMBER_NOT_PRUNABLE', member: name, status },
        `member ${name} is ${status}: only failed and left members can be pruned`,
      );
    }
    await this.#spread(intents.forceLeave(name, { prune }));
  }

  /** All members, including this one. Returns the same frozen array until something changes. */
  members(): readonly Member[] {
    return this.#parts.table.members();
  }

  /** This member. @throws SERF_NOT_RUNNING before start */
  local(): Member {
    const record = this.#parts.table.get(this.#options.memberlist.name);
    if (record === undefined) throw notRunning();
    return record.member;
  }

  /**
   * Replaces this member's tags, and resolves when they have been announced.
   * @throws GOSSIP_TAGS_TOO_LARGE, in which case nothing changes; GOSSIP_BROADCAST_TIMEOUT; SERF_NOT_RUNNING
   */
  async setTags(tags: Readonly<Record<string, string>>): Promise<void> {
    this.#mustRun();
    this.#meta = encodeTags(tags);
    await this.#parts.memberlist.updateMeta({ timeoutMs: this.#parts.timing.broadcastTimeoutMs });
  }

  /**
   * Sends an event to every member, including this one.
   * @param options.coalesce - whether receivers may keep only the latest event with this name. Default: no
   * @throws USER_EVENT_TOO_LARGE, SERF_NOT_RUNNING
   */
  userEvent(name: string, payload: Uint8Array, { coalesce = false }: { readonly coalesce?: boolean } = {}): void {
    this.#mustRun();
    this.#parts.userEvents.send(name, payload, { coalesce });
  }

  /**
   * Sends a query to every member that passes the filters, including this one.
   * @throws QUERY_TOO_LARGE, TOO_MANY_QUERIES, SERF_NOT_RUNNING; the reason of an aborted signal
   */
  query(name: string, payload: Uint8Array, options: QueryOptions = {}): Query {
    this.#mustRun();
    return this.#parts.queries.ask(name, payload, options);
  }

  /**
   * Subscribes to every event. Exceptions of the listener are logged.
   * @param backlog - earlier events, which the listener gets in a microtask
   * @returns a function that unsubscribes it
   */
  onEvent(listener: (event: SerfEvent) => void, backlog: readonly SerfEvent[] = []): () => void {
    return this.#parts.hub.onEvent(listener, backlog);
  }

  /**
   * Subscribes to reports that user events will never reach this member, so that what depends on them can be reloaded.
   * Failures of members and their returns are reported too, with the count 0. Called at most once a second.
   * @returns a function that unsubscribes it
   */
  onMissedEvents(listener: (loss: EventLoss) => void): () => void {
    return this.#parts.missedEvents.subscribe(listener);
  }

  /**
   * Subscribes to reports that this member's own user events may not reach the others, because it has sent too many at
   * once or has stopped. Called at most once a second, and at the stop.
   * @returns a function that unsubscribes it
   */
  onDroppedEvents(listener: (loss: EventLoss) => void): () => void {
    return this.#parts.droppedEvents.subscribe(listener);
  }

  /** Lists and changes the encryption keys of all members. */
  get keyQueries(): KeyQueries {
    return this.#parts.keyQueries;
  }

  /** This member's network coordinate; `undefined` if coordinates are off. */
  coordinate(): Coordinate | undefined {
    return this.#parts.coordinates?.own;
  }

  /** This member's coordinate, or the one that another member reported when it was last probed. */
  cachedCoordinate(name: string): Coordinate | undefined {
    return this.#parts.coordinates?.cached(name);
  }

  /** Estimated round trip between two members in milliseconds; `undefined` if either coordinate is unknown. */
  rttMs(nameA: string, nameB: string): number | undefined {
    return this.#parts.coordinates?.rttMs(nameA, nameB);
  }

  /** Recent suspicions of a member, oldest first; empty if it is unknown. */
  suspicions(name: string): readonly SuspicionRecord[] {
    return this.#parts.memberlist.suspicions(name);
  }

  /** Reports the event loop lag in milliseconds. See {@link Memberlist.noteLoopLag}. */
  noteLoopLag(ms: number): void {
    this.#parts.memberlist.noteLoopLag(ms);
  }

  /** Statistics with the same names as in serf. Every value is a string. */
  stats(): Readonly<Record<string, string>> {
    const { table, memberlist, memberClock, eventClock, queryClock, broadcasts, coordinates } = this.#parts;
    return {
      members: `${table.size}`,
      failed: `${table.count('failed')}`,
      left: `${table.count('left')}`,
      health_score: `${memberlist.healthScore}`,
      member_time: `${memberClock.time}`,
      event_time: `${eventClock.time}`,
      query_time: `${queryClock.time}`,
      intent_queue: `${broadcasts.depth('intent')}`,
      event_queue: `${broadcasts.depth('event')}`,
      query_queue: `${broadcasts.depth('query')}`,
      encrypted: `${this.#deps.keyring !== undefined}`,
      ...(coordinates && { coordinate_resets: `${coordinates.resets}` }),
    };
  }

  /** Continues with the clocks of the previous run, whose events have already been delivered. */
  #restore({ clock, eventClock, queryClock }: SnapshotState): void {
    const { memberClock, userEvents, queryHandler, ...parts } = this.#parts;
    memberClock.witness(clock);
    parts.eventClock.witness(eventClock);
    parts.queryClock.witness(queryClock);
    userEvents.startAt(eventClock + 1);
    queryHandler.ignoreBefore(queryClock + 1);
  }

  /** As in serf, no join intent follows: the members know the earlier one. */
  async #rejoin({ alive }: SnapshotState): Promise<void> {
    const { random, logger } = this.#deps;
    const others = new Map(alive);
    others.delete(this.#options.memberlist.name);
    const join = (address: GossipAddress): Promise<boolean> =>
      this.#exchange(address).then(
        () => true,
        () => false,
      );
    await rejoin(others, { random, join, logger, nextRound: () => this.#isAloneLater() }, this.#stopping.signal);
  }

  /** Waits for the reconnect interval. @returns whether this member then still runs, and knows no live one */
  async #isAloneLater(): Promise<boolean> {
    const { signal } = this.#stopping;
    await sleep(this.#deps.clock, this.#parts.timing.reconnectIntervalMs, { signal }).catch(() => undefined);
    if (signal.aborted || this.#state !== 'running') return false;
    return this.members().filter(({ status }) => status === 'alive').length <= 1;
  }

  async #exchange(address: GossipAddress): Promise<void> {
    const [outcome] = await this.#parts.memberlist.join([address], { signal: this.#stopping.signal });
    if (outcome?.error !== undefined) throw outcome.error;
  }

  async #announceLeave(): Promise<void> {
    const { snapshot, intents, memberlist, timing, table } = this.#parts;
    snapshot?.leave();
    const isAlone = table.liveCount() <= 1;
    await Promise.all([this.#spread(intents.announceLeave()), this.#handOverEvents()]);
    if (this.#state === 'leaving') await memberlist.leave({ timeoutMs: timing.broadcastTimeoutMs });
    if (!isAlone) {
      // Members that leave at the same time may have handed their events to this one meanwhile.
      const [isHandedOver] = await Promise.all([this.#handOverEvents(), this.#pause(timing.leavePropagateDelayMs)]);
      if (!isHandedOver) this.#reportDropped(0);
    }
    if (this.#state === 'leaving') this.#state = 'left';
  }

  /** @returns whether a member that stays has the events of this one, or the pool has had none */
  async #handOverEvents(): Promise<boolean> {
    const { eventClock, userEvents } = this.#parts;
    if (eventClock.time === 1) return true;
    const isTaken = await this.#pushState();
    if (isTaken) userEvents.confirmAll();
    return isTaken;
  }

  /** Exchanges state with a few live members. @returns whether one that has not left has answered in time */
  #pushState(): Promise<boolean> {
    const { table, timing } = this.#parts;
    const { clock, random } = this.#deps;
    const peers = this.#others().filter(({ status }) => status === 'alive');
    const chosen = Array.from({ length: URGENT_PEERS }, () => peers.splice(random.next() * peers.length, 1)).flat();
    const push = async ({ name, address: host, port }: Member): Promise<void> => {
      await this.#exchange({ host, port });
      if (table.get(name)?.member.status === 'left') throw new Error(`${name} has left`);
    };
    const deadline = { clock, timeoutMs: timing.broadcastTimeoutMs, reason: () => new Error('no member has answered') };
    return raceDeadline(deadline, () => Promise.any(chosen.map(push))).then(
      () => true,
      () => false,
    );
  }

  /** A member without a pool has nobody who could miss its events. */
  #reportDropped(count: number): void {
    if (this.#others().some(({ status }) => status === 'alive' || status === 'failed'))
      this.#parts.droppedEvents.add(count);
  }

  #others(): Member[] {
    return this.members().filter(({ name }) => name !== this.#options.memberlist.name);
  }

  /**
   * Broadcasts an intent. Resolves when it has been sent often enough, after a timeout, or immediately in a pool of
   * one.
   */
  #spread(intent: Uint8Array): Promise<void> {
    const { broadcasts, table, timing } = this.#parts;
    return new Promise((resolve) => {
      const timer = this.#deps.clock.setTimer(timing.broadcastTimeoutMs, () => {
        this.#deps.logger.warn('timeout while broadcasting an intent');
        resolve();
      });
      const end = (): void => {
        timer.cancel();
        resolve();
      };
      broadcasts.enqueue('intent', intent, end);
      if (table.liveCount() <= 1) end();
    });
  }

  async #pause(ms: number): Promise<void> {
    try {
      await sleep(this.#deps.clock, ms, { signal: this.#stopping.signal });
    } catch {
      // Stopped, so there is nothing to wait for.
    }
  }

  #mustRun(): void {
    if (this.#state !== 'running') throw notRunning();
  }
}

function notRunning(): Error {
  return gossipError(
    { code: 'SERF_NOT_RUNNING' },
    'the member is not running: it has not been started, or it has left or stopped',
  );
}
