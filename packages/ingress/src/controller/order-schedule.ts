// Let's Encrypt allows five failures an hour for a name, one a day in the long run, and 300 orders in three hours. Renewals
// do not count among those.
import { backoffMs } from '@steppe/runtime/internal';
import * as v from 'valibot';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
const HOURLY_FOR_HOST = 4;
const HOURLY_FOR_ALL = 100;
/** The most that a namespace must leave for those without an order, and for those with fewer. */
const LEFT = { forIdle: 30, forModest: 20 };
/** Renewals and new names each have these places, so that slow orders keep only their like waiting. */
const AT_ONCE = { all: 16, namespace: 3 };
const MIN_PAUSE_MS = 10_000;
/** The addresses of some names change all the time. */
const MAX_ADDRESS_CHANGES = 4;

export const ORDERS = v.array(
  v.object({
    host: v.string(),
    atMs: v.number(),
    /** 0.5.0 has recorded neither. */
    namespace: v.optional(v.string(), ''),
    isRenewal: v.optional(v.boolean(), false),
  }),
);
type Orders = v.InferOutput<typeof ORDERS>;

/** A host that needs a certificate. Several namespaces can have the same. */
export interface Need {
  readonly host: string;
  readonly namespace: string;
  /** Whether this authority has certified it before. */
  readonly isRenewal: boolean;
  /** The end of its present certificate, or 0. */
  readonly untilMs: number;
}

/** The orders per hour of each served namespace. */
export type Shares = ReadonlyMap<string, number>;

interface Attempts {
  count: number;
  lastMs: number;
  /** What the authority has asked for. */
  leastPauseMs: number;
  readonly addresses: Set<string>;
}

interface Turns {
  /** Those to order now. */
  readonly next: readonly Need[];
  /** Those that only a share or the budget holds back. */
  readonly waiting: readonly Need[];
}

/** Decides when a host that needs a certificate is ordered one. */
export class OrderSchedule {
  /** Those of the last hour, except renewals that have succeeded. Only they outlast a restart, so that one asks again at once. */
  recent: Orders;
  readonly #attempts = new Map<string, Attempts>();
  readonly #running = new Map<string, Need>();

  constructor(recent: Orders) {
    this.recent = recent;
  }

