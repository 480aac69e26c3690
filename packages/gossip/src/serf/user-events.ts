import type { Logger, Metrics } from '@steppe/runtime';
import { gossipError } from '../errors.js';
import { GOSSIP_METRICS } from '../metrics.js';
import { encodeSerfMessage } from '../wire/serf-codec.js';
import type { EventFingerprint, EventSlot, LamportTime, UserEventMessage } from '../wire/serf-message.js';
import { EventLedger, fingerprintOf } from './event-ledger.js';
import type { LamportClock } from './lamport-clock.js';
import { LamportWindow } from './lamport-window.js';
import type { UserEvent } from './serf-event.js';

const SLOTS = 512;
const MAX_PER_TIME = 128;
/** serf agents refuse to start with a higher limit. */
const LARGEST_LIMIT_BYTES = 9216;

type EventItem = EventSlot['events'][number];

export interface UserEventsOptions {
  /** Maximum size of name and payload together, and of the encoded message. */
  readonly maxBytes: number;
}

export interface UserEventsDeps {
  /** The Lamport clock of user events. */
  readonly lamport: LamportClock;
  readonly broadcast: (event: Uint8Array, origin: 'own' | 'forwarded') => void;
  /** Called with the number of events that will never be delivered, or 0 if there may be some. */
  readonly onMissed: (count: number) => void;
  readonly emit: (event: UserEvent) => void;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Events that applications send to the whole pool. Each reaches every member once, in no particular order. */
export class UserEvents {
  readonly #options: UserEventsOptions;
  readonly #deps: UserEventsDeps;
  readonly #seen = new LamportWindow<EventItem>({ size: SLOTS, maxPerTime: MAX_PER_TIME, same: sameEvent });
  readonly #ledger: EventLedger;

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
    for (const { lTime, events } of slots) {
      for (const event of events) this.#accept({ type: 'user-event', lTime, ...event, coalesce: false });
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
    return this.#seen.slots().map(({ lTime, items }) => ({ lTime, events: items }));
  }

  /** The events before the {@link recent} ones, for a push/pull. */
  expired(): readonly EventFingerprint[] {
    return this.#ledger.fingerprints();
  }

  #expire(): void {
    this.#ledger.expireBefore(this.#deps.lamport.time - SLOTS);
  }

  #accept({ lTime, name, payload, coalesce }: UserEventMessage): boolean {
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
    if (!this.#seen.admit(lTime, { name, payload }, lamport.time)) {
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
