import type { Member } from '@steppe/values/internal';
import type { LamportTime } from '../wire/serf-message.js';

export type MemberEventType = 'member-join' | 'member-leave' | 'member-failed' | 'member-update' | 'member-reap';

/** A change of a member, or of several if events are coalesced. */
export interface MemberEvent {
  readonly type: MemberEventType;
  /** The members after the change; reaped ones as last known. */
  readonly members: readonly Member[];
}

/** A message that a member sent to the whole pool. */
export interface UserEvent {
  readonly type: 'user';
  readonly lTime: LamportTime;
  readonly name: string;
  readonly payload: Uint8Array;
  /** Whether the sender allows receivers to keep only the latest event with this name. */
  readonly coalesce: boolean;
}

/** A query whose filters include this member. */
export interface QueryEvent {
  readonly type: 'query';
  readonly lTime: LamportTime;
  readonly name: string;
  readonly payload: Uint8Array;
  /** Name of the member that sent the query. */
  readonly from: string;
  /** Monotonic time after which responses are no longer accepted. */
  readonly deadlineMs: number;
  /**
   * Sends the response. Can be called once.
   * @throws QUERY_RESPONSE_TOO_LARGE; QUERY_RESPONSE_REFUSED after the deadline or a previous response
   */
  respond(payload: Uint8Array): void;
}

/** A report of lost user events. */
export type EventLoss = {
  /** Number of events that are known to be lost since the last report; 0 if a loss is only possible. */
  readonly count: number;
};

export type SerfEvent = MemberEvent | UserEvent | QueryEvent;
