/**
 * Cluster membership: the members of the gossip pool, and its encryption keys.
 * @packageDocumentation
 */
export { createMember } from './create-member.js';
export type { GossipPoolOptions } from './membership/pool-options.js';
export type { PoolMember } from './membership/pool-member.js';
export type { Member } from '@steppe/values/internal';

export type { JoinResult, Membership } from './membership/membership.js';
export { GossipPool } from './membership/gossip-pool.js';
export type { Resolver } from './membership/resolver.js';
export type {
  KeyOperations,
  KeyringReply,
} from './keyring/key-operations.js';
export { serverTags } from './server/server-tags.js';
export type { ServerTagsInput } from './server/server-tags.js';
export { parseServerMember, refuseNonServer } from './server/server-member.js';
export type { ServerMember } from './server/server-member.js';
export { RetryJoiner } from './membership/retry-joiner.js';
export type {
  RetryJoinerDeps,
  RetryJoinerOptions,
} from './membership/retry-joiner.js';
export type { GossipError, GossipErrorDetail } from './errors.js';

export { Memberlist } from './memberlist/memberlist.js';
export type { JoinOutcome, MemberlistDeps } from './memberlist/memberlist.js';
export type { GossipNode, MemberlistDelegate } from './memberlist/delegate.js';
export { LAN_TIMING, LOCAL_TIMING, SERVER_TIMING, WAN_TIMING } from './memberlist/options.js';
export type { MemberlistOptions, MemberlistTiming } from './memberlist/options.js';
export type { SuspicionOutcome, SuspicionRecord } from './memberlist/suspicion.js';

export { NetTransport } from './transport/net-transport.js';
export type { NetTransportDeps, NetTransportOptions } from './transport/net-transport.js';
export type { GossipAddress, GossipStream, Transport, TransportHandlers } from './transport/transport.js';
export { LocalKeyring } from './keyring/local-keyring.js';
export type {
  KeyChangeResult,
  LocalKeyringDeps,
} from './keyring/local-keyring.js';
export { PacketCodec } from './wire/packet-codec.js';
export type { DecodedPacket } from './wire/packet-codec.js';
export { StreamCodec } from './wire/stream-codec.js';
export type { StreamCodecOptions, StreamDirection, StreamReader } from './wire/stream-codec.js';
export type { WireDeps, WireOptions } from './wire/wire-options.js';
export type { WireRejection, WireRejectionReason } from './wire/wire-rejection.js';
export type { NodeVersions, PacketMessage, StreamMessage } from './wire/memberlist-message.js';

export { Serf } from './serf/serf.js';
export type { SerfJoinOptions, SerfJoinResult, SerfStartOptions } from './serf/serf.js';
export type { SerfDeps } from './serf/serf-parts.js';
export type { MemberGuard } from './serf/serf-delegate.js';
export type { SerfOptions, SerfTiming } from './serf/options.js';
export type { CoalesceTiming } from './serf/coalescer.js';
export type { EventLoss, MemberEvent, MemberEventType, QueryEvent, SerfEvent, UserEvent } from './serf/serf-event.js';
export type { QueryOptions } from './serf/queries.js';
export type { Query, QueryAnswer, QuerySummary } from './serf/query-collector.js';
export type { QueryFilter } from './wire/serf-message.js';
export {
  KeyQueries,
  ROTATION_PHASES,
} from './serf/key-queries.js';
export type { KeyOperationOptions, PoolKeyReply, RotationOptions, RotationPhase } from './serf/key-queries.js';
export type { Coordinate } from './coordinate/coordinate.js';
export { FileSnapshotStore } from './snapshot/file-snapshot-store.js';
export { MemorySnapshotStore } from './snapshot/memory-snapshot-store.js';
export type { SnapshotStore } from './snapshot/snapshot-store.js';