  /** Whose turn it is. Nothing counts as ordered before {@link OrderSchedule.begin}. */
  plan(needs: readonly Need[], shares: Shares, nowMs: number): Turns {
    this.recent = this.recent.filter(({ atMs }) => Math.abs(nowMs - atMs) <= HOUR_MS);
    const hosts = new Set(needs.map(({ host }) => host));
    for (const host of this.#attempts.keys()) if (!hosts.has(host)) this.#attempts.delete(host);
    const ofHost = countBy(this.recent.map(({ host }) => host));
    const failures = ({ host }: Need): number => this.#attempts.get(host)?.count || (ofHost.get(host) ?? 0);
    // What is about to expire comes before what is down already.
    const urgency = ({ untilMs }: Need): number => (untilMs > nowMs ? untilMs : Number.MAX_SAFE_INTEGER);
    const ready = needs
      .filter((each) => !this.#running.has(each.host) && (ofHost.get(each.host) ?? 0) < HOURLY_FOR_HOST)
      .filter((each) => this.#hasPaused(each, nowMs))
      .toSorted((a, b) => failures(a) - failures(b) || urgency(a) - urgency(b));
    const budget = Math.max(HOURLY_FOR_ALL, Math.max(...shares.values()) + LEFT.forIdle + LEFT.forModest);
    const renewals = this.#deal(true, ready, (need, used) => {
      const isFirstTry = failures(need) === 0 && need.untilMs > nowMs;
      return isFirstTry || (used.get(need.namespace) ?? 0) < (shares.get(need.namespace) ?? 0);
    });
    const others = this.#deal(false, ready, ({ namespace }, used) => {
      const own = used.get(namespace) ?? 0;
      const idle = [...shares.keys()].filter((each) => !used.has(each)).length;
      const left = own === 0 ? 0 : Math.min(idle, LEFT.forIdle) + Math.min(4 * own, LEFT.forModest);
      return own < (shares.get(namespace) ?? 0) && [...used.values()].reduce((a, b) => a + b, left) < budget;
    });
    return { next: [...renewals.next, ...others.next], waiting: [...renewals.waiting, ...others.waiting] };
  }

  begin(need: Need, nowMs: number): void {
    const { host, namespace, isRenewal } = need;
    const { count = 0, addresses = new Set<string>() } = this.#attempts.get(host) ?? {};
    this.#attempts.set(host, { count: count + 1, lastMs: nowMs, leastPauseMs: 0, addresses });
    this.#running.set(host, need);
    this.recent.push({ host, namespace, isRenewal, atMs: nowMs });
  }

  succeed(host: string): void {
    this.#running.delete(host);
    this.#attempts.delete(host);
    this.recent = this.recent.filter((each) => each.host !== host || !each.isRenewal);
  }

  fail(host: string, leastPauseMs = 0): void {
    this.#running.delete(host);
    const attempts = this.#attempts.get(host);
    if (attempts !== undefined) attempts.leastPauseMs = Math.min(leastPauseMs, DAY_MS);
  }

  hasTried(host: string): boolean {
    return this.#attempts.has(host);
  }

  /** A name that now leads elsewhere has probably been corrected. */
  noticeAddresses(host: string, addresses: readonly string[]): void {
    const attempts = this.#attempts.get(host);
    const key = addresses.toSorted().join();
    if (attempts === undefined || attempts.addresses.has(key) || attempts.addresses.size > MAX_ADDRESS_CHANGES) return;
    if (attempts.addresses.size > 0 && key !== '') attempts.count = 0;
    attempts.addresses.add(key);
  }

  /** Each pause is four times the last, but leaves time for further attempts before the certificate expires. */
  #hasPaused({ host, untilMs }: Need, nowMs: number): boolean {
    const { count = 0, lastMs = 0, leastPauseMs = 0 } = this.#attempts.get(host) ?? {};
    const usualMs = count === 0 ? 0 : backoffMs({ baseMs: MINUTE_MS, maxMs: DAY_MS }, 2 * count - 1);
    const longestMs = untilMs > lastMs ? Math.max(MIN_PAUSE_MS, (untilMs - lastMs) / 3) : usualMs;
    return Math.abs(nowMs - lastMs) >= Math.max(leastPauseMs, Math.min(usualMs, longestMs));
  }

  /** Gives each free place to the namespace with the fewest recent orders of this kind. */
  #deal(
    isRenewal: boolean,
    ready: readonly Need[],
    isAllowed: (need: Need, used: ReadonlyMap<string, number>) => boolean,
  ): Turns {
    const ofKind = <T extends { readonly isRenewal: boolean }>(all: Iterable<T>): T[] =>
      [...all].filter((each) => each.isRenewal === isRenewal);
    const used = countBy(ofKind(this.recent).map(({ namespace }) => namespace));
    const running = ofKind(this.#running.values());
    const next: Need[] = [];
    const queues = new Map<string, Need[]>();
    for (const need of ofKind(ready).toReversed()) {
      const queue = queues.get(need.namespace) ?? [];
      queues.set(need.namespace, queue);
      queue.push(need);
    }
    const waiting: Need[][] = [];
    const isBusy = (name: string): boolean =>
      [...running, ...next].filter(({ namespace }) => namespace === name).length >= AT_ONCE.namespace;
    while (queues.size > 0 && running.length + next.length < AT_ONCE.all) {
      const [namespace, queue] = [...queues].reduce((a, b) => ((used.get(b[0]) ?? 0) < (used.get(a[0]) ?? 0) ? b : a));
      const need = queue.at(-1);
      if (need === undefined || isBusy(namespace)) queues.delete(namespace);
      else if (next.some(({ host }) => host === need.host)) queue.pop();
      else if (isAllowed(need, used)) {
        next.push(need);
        used.set(namespace, (used.get(namespace) ?? 0) + 1);
      } else {
        waiting.push(queue);
        queues.delete(namespace);
      }
    }
    return { next, waiting: waiting.flat() };
  }
}

function countBy(keys: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}
