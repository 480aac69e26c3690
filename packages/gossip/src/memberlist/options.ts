import type { NodeVersions } from '../wire/memberlist-message.js';
import type { LocalKeyring } from '../keyring/local-keyring.js';
import type { GossipAddress } from '../transport/transport.js';
import type { WireOptions } from '../wire/wire-options.js';

/**
 * Timers and limits of the protocol. Durations are in milliseconds; counts are integers of at least 1 unless stated
 * otherwise.
 */
export interface MemberlistTiming {
  /** Timeout for dialling and for each direction of a stream. */
  readonly tcpTimeoutMs: number;
  /** Number of helpers asked for an indirect ping. 0 disables indirect pings. */
  readonly indirectChecks: number;
  /** A broadcast is sent `retransmitMult × ceil(log10(n + 1))` times. */
  readonly retransmitMult: number;
  /** Scales the time that a suspicion waits for confirmation or refutation. */
  readonly suspicionMult: number;
  /** Longest duration of a suspicion, as a multiple of the shortest. */
  readonly suspicionMaxTimeoutMult: number;
  /** Interval between push/pulls in pools of up to 32 nodes; longer in larger pools. 0 disables them. */
  readonly pushPullIntervalMs: number;
  /**
   * How long a direct ping waits for an ack before helpers are asked. Never scaled, and shorter than the probe
   * interval.
   */
  readonly probeTimeoutMs: number;
  /** Interval at which one node is probed. */
  readonly probeIntervalMs: number;
  /** Exclusive upper limit of the local health score. */
  readonly awarenessMaxMultiplier: number;
  /** Number of nodes that receive gossip per interval. */
  readonly gossipNodes: number;
  readonly gossipIntervalMs: number;
  /** How long a dead node still receives gossip and stays in the table. */
  readonly gossipToTheDeadMs: number;
  /** Time after which another address may take over the name of a dead node. 0 means never. */
  readonly deadNodeReclaimMs: number;
  /** Maximum number of received messages that can be queued per priority. */
  readonly handoffQueueDepth: number;
}

export interface MemberlistOptions extends MemberlistTiming {
  /** Unique in the pool: 1-128 bytes of UTF-8. */
  readonly name: string;
  /** IP address and port that peers should use. Each defaults to what the transport has bound. */
  readonly advertise?: Partial<GossipAddress>;
  /** Default: {@link NOMAD_VERSIONS}. */
  readonly versions?: NodeVersions;
  /** Separates pools: 0-255 bytes. The default is empty, which sends no label. */
  readonly label?: string;
  /** Compresses messages if that makes them smaller. Default: yes. */
  readonly compression?: boolean;
  /** With a keyring: rejects unencrypted messages. Default: yes. */
  readonly verifyIncoming?: boolean;
  /** With a keyring: encrypts outgoing messages. Default: yes. */
  readonly verifyOutgoing?: boolean;
  /** Pings a peer over a stream if it does not ack a datagram. Default: yes. */
  readonly tcpPings?: boolean;
  /** Maximum datagram size without the checksum: at least 512 bytes. Default: 1400. */
  readonly packetBytes?: number;
  /** Maximum number of nodes in the table. Further nodes are refused. Default: 16,384. */
  readonly maxNodes?: number;
}

/** Versions that a Nomad server announces: memberlist protocol 2 of 1-5, serf protocol 4 of 2-5. */
export const NOMAD_VERSIONS: NodeVersions = Object.freeze({
  protocolMin: 1,
  protocolMax: 5,
  protocolCurrent: 2,
  delegateMin: 2,
  delegateMax: 5,
  delegateCurrent: 4,
});

/** For a single-site network. The default of serf agents. */
export const LAN_TIMING: MemberlistTiming = Object.freeze({
  tcpTimeoutMs: 10_000,
  indirectChecks: 3,
  retransmitMult: 4,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  pushPullIntervalMs: 30_000,
  probeTimeoutMs: 500,
  probeIntervalMs: 1_000,
  awarenessMaxMultiplier: 8,
  gossipNodes: 3,
  gossipIntervalMs: 200,
  gossipToTheDeadMs: 30_000,
  deadNodeReclaimMs: 0,
  handoffQueueDepth: 1024,
});

/** For pools across sites. Nomad servers use it among themselves. */
export const WAN_TIMING: MemberlistTiming = Object.freeze({
  ...LAN_TIMING,
  tcpTimeoutMs: 30_000,
  suspicionMult: 6,
  pushPullIntervalMs: 60_000,
  probeTimeoutMs: 3_000,
  probeIntervalMs: 5_000,
  gossipNodes: 4,
  gossipIntervalMs: 500,
  gossipToTheDeadMs: 60_000,
});

/** For agents on one host. */
export const LOCAL_TIMING: MemberlistTiming = Object.freeze({
  ...LAN_TIMING,
  tcpTimeoutMs: 1_000,
  indirectChecks: 1,
  retransmitMult: 2,
  suspicionMult: 3,
  pushPullIntervalMs: 15_000,
  probeTimeoutMs: 200,
  gossipIntervalMs: 100,
  gossipToTheDeadMs: 15_000,
});

/**
 * For the servers of a cluster, in one site or several. Steppe's server pools use it. The probe timeout allows for a
 * round trip of 300 ms with jitter, and leaves time for helpers and for a stream ping, which takes two round trips.
 * Differs from Nomad, whose servers use {@link WAN_TIMING} and take more than half a minute to detect a dead one.
 */
export const SERVER_TIMING: MemberlistTiming = Object.freeze({
  ...LAN_TIMING,
  // A lost refutation gets a live server declared dead, and in such small pools extra retransmissions are cheap.
  retransmitMult: 8,
  probeTimeoutMs: 600,
  probeIntervalMs: 2_000,
  gossipNodes: 4,
  gossipToTheDeadMs: 60_000,
  // Otherwise, a server that returns with another address would count as failed until its old entry is removed.
  deadNodeReclaimMs: 5_000,
});

/** The wire format for messages between members with these options. */
export function wireOptions(
  options: Pick<MemberlistOptions, 'label' | 'compression' | 'verifyIncoming' | 'verifyOutgoing'>,
  keyring?: LocalKeyring,
): WireOptions {
  return {
    label: options.label ?? '',
    compression: options.compression ?? true,
    verifyIncoming: options.verifyIncoming ?? true,
    verifyOutgoing: options.verifyOutgoing ?? true,
    ...(keyring && { keyring }),
  };
}
