import {
  absent,
  computed,
  described,
  encoderOf,
  field,
  MEMBER_STATUS,
  optionalField,
  withEncoder,
} from '@steppe/domain/internal';
import { FLAG, INTEGER, listOf, TEXT, TIME, type JsonType } from '@steppe/http/schema';
import type { RegionHealth, RegionServer, ServerHealth } from '@steppe/region/internal';
import { formatDurationMs } from '@steppe/values/internal';
import type { StateServer } from '../shared/cluster-view.js';

interface HealthWithClocks extends RegionHealth {
  readonly servers: readonly (ServerHealth & { readonly clockOffsetMs: number | undefined })[];
  readonly clockWarnings: readonly string[];
}

/** Nomad: only the address of a server is known after it has left the pool. */
const UNKNOWN_NAME = '(unknown)';
const SERF_STATUS: JsonType<string> = MEMBER_STATUS;
const DURATION = withEncoder(TEXT, formatDurationMs);

const SERVER_HEALTH = computed<HealthWithClocks['servers'][number]>('ServerHealth')({
  Address: field(TEXT, (server) => server.address),
  ClockOffset: optionalField(
    described(DURATION, 'How far its clock is ahead of the majority, or else of the leader, such as `-3ms`.'),
    (server) => server.clockOffsetMs && Math.round(server.clockOffsetMs),
  ),
  Healthy: field(FLAG, (server) => server.isHealthy),
  ID: field(TEXT, (server) => server.id),
  LastContact: field(described(DURATION, 'A duration such as `12.5ms`.'), (server) => server.report.ageMs),
  LastIndex: field(INTEGER, (server) => server.report.index),
  LastTerm: field(INTEGER, (server) => server.report.term),
  Leader: field(FLAG, (server) => server.isLeader),
  Name: field(TEXT, (server) => server.name ?? UNKNOWN_NAME),
  SerfStatus: field(SERF_STATUS, (server) => server.status),
  // Nomad: whole seconds.
  StableSince: field(TIME, (server) => Math.floor(server.stableSinceMs / 1_000) * 1_000),
  Version: field(TEXT, (server) => server.version),
  Voter: field(FLAG, (server) => server.isVoter),
});

/** The leader comes first. */
const voterIds = (servers: readonly ServerHealth[]): readonly string[] =>
  servers
    .filter(({ isVoter }) => isVoter)
    .toSorted((a, b) => Number(b.isLeader) - Number(a.isLeader))
    .map(({ id }) => id);

export const REGION_HEALTH = computed<HealthWithClocks>('OperatorHealthReply')({
  ClockWarnings: optionalField(listOf(TEXT), ({ clockWarnings }) =>
    clockWarnings.length > 0 ? clockWarnings : undefined,
  ),
  FailureTolerance: field(INTEGER, ({ failureTolerance }) => failureTolerance),
  Healthy: field(FLAG, ({ isHealthy }) => isHealthy),
  Leader: field(TEXT, ({ servers }) => servers.find(({ isLeader }) => isLeader)?.id ?? ''),
  Servers: field(listOf(SERVER_HEALTH), ({ servers }) => servers),
  Voters: field(listOf(TEXT), ({ servers }) => voterIds(servers)),
});
export const encodeRegionHealth = encoderOf(REGION_HEALTH);

const STORAGE_SERVER = computed<StateServer>('RaftServer')({
  Address: field(TEXT, (server) => server.address),
  ID: field(TEXT, (server) => server.id ?? server.address),
  Leader: field(FLAG, (server) => server.isLeader),
  Node: field(TEXT, (server) => server.name ?? UNKNOWN_NAME),
  // Matches the tags of Steppe servers, which do not use Raft.
  RaftProtocol: field(TEXT, () => '3'),
  Voter: field(FLAG, (server) => server.isVoter ?? true),
});

export const STORAGE_SERVERS = computed<{ readonly index: number; readonly value: readonly StateServer[] }>(
  'RaftConfiguration',
)({
  Index: field(INTEGER, ({ index }) => index),
  Servers: field(listOf(STORAGE_SERVER), ({ value }) => value),
});
export const encodeStorageServers = encoderOf(STORAGE_SERVERS);

const SERVER = computed<RegionServer>()({
  Address: field(TEXT, (server) => server.address),
  ID: field(TEXT, (server) => server.id),
});

export const LEADERSHIP_MOVED = computed<Readonly<Record<'from' | 'to', RegionServer>>>('LeadershipTransferResponse')({
  Err: absent(),
  From: field(SERVER, ({ from }) => from),
  Noop: field(FLAG, ({ from, to }) => to === from),
  To: field(SERVER, ({ to }) => to),
});
export const encodeTransfer = encoderOf(LEADERSHIP_MOVED);
