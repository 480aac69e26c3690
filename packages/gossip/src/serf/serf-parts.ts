import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import { NodeCoordinates } from '../coordinate/node-coordinates.js';
import type { LocalKeyring } from '../keyring/local-keyring.js';
import { Memberlist } from '../memberlist/memberlist.js';
import { SnapshotFile } from '../snapshot/snapshot-file.js';
import type { SnapshotStore } from '../snapshot/snapshot-store.js';
import type { Transport } from '../transport/transport.js';
import type { PacketCodec } from '../wire/packet-codec.js';
import { EventHub } from './event-hub.js';
import { Intents } from './intents.js';
import { InternalQueries } from './internal-queries.js';
import { KeyQueries } from './key-queries.js';
import { LamportClock } from './lamport-clock.js';
import { LossReports } from './loss-reports.js';
import { MemberRuns } from './member-runs.js';
import { MemberTable } from './member-table.js';
import { NameConflict } from './name-conflict.js';
import { SERF_TIMING, type SerfOptions, type SerfTiming } from './options.js';
import { PushPullState } from './push-pull-state.js';
import { Queries } from './queries.js';
import { QueryHandler } from './query-handler.js';
import { QueryReplies } from './query-replies.js';
import { Reaper } from './reaper.js';
import { SerfBroadcasts } from './serf-broadcasts.js';
import { SerfDelegate, type MemberGuard } from './serf-delegate.js';
import type { MemberEvent } from './serf-event.js';
import { UserEvents } from './user-events.js';

export interface SerfDeps {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Absent if encryption is off. */
  readonly keyring?: LocalKeyring;
  /** Without it, nothing is remembered across restarts. */
  readonly snapshotStore?: SnapshotStore;
  /** See {@link MemberlistDeps}. */
  readonly codec?: PacketCodec;
  /** Refuses announced nodes, and every push/pull of a join that lists such a node. Default: accepts all. */
  readonly memberGuard?: MemberGuard;
  /** Gets the exceptions of listeners, and GOSSIP_NAME_TAKEN whenever a peer reveals it. Must not throw. */
  readonly onError?: (error: unknown) => void;
}

/** The connected components of one serf agent. */
export interface SerfParts {
  readonly timing: SerfTiming;
  readonly memberlist: Memberlist;
  readonly memberClock: LamportClock;
  readonly eventClock: LamportClock;
  readonly queryClock: LamportClock;
  readonly table: MemberTable;
  readonly hub: EventHub;
  readonly broadcasts: SerfBroadcasts;
  readonly intents: Intents;
  readonly userEvents: UserEvents;
  readonly missedEvents: LossReports;
  readonly droppedEvents: LossReports;
  readonly queries: Queries;
  readonly queryHandler: QueryHandler;
  readonly pushPull: PushPullState;
  readonly keyQueries: KeyQueries;
  readonly reaper: Reaper;
  readonly coordinates: NodeCoordinates | undefined;
  readonly snapshot: SnapshotFile | undefined;
}

export interface SerfHooks {
  /** The current tags, encoded. */
  readonly meta: () => Uint8Array;
  /** Called when the pool has assigned this member's name to another one. */
  readonly onNameLost: () => void;
  /** Called when the pool must learn that this member has restarted without leaving. */
  readonly onOwnRestart: () => void;
  /** Called for own events that may not reach the other members. */
  readonly onDropped: (count: number) => void;
}

/** Minimum overhead of a serf message in a datagram: compound and length fields, type byte, encryption. */
const PACKET_OVERHEAD_BYTES = 2 + 2 + 1 + 29;
const LABEL_HEADER_BYTES = 2;
const PACKET_BYTES = 1400;

