import { createHash } from 'node:crypto';
import { UNKNOWN_RUN, type EventFingerprint, type LamportTime } from '../wire/serf-message.js';

/** Number of events that are remembered at least. Each takes up to 15 bytes in a push/pull. */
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
  /** The events that were delivered, skipped as old, or counted as missed. */
  readonly #events = new Map<LamportTime, { readonly hash: number; run: number }[]>();
  #size = 0;
  /** Earlier times are forgotten. */
  #oldest: LamportTime = 0;
  /** Events of earlier times can no longer be delivered. */
  #expiredBefore: LamportTime = 1;
  /** Events of earlier times are probably older than this member, but a sender whose clock lags can still add some. */
  #start: LamportTime = 1;
  #latest: LamportTime = 0;

  constructor(deps: EventLedgerDeps) {
    this.#deps = deps;
  }

  startAt(time: LamportTime): void {
    this.#start = Math.max(this.#start, time);
  }

  /** Counts a loss for each time before `time` that has had no event. */
  expireBefore(time: LamportTime): void {
    const from = Math.max(this.#expiredBefore, this.#start);
    this.#expiredBefore = Math.max(this.#expiredBefore, time);
    let missed = time - from;
    // The clock can jump by billions, but no event is later than the latest.
    for (let at = from; at < time && at <= this.#latest; at += 1) if (this.#events.has(at)) missed -= 1;
    if (missed > 0) this.#deps.onMissed(missed);
  }

  /** Notes an event that was delivered, or is not wanted. @returns whether it is new */
  markKnown({ lTime, hash, run }: EventFingerprint): boolean {
    if (lTime < this.#oldest) return false;
    const known = this.#events.get(lTime) ?? [];
    if (known.some((event) => event.hash === hash && matchRun(event, run))) return false;
    // Forged events must not make one time grow without limit.
    if (known.length >= BATCH) return true;
    known.push({ hash, run });
    this.#events.set(lTime, known);
    this.#latest = Math.max(this.#latest, lTime);
    this.#size += 1;
    if (this.#size > LEDGER_EVENTS && this.#size % BATCH === 0) this.#forgetOldest();
    return true;
  }

  /** Notes an event that the pool has had and that cannot be delivered now. It is a loss unless it is known. */
  markUndeliverable(fingerprint: EventFingerprint): void {
    const isFirstOfTime = !this.#events.has(fingerprint.lTime);
    if (!this.markKnown(fingerprint)) return;
    if (fingerprint.lTime < this.#start) this.#deps.onMissed(0);
    // The first event of an expired time was counted when it expired.
    else if (!isFirstOfTime) this.#deps.onMissed(1);
  }

  /** Whether it is no longer known which events of this time were delivered. */
  hasForgotten(time: LamportTime): boolean {
    return time < this.#oldest;
  }

  /** The expired events, for a push/pull. */
  fingerprints(): readonly EventFingerprint[] {
    return [...this.#events].flatMap(([lTime, events]) =>
      lTime < this.#expiredBefore ? events.map(({ hash, run }) => ({ lTime, hash, run })) : [],
    );
  }

  /** Compares with the expired events of a peer. @param areOld - whether they are from before this member joined */
  compare(fingerprints: readonly EventFingerprint[], areOld = false): void {
    // An honest peer sends fewer, and more would block the event loop.
    for (const each of fingerprints.slice(0, 2 * LEDGER_EVENTS)) {
      if (each.lTime >= this.#expiredBefore) continue;
      if (areOld) this.markKnown(each);
      else this.markUndeliverable(each);
    }
  }

  #forgetOldest(): void {
    for (const [lTime, { length }] of [...this.#events].toSorted(([a], [b]) => a - b)) {
      if (lTime >= this.#expiredBefore || this.#size - length < LEDGER_EVENTS) return;
      this.#events.delete(lTime);
      this.#size -= length;
      this.#oldest = lTime + 1;
    }
  }
}

/** The hash is part of the wire format. It only has to tell the events of one Lamport time apart. */
export const hashOfEvent = (name: string, payload: Uint8Array): number =>
  createHash('sha256').update(`${name}\0`).update(payload).digest().readUInt32BE();

/**
 * Whether an event of `run` is the `known` one, given that their times and contents are equal. A known event of an
 * unknown run takes the first run that it meets, so that it cannot stand for the events of two senders.
 */
export function matchRun(known: { run: number }, run: number): boolean {
  if (known.run === UNKNOWN_RUN) known.run = run;
  return run === known.run || run === UNKNOWN_RUN;
}
