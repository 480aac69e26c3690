import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { gossipError } from '../errors.js';
import { GOSSIP_METRICS } from '../metrics.js';
import { encodeSerfMessage } from '../wire/serf-codec.js';
import type { EventFingerprint, EventSlot, LamportTime, UserEventMessage } from '../wire/serf-message.js';
import { EventLedger, fingerprintOf } from './event-ledger.js';
import type { LamportClock } from './lamport-clock.js';
import { LamportWindow } from './lamport-window.js';
import type { UserEvent } from './serf-event.js';

export const EVENT_SLOTS = 512;
const MAX_PER_TIME = 128;
/** serf agents refuse to start with a higher limit. */
const LARGEST_LIMIT_BYTES = 9216;
/** The largest that the wire format has, however old a peer says that an event is. */
const MAX_AGE_MS = Number.MAX_SAFE_INTEGER;

type EventItem = EventSlot['events'][number] & {
  /** When it was sent, as far as this member knows; monotonic milliseconds. */
  readonly sentMs: number;
};

export interface UserEventsOptions {
  /** Maximum size of name and payload together, and of the encoded message. */
  readonly maxBytes: number;
  /** Whether to ignore replayed events that are older than this member. Default: no. */
  readonly ignoresOld?: boolean;
}

export interface UserEventsDeps {
  /** The Lamport clock of user events. */
  readonly lamport: LamportClock;
  readonly broadcast: (event: Uint8Array, origin: 'own' | 'forwarded') => void;
  /** Called with the number of events that will never be delivered, or 0 if there may be some. */
  readonly onMissed: (count: number) => void;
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
  readonly #createdMs: number;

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
  }

  /**
   * Sends an event to every member, including this one.
   * @throws USER_EVENT_TOO_LARGE
   */
  send(name: string, payload: Uint8Array, { coalesce }: { readonly coalesce: boolean }): void {
    this.#check('name and payload', Buffer.byteLength(name) + payload.length);
    const { lamport, broadcast } = this.#deps;
    const event: UserEventMessage = { type: 'user-event', lTime: lamport.time, name, payload, coalesce };
    const bytes = encodeSerfMessage(event);
    this.#check('encoded message', bytes.length);
    lamport.next();
    this.#accept(event);
    broadcast(bytes, 'own');
  }

  /** Handles an event from the pool. New events are forwarded unchanged. */
  receive(event: UserEventMessage, bytes: Uint8Array): void {
    if (this.#accept(event)) this.#deps.broadcast(bytes, 'forwarded');
    else if (this.#ledger.hasForgotten(event.lTime)) this.#deps.onMissed(0);
  }

  /** Handles the events in a peer's push/pull. Every member receives them that way, so they are not forwarded. */
  replay(slots: readonly EventSlot[], expired: readonly EventFingerprint[] = []): void {
    const { clock, lamport } = this.#deps;
    const nowMs = clock.monotonic();
    if (this.#options.ignoresOld === true) {
      // A time that the clock has not reached is forged, and would silence this member.
      for (const { lTime, ageMs = 0 } of slots)
        if (nowMs - ageMs < this.#createdMs && lTime < lamport.time) this.ignoreBefore(lTime + 1);
    }
    for (const { lTime, events, ageMs = 0 } of slots) {
      for (const event of events) this.#accept({ type: 'user-event', lTime, ...event, coalesce: false }, nowMs - ageMs);
    }
    this.#expire();
    this.#ledger.compare(expired);
  }

  /** Ignores events from before `time`. */
  ignoreBefore(time: LamportTime): void {
    this.#seen.raiseMinimum(time);
    this.#ledger.ignoreBefore(time);
  }

  /** The remembered events, for a push/pull. */
  recent(): readonly EventSlot[] {
    const nowMs = this.#deps.clock.monotonic();
    return this.#seen.slots().map(({ lTime, items }) => ({
      lTime,
      events: items.map(({ name, payload }) => ({ name, payload })),
      ageMs: Math.min(Math.floor(nowMs - Math.min(...items.map(({ sentMs }) => sentMs))), MAX_AGE_MS),
    }));
  }

  /** The events before the {@link recent} ones, for a push/pull. */
  expired(): readonly EventFingerprint[] {
    return this.#ledger.fingerprints();
  }

  #expire(): void {
    this.#ledger.expireBefore(this.#deps.lamport.time - EVENT_SLOTS);
  }

  #accept({ lTime, name, payload, coalesce }: UserEventMessage, sentMs = this.#deps.clock.monotonic()): boolean {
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
    const fingerprint = fingerprintOf(lTime, name, payload);
    if (!this.#seen.admit(lTime, { name, payload, sentMs }, lamport.time)) {
      this.#ledger.markUndeliverable(fingerprint);
      return false;
    }
    this.#ledger.markDelivered(fingerprint);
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
  return a.name === b.name && Buffer.compare(a.payload, b.payload) === 0;
}