/** Creates and connects the components without starting them. */
export function assembleSerf(options: SerfOptions, deps: SerfDeps, hooks: SerfHooks): SerfParts {
  const timing: SerfTiming = { ...SERF_TIMING, ...options };
  const { name, gossipIntervalMs, retransmitMult, packetBytes = PACKET_BYTES, label = '' } = options.memberlist;
  const { clock, random, metrics, keyring, snapshotStore, memberGuard } = deps;
  const logger = rateLimitedLogger(deps.logger.named('serf'), clock);
  const shared = { clock, random, logger, metrics };

  const memberClock = new LamportClock();
  const eventClock = new LamportClock();
  const queryClock = new LamportClock();
  const table = new MemberTable(
    { recentIntentMs: timing.recentIntentTimeoutMs, tombstoneMs: timing.recentIntentTimeoutMs },
    shared,
  );
  const hub = new EventHub(timing, { ...shared, onError: deps.onError });
  const labelBytes = label === '' ? 0 : LABEL_HEADER_BYTES + Buffer.byteLength(label);
  const broadcasts = new SerfBroadcasts(
    { ...timing, retransmitMult, maxMessageBytes: packetBytes - PACKET_OVERHEAD_BYTES - labelBytes },
    { ...shared, poolSize: () => table.size },
  );
  const coordinates = (options.coordinates ?? true) ? new NodeCoordinates({ name }, shared) : undefined;
  const snapshot =
    snapshotStore &&
    new SnapshotFile(
      { rejoinAfterLeave: options.rejoinAfterLeave ?? false },
      {
        ...shared,
        store: snapshotStore,
        times: () => ({ clock: memberClock.time, eventClock: eventClock.time, queryClock: queryClock.time }),
      },
    );

  const missedEvents = new LossReports('onMissedEvents', { ...shared, onError: deps.onError });
  const droppedEvents = new LossReports('onDroppedEvents', { ...shared, onError: deps.onError });
  const reportPossibleLoss = (): void => missedEvents.add(0);
  const runs = new MemberRuns(name, { table, clock, onRestart: reportPossibleLoss, onOwnRestart: hooks.onOwnRestart });

  const emit = (event: MemberEvent): void => {
    for (const { name: member, address, port } of event.members) {
      if (event.type === 'member-leave' || event.type === 'member-reap') runs.forget(member);
      if (event.type === 'member-join') snapshot?.recordAlive(member, { host: address, port });
      else if (event.type === 'member-leave') snapshot?.recordGone(member);
      else if (event.type === 'member-reap') {
        coordinates?.forget(member);
        // To a member that is cut off, all others seem to have failed, and they are its only way back.
        if (snapshot !== undefined && table.members().some((other) => other.status === 'alive' && other.name !== name))
          snapshot.recordGone(member);
      }
    }
    hub.emit(event);
  };

  const intents = new Intents(
    { name, pruneGraceMs: timing.broadcastTimeoutMs + timing.leavePropagateDelayMs },
    { ...shared, lamport: memberClock, table, emit, broadcast: (bytes) => broadcasts.enqueue('intent', bytes) },
  );
  const userEvents = new UserEvents(
    { maxBytes: timing.userEventMaxBytes, run: runs.own, ignoresOld: options.ignoreOldEvents !== false },
    {
      ...shared,
      lamport: eventClock,
      emit: (event) => hub.emit(event),
      broadcast: (bytes, onDone) => broadcasts.enqueue('event', bytes, onDone),
      onDropped: hooks.onDropped,
      onMissed: (count) => missedEvents.add(count),
    },
  );
  const replies = new QueryReplies({
    ...shared,
    sendTo: (to, bytes) => memberlist.sendTo(to, bytes),
    deliver: (response) => queries.receive(response),
    local: () => memberlist.local,
    nodes: () => memberlist.nodes(),
    encrypted: () => keyring !== undefined && (options.memberlist.verifyIncoming ?? true),
  });
  const internal = new InternalQueries({ name, member: (wanted) => table.get(wanted)?.member, keyring, logger });
  const queryHandler = new QueryHandler({
    ...shared,
    lamport: queryClock,
    replies,
    broadcast: (bytes) => broadcasts.enqueue('query', bytes),
    self: () => ({ name, tags: table.get(name)?.member.tags ?? {} }),
    emit: (query) => hub.emit(query),
    internal: (query) => internal.handle(query),
  });
  const queries: Queries = new Queries({
    ...shared,
    lamport: queryClock,
    local: () => memberlist.local,
    liveCount: () => table.liveCount(),
    publish: (query, bytes) => queryHandler.receive(query, bytes),
    gossipIntervalMs,
    timeoutMult: timing.queryTimeoutMult,
  });
  const pushPull = new PushPullState({
    ...shared,
    table,
    intents,
    userEvents,
    runs,
    memberClock,
    eventClock,
    queryClock,
  });
  const conflict = new NameConflict(
    {
      name,
      vote: options.resolveNameConflicts ?? false,
      reclaimsDead: (options.memberlist.deadNodeReclaimMs ?? 0) > 0,
    },
    {
      ask: (query, payload) => queries.ask(query, payload),
      local: () => memberlist.local,
      onLost: hooks.onNameLost,
      onError: deps.onError,
      logger,
    },
  );
  const keyQueries = new KeyQueries({
    ask: (query, payload, askOptions) => queries.ask(query, payload, askOptions),
    members: () => table.members(),
    keyring,
    logger,
  });
  const delegate = new SerfDelegate({
    ...shared,
    meta: hooks.meta,
    table,
    intents,
    userEvents,
    queries,
    queryHandler,
    replies,
    broadcasts,
    pushPull,
    conflict,
    coordinates,
    guard: memberGuard,
    emit,
    onPossibleLoss: reportPossibleLoss,
    flapTimeoutMs: timing.flapTimeoutMs,
  });
  const memberlist: Memberlist = new Memberlist(options.memberlist, { ...deps, delegate });
  return {
    timing,
    memberlist,
    memberClock,
    eventClock,
    queryClock,
    table,
    hub,
    broadcasts,
    intents,
    userEvents,
    missedEvents,
    droppedEvents,
    queries,
    queryHandler,
    pushPull,
    keyQueries,
    reaper: new Reaper(timing, { clock, table, emit }),
    coordinates,
    snapshot,
  };
}
