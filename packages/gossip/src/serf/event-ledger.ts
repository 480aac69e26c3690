import { createHash } from 'node:crypto';
import type { EventFingerprint, LamportTime } from '../wire/serf-message.js';

/** Number of events that are remembered at least. Each takes up to 10 bytes in a push/pull. */
export const LEDGER_EVENTS = 16_384;
/** Old events are forgotten in batches of this size, because that needs sorting. */
const BATCH = 1_024;

export interface EventLedgerDeps {
  readonly onMissed: (count: number) => void;
}

/**
 * Finds the user events that this member has missed for good. A sender takes the next Lamport time, so the times of a
 * pool have no gaps, and one that expires without an event is a loss. Events of several senders can share a time; these
 * are told apart by fingerprints, which are kept much longer than the events.
 */
export class EventLedger {
  readonly #deps: EventLedgerDeps;
  /** Hashes of the events that were delivered or counted as missed. */
  readonly #hashes = new Map<LamportTime, number[]>();
  #size = 0;
  /** Earlier times are forgotten. */
  #oldest: LamportTime = 1;
  /** Events of earlier times can no longer be delivered. */
  #expiredBefore: LamportTime = 1;
  /** Events of earlier times are not wanted. */
  #minimum: LamportTime = 1;
  #latest: LamportTime = 0;

  constructor(deps: EventLedgerDeps) {
    this.#deps = deps;
  }

  ignoreBefore(time: LamportTime): void {
    this.#minimum = Math.max(this.#minimum, time);
  }

  /** Counts a loss for each time before `time` that has had no event. */
  expireBefore(time: LamportTime): void {
    const from = Math.max(this.#expiredBefore, this.#minimum);
    this.#expiredBefore = Math.max(this.#expiredBefore, time);
    let missed = time - from;
    // The clock can jump by billions, but no event is later than the latest.
    for (let at = from; at < time && at <= this.#latest; at += 1) if (this.#hashes.has(at)) missed -= 1;
    if (missed > 0) this.#deps.onMissed(missed);
  }

  markDelivered({ lTime, hash }: EventFingerprint): void {
    this.#add(lTime, hash);
  }

  /** Notes an event that the pool has had and that cannot be delivered now. It is a loss unless it is known. */
  markUndeliverable({ lTime, hash }: EventFingerprint): void {
    if (lTime < this.#minimum || lTime < this.#oldest) return;
    const known = this.#hashes.get(lTime);
    if (known?.includes(hash) === true) return;
    // The first event of an expired time was counted when it expired.
    if (known !== undefined) this.#deps.onMissed(1);
    // Forged events must not make one time grow without limit.
    if ((known?.length ?? 0) < BATCH) this.#add(lTime, hash);
  }

  /** Whether it is no longer known which events of this time were delivered. */
  hasForgotten(time: LamportTime): boolean {
    return time >= this.#minimum && time < this.#oldest;
  }

  /** The expired events, for a push/pull. */
  fingerprints(): readonly EventFingerprint[] {
    return [...this.#hashes].flatMap(([lTime, hashes]) =>
      lTime < this.#expiredBefore ? hashes.map((hash) => ({ lTime, hash })) : [],
    );
  }

  /** Compares with the expired events of a peer. */
  compare(fingerprints: readonly EventFingerprint[]): void {
    // An honest peer sends fewer, and more would block the event loop.
    for (const each of fingerprints.slice(0, 2 * LEDGER_EVENTS)) {
      if (each.lTime < this.#expiredBefore) this.markUndeliverable(each);
    }
  }

  #add(lTime: LamportTime, hash: number): void {
    const known = this.#hashes.get(lTime);
    if (known === undefined) this.#hashes.set(lTime, [hash]);
    else known.push(hash);
    this.#latest = Math.max(this.#latest, lTime);
    this.#size += 1;
    if (this.#size > LEDGER_EVENTS && this.#size % BATCH === 0) this.#forgetOldest();
  }

  #forgetOldest(): void {
    for (const [lTime, { length }] of [...this.#hashes].toSorted(([a], [b]) => a - b)) {
      if (lTime >= this.#expiredBefore || this.#size - length < LEDGER_EVENTS) return;
      this.#hashes.delete(lTime);
      this.#size -= length;
      this.#oldest = lTime + 1;
    }
  }
}

/** The hash is part of the wire format. It only has to tell the events of one Lamport time apart. */
export function fingerprintOf(lTime: LamportTime, name: string, payload: Uint8Array): EventFingerprint {
  return { lTime, hash: createHash('sha256').update(`${name}\0`).update(payload).digest().readUInt32BE() };
}
