import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { gossipError } from '../errors.js';
import type { BroadcastOutcome } from '../memberlist/broadcast-queue.js';
import { GOSSIP_METRICS } from '../metrics.js';
import { encodeSerfMessage } from '../wire/serf-codec.js';
import {
  FOREIGN_RUN,
  UNKNOWN_RUN,
  type EventFingerprint,
  type EventSlot,
  type LamportTime,
  type UserEventMessage,
} from '../wire/serf-message.js';
import { EventLedger, hashOfEvent, matchRun } from './event-ledger.js';
import type { LamportClock } from './lamport-clock.js';
import { LamportWindow } from './lamport-window.js';
import type { UserEvent } from './serf-event.js';

export const EVENT_SLOTS = 512;
const MAX_PER_TIME = 128;
/** serf agents refuse to start with a higher limit. */
const LARGEST_LIMIT_BYTES = 9216;
/** The largest that the wire format has, however old a peer says that an event is. */
const MAX_AGE_MS = Number.MAX_SAFE_INTEGER;

interface EventItem {
  readonly name: string;
  readonly payload: Uint8Array;
  run: number;
  /** When it was sent, as far as this member knows; monotonic milliseconds. */
  readonly sentMs: number;
}

export interface UserEventsOptions {
  /** Maximum size of name and payload together, and of the encoded message without the run. */
  readonly maxBytes: number;
  /** The run of this member. */
  readonly run: number;
  /** Whether to ignore replayed events that are older than this member. Default: no. */
  readonly ignoresOld?: boolean;
}

export interface UserEventsDeps {
  /** The Lamport clock of user events. */
  readonly lamport: LamportClock;
  readonly broadcast: (event: Uint8Array, onDone?: (outcome: BroadcastOutcome) => void) => void;
  /** Called with the number of events that will never be delivered, or 0 if there may be some. */
  readonly onMissed: (count: number) => void;
  /** Called with the number of own events that this member gives up, although no other is known to have them. */
  readonly onDropped: (count: number) => void;
  readonly emit: (event: UserEvent) => void;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Events that applications send to the whole pool. Each reaches every member once, in no particular order. */
export class UserEvents {
  readonly #options: UserEventsOptions;
  readonly #deps: UserEventsDeps;
  readonly #seen = new LamportWindow<EventItem>({ size: EVENT_SLOTS, maxPerTime: MAX_PER_TIME, same: sameEvent });
  readonly #ledger: EventLedger;
  /** The times of the own events that have not come back from another member, oldest first. */
  readonly #unconfirmed = new Set<LamportTime>();
  readonly #createdMs: number;
  /** Replayed events that were sent earlier are old. */
  #oldBeforeMs: number;
  /** The same for events without an age. Ages decide where possible, because a new event can have an early time. */
  #oldBeforeTime: LamportTime = 0;
  #hasSent = false;

  /** @throws RangeError for a limit beyond 9216 bytes */
  constructor(options: UserEventsOptions, deps: UserEventsDeps) {
    if (options.maxBytes > LARGEST_LIMIT_BYTES) {
      throw new RangeError(
        `the size limit of user events must be at most ${LARGEST_LIMIT_BYTES} bytes, got ${options.maxBytes}`,
      );
    }
    this.#options = options;
    this.#deps = deps;
    this.#ledger = new EventLedger(deps);
    this.#createdMs = deps.clock.monotonic();
    this.#oldBeforeMs = options.ignoresOld === true ? this.#createdMs : Number.NEGATIVE_INFINITY;
  }

  get hasSent(): boolean {
    return this.#hasSent;
  }

