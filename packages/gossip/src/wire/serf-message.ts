/** A Lamport time up to 2^53 - 1. Larger ones are rejected by the decoder, because they would freeze a clock. */
export type LamportTime = number;

export interface LeaveIntent {
  readonly type: 'leave';
  readonly lTime: LamportTime;
  readonly node: string;
  readonly prune: boolean;
}

export interface JoinIntent {
  readonly type: 'join';
  readonly lTime: LamportTime;
  readonly node: string;
}

/** The run of an event that a push/pull of serf has brought, and which may therefore be any member's. */
export const UNKNOWN_RUN = 0;
/** The run of an event whose sender does not name its run, as serf does not. */
export const FOREIGN_RUN = 1;

/** A user event in a push/pull. Only Steppe sends `run` and `ageMs`; others skip them. */
export interface ReplayedEvent {
  readonly name: string;
  readonly payload: Uint8Array;
  readonly run?: number;
  /** Time since it was sent. */
  readonly ageMs?: number;
}

/** User events with the same Lamport time. */
export interface EventSlot {
  readonly lTime: LamportTime;
  readonly events: readonly ReplayedEvent[];
  /** Time since the first of them was sent. Only Steppe sends this field; others skip it. */
  readonly ageMs?: number;
}

/** The serf part of a push/pull. */
export interface SerfPushPull {
  readonly type: 'push-pull';
  readonly lTime: LamportTime;
  readonly eventLTime: LamportTime;
  readonly queryLTime: LamportTime;
  /** Status time of every member that the sender knows, by name. */
  readonly statusLTimes: ReadonlyMap<string, LamportTime>;
  readonly leftMembers: readonly string[];
  /** Without the empty slots of the sender's ring. */
  readonly events: readonly EventSlot[];
  /** Events that are too old for `events`. Only Steppe sends this field, and only if there are any; others skip it. */
  readonly expiredEvents?: readonly EventFingerprint[];
  /** The run and the restarts of each member, by name. Only Steppe sends this field; others skip it. */
  readonly runs?: ReadonlyMap<string, number>;
}

/** Identifies a user event without its content. */
export interface EventFingerprint {
  readonly lTime: LamportTime;
  /** 32 bits. */
  readonly hash: number;
  readonly run: number;
}

export interface UserEventMessage {
  readonly type: 'user-event';
  readonly lTime: LamportTime;
  readonly name: string;
  readonly payload: Uint8Array;
  /** Whether receivers may coalesce the event with others of the same name. */
  readonly coalesce: boolean;
  /** The run of the sender, which tells equal events of one Lamport time apart. Serf skips this field, and forwards it. */
  readonly run?: number;
}

export type QueryFilter =
  | { readonly type: 'node'; readonly names: readonly string[] }
  | { readonly type: 'tag'; readonly tag: string; readonly expression: string }
  /** Unknown or undecodable. Excludes all members. */
  | { readonly type: 'unknown' };

export interface QueryMessage {
  readonly type: 'query';
  readonly lTime: LamportTime;
  /** uint32. */
  readonly id: number;
  /** Address for responses: 4 or 16 bytes. */
  readonly address: Uint8Array;
  readonly port: number;
  readonly sourceNode: string;
  readonly filters: readonly QueryFilter[];
  readonly ackRequested: boolean;
  readonly noBroadcast: boolean;
  readonly relayFactor: number;
  /** In milliseconds; nanoseconds on the wire. */
  readonly timeoutMs: number;
  readonly name: string;
  readonly payload: Uint8Array;
}

export interface QueryResponseMessage {
  readonly type: 'query-response';
  readonly lTime: LamportTime;
  readonly id: number;
  readonly from: string;
  /** Whether this is an ack instead of a response. */
  readonly ack: boolean;
  readonly payload: Uint8Array;
}

/** Asks a member to forward `message` (type byte and body) to `address`. */
export interface RelayMessage {
  readonly type: 'relay';
  readonly address: Uint8Array;
  readonly port: number;
  readonly nodeName: string;
  readonly message: Uint8Array;
}

export type SerfMessage =
  | LeaveIntent
  | JoinIntent
  | SerfPushPull
  | UserEventMessage
  | QueryMessage
  | QueryResponseMessage
  | RelayMessage;

/**
 * One member's knowledge of another; the response in a name conflict. Status: 0 none, 1 alive, 2 leaving, 3 left, 4
 * failed.
 */
export interface ConflictMember {
  readonly name: string;
  /** 4 or 16 bytes. */
  readonly address: Uint8Array;
  readonly port: number;
  readonly tags: Readonly<Record<string, string>>;
  readonly status: number;
  readonly protocolMin: number;
  readonly protocolMax: number;
  readonly protocolCurrent: number;
  readonly delegateMin: number;
  readonly delegateMax: number;
  readonly delegateCurrent: number;
}

/** A member's response to a key operation. */
export interface KeyResponse {
  readonly result: boolean;
  /** The reason for a failure, or a remark. */
  readonly message: string;
  /** In base64 and ring order. Only for a list operation. */
  readonly keys: readonly string[];
  /** In base64; empty if not reported. */
  readonly primaryKey: string;
}

/** A network coordinate in an ack, in seconds. May contain any numbers, including NaN and infinities. */
export interface CoordinateBlock {
  readonly vec: readonly number[];
  readonly error: number;
  readonly adjustment: number;
  readonly height: number;
}
