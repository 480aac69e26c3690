/**
 * The six version numbers that a node announces, in wire order: protocol min, max, current, then delegate (serf) min,
 * max, current. Older serf agents crash on fewer than six, so there is no other form.
 */
export interface NodeVersions {
  readonly protocolMin: number;
  readonly protocolMax: number;
  readonly protocolCurrent: number;
  readonly delegateMin: number;
  readonly delegateMax: number;
  readonly delegateCurrent: number;
}

/** The address to which the sender of a ping wants its ack. */
export interface PingSource {
  /** 4 or 16 bytes. */
  readonly address: Uint8Array;
  readonly port: number;
  readonly node: string;
}

/** Asks the node with this name for an ack with the same sequence number. */
export interface PingMessage {
  readonly type: 'ping';
  /** uint32. */
  readonly seqNo: number;
  /** If empty, any node that receives the ping answers. */
  readonly node: string;
  /** If absent, the ack is sent to the source of the datagram. */
  readonly source?: PingSource;
}

/** Asks a helper to ping `node` and to return its ack. */
export interface IndirectPingMessage {
  readonly type: 'indirect-ping';
  readonly seqNo: number;
  /** Address of the node to ping, 4 or 16 bytes. */
  readonly target: Uint8Array;
  /** 0 means the receiver's own port. */
  readonly port: number;
  readonly node: string;
  /** Whether the sender supports nacks. */
  readonly nack: boolean;
  readonly source?: PingSource;
}

export interface AckMessage {
  readonly type: 'ack';
  readonly seqNo: number;
  /** Can be empty. */
  readonly payload: Uint8Array;
}

export interface NackMessage {
  readonly type: 'nack';
  readonly seqNo: number;
}

interface Numbered {
  /**
   * Identifies decoded messages: messages decoded from the same bytes have the same serial, all others have different
   * ones. Not enumerable, because a changed copy is another message. Absent in messages that were not decoded.
   */
  readonly serial?: number;
}

export interface SuspectMessage extends Numbered {
  readonly type: 'suspect';
  readonly incarnation: number;
  readonly node: string;
  /** The node that suspects. */
  readonly from: string;
}

export interface DeadMessage extends Numbered {
  readonly type: 'dead';
  readonly incarnation: number;
  readonly node: string;
  /** If equal to `node`, the node has announced its own departure. */
  readonly from: string;
}

export interface AliveMessage extends Numbered {
  readonly type: 'alive';
  readonly incarnation: number;
  readonly node: string;
  /** 4 or 16 bytes, which must be compared and passed on exactly as received. */
  readonly address: Uint8Array;
  /** 0 means the receiver's own port. */
  readonly port: number;
  /** At most 512 bytes from peers that follow the protocol. */
  readonly meta: Uint8Array;
  /** Absent if the sender provided fewer than six bytes. Such a message must be ignored. */
  readonly versions?: NodeVersions;
}

/** Messages that are gossiped from node to node until all have received them. */
export type BroadcastMessage = AliveMessage | SuspectMessage | DeadMessage;

/** A message of the upper layer (serf), with its own type byte and body. */
export interface UserMessage {
  readonly type: 'user';
  readonly payload: Uint8Array;
}

/** A listener's reply to a stream that it could not read. */
export interface ErrorMessage {
  readonly type: 'error';
  readonly error: string;
}

/** Node states with their numbers on the wire: 0 alive, 1 suspect, 2 dead, 3 left. */
export type NodeState = 'alive' | 'suspect' | 'dead' | 'left';

export interface PushPullNode {
  readonly name: string;
  readonly address: Uint8Array;
  readonly port: number;
  readonly meta: Uint8Array;
  readonly incarnation: number;
  readonly state: NodeState;
  /** Absent under the same condition as in {@link AliveMessage}. */
  readonly versions?: NodeVersions;
}

/** A full exchange of state over a stream. Request and reply have the same format. */
export interface PushPullMessage {
  readonly type: 'push-pull';
  readonly join: boolean;
  /** As received, but without entries that have no IP address or an invalid state. */
  readonly nodes: readonly PushPullNode[];
  /** State of the upper layer; can be empty. */
  readonly userState: Uint8Array;
}

/** Messages that a datagram can contain, without wrappers. */
export type PacketMessage =
  | PingMessage
  | IndirectPingMessage
  | AckMessage
  | NackMessage
  | SuspectMessage
  | DeadMessage
  | AliveMessage
  | UserMessage;

/** Messages that a stream can contain. */
export type StreamMessage = PingMessage | AckMessage | PushPullMessage | UserMessage | ErrorMessage;