  /**
   * Sends an event to every member, including this one.
   * @throws USER_EVENT_TOO_LARGE
   */
  send(name: string, payload: Uint8Array, { coalesce }: { readonly coalesce: boolean }): void {
    this.#check('name and payload', Buffer.byteLength(name) + payload.length);
    const { lamport, broadcast } = this.#deps;
    const event: UserEventMessage = { type: 'user-event', lTime: lamport.time, name, payload, coalesce };
    this.#check('encoded message', encodeSerfMessage(event).length);
    const { run } = this.#options;
    lamport.next();
    this.#hasSent = true;
    this.#unconfirmed.add(event.lTime);
    // Queued before the listeners run, which may stop the member.
    broadcast(encodeSerfMessage({ ...event, run }), (outcome) => {
      if (outcome === 'dropped' && this.#unconfirmed.delete(event.lTime)) this.#deps.onDropped(1);
    });
    this.#accept(event, run);
  }

  /** Handles an event from the pool. New events are forwarded unchanged. */
  receive(event: UserEventMessage, bytes: Uint8Array): void {
    const { lTime, run = FOREIGN_RUN } = event;
    if (run === this.#options.run) this.#unconfirmed.delete(lTime);
    if (this.#accept(event, run)) this.#deps.broadcast(bytes);
    else if (this.#ledger.hasForgotten(lTime)) this.#deps.onMissed(0);
  }

  /**
   * Handles the events in a peer's push/pull. Every member receives them that way, so they are not forwarded.
   * @param areOld - whether to skip all of them, and from now on all that were sent earlier
   */
  replay(slots: readonly EventSlot[], expired: readonly EventFingerprint[] = [], areOld = false): void {
    const { clock, lamport } = this.#deps;
    const nowMs = clock.monotonic();
    if (areOld) this.#oldBeforeMs = nowMs;
    // A time that the clock has not reached is forged.
    for (const { lTime, ageMs = 0 } of slots)
      if (nowMs - ageMs < this.#oldBeforeMs && lTime < lamport.time) this.startAt(lTime + 1);
    for (const { lTime, events, ageMs: slotAgeMs = 0 } of slots) {
      for (const { name, payload, run = UNKNOWN_RUN, ageMs } of events) {
        if (run === this.#options.run) this.#unconfirmed.delete(lTime);
        const sentMs = nowMs - (ageMs ?? slotAgeMs);
        const isOld = areOld || this.#isOld(lTime, ageMs === undefined ? undefined : sentMs);
        this.#accept({ type: 'user-event', lTime, name, payload, coalesce: false }, run, sentMs, isOld);
      }
    }
    this.#expire();
    this.#ledger.compare(expired, areOld);
  }

  /** Notes that the pool had reached `time` before this member became part of it. */
  startAt(time: LamportTime): void {
    this.#oldBeforeTime = Math.max(this.#oldBeforeTime, time);
    this.#ledger.startAt(time);
  }

  /** Takes old events from now on, whatever the options say. */
  acceptOld(): void {
    this.#oldBeforeMs = Number.NEGATIVE_INFINITY;
  }

  /** Notes that another member has all events of this one. */
  confirmAll(): void {
    this.#unconfirmed.clear();
  }

  /** Reports the own events before `time` that no other member is known to have. */
  giveUpBefore(time: LamportTime): void {
    const { size } = this.#unconfirmed;
    for (const lTime of this.#unconfirmed) {
      if (lTime >= time) break;
      this.#unconfirmed.delete(lTime);
    }
    if (this.#unconfirmed.size < size) this.#deps.onDropped(size - this.#unconfirmed.size);
  }

  /** The remembered events, for a push/pull. */
  recent(): readonly EventSlot[] {
    const nowMs = this.#deps.clock.monotonic();
    return this.#seen.slots().map(({ lTime, items }) => {
      const events = items.map(({ sentMs, ...event }) => ({
        ...event,
        ageMs: Math.min(Math.floor(nowMs - sentMs), MAX_AGE_MS),
      }));
      return { lTime, events, ageMs: Math.max(...events.map(({ ageMs }) => ageMs)) };
    });
  }

  /** The events before the {@link recent} ones, for a push/pull. */
  expired(): readonly EventFingerprint[] {
    return this.#ledger.fingerprints();
  }

  /** A member that takes old events still skips those that it had before it restarted from its snapshot. */
  #isOld(lTime: LamportTime, sentMs: number | undefined): boolean {
    if (sentMs === undefined) return lTime < this.#oldBeforeTime;
    return sentMs < this.#oldBeforeMs || (sentMs < this.#createdMs && lTime < this.#oldBeforeTime);
  }

  #expire(): void {
    const time = this.#deps.lamport.time - EVENT_SLOTS;
    this.#ledger.expireBefore(time);
    this.giveUpBefore(time);
  }

  /** An old event is remembered like any other, so that it is not delivered when gossip brings it again. */
  #accept(event: UserEventMessage, run: number, sentMs = this.#deps.clock.monotonic(), isOld = false): boolean {
    const { lTime, name, payload, coalesce } = event;
    const { lamport, emit, logger, metrics } = this.#deps;
    if (name.length + payload.length > LARGEST_LIMIT_BYTES) {
      metrics.incrCounter(GOSSIP_METRICS.messagesRefused, 1, { reason: 'too-large' });
      return false;
    }
    if (!lamport.witness(lTime)) {
      metrics.incrCounter(GOSSIP_METRICS.messagesRefused, 1, { reason: 'lamport-jump' });
      logger.warn('refusing an event with a Lamport time too far ahead', { lTime });
      return false;
    }
    this.#expire();
    const fingerprint = { lTime, hash: hashOfEvent(name, payload), run };
    const isNew = this.#seen.admit(lTime, { name, payload, run, sentMs }, lamport.time);
    if (isNew || isOld) this.#ledger.markKnown(fingerprint);
    else this.#ledger.markUndeliverable(fingerprint);
    if (!isNew || isOld) return false;
    metrics.incrCounter(GOSSIP_METRICS.userEvents);
    emit({ type: 'user', lTime, name, payload, coalesce });
    return true;
  }

  #check(what: string, bytes: number): void {
    const limit = this.#options.maxBytes;
    if (bytes <= limit) return;
    throw gossipError(
      { code: 'USER_EVENT_TOO_LARGE', bytes, limit },
      `user event exceeds limit of ${limit} bytes: its ${what} has ${bytes}`,
    );
  }
}

function sameEvent(a: EventItem, b: EventItem): boolean {
  return a.name === b.name && Buffer.compare(a.payload, b.payload) === 0 && matchRun(a, b.run);
}
