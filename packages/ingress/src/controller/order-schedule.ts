// Keeps orders within the rate limits of Let's Encrypt, and divides those fairly among namespaces. It allows a name
// five failures an hour, and one a day in the long run. It allows an account 300 orders in three hours, not counting
// renewals.
import { backoffMs } from '@steppe/runtime/internal';
import { groupBy } from '@steppe/values/internal';
import * as v from 'valibot';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
const MAX_HOURLY_PER_HOST = 4;
const MAX_HOURLY_TOTAL = 100;
/**
 * What a namespace that has ordered in this hour must leave of the total: one order for each idle namespace, and for
 * the light users a number that grows with its own orders.
 */
const RESERVE = { maxForIdle: 30, perOwnOrder: 4, maxForLight: 20 };
/**
 * The orders that may run at once. Renewals and new names are limited separately, so slow orders of one kind never
 * delay the other.
 */
const CONCURRENCY = { all: 16, namespace: 3 };
const MIN_BACKOFF_MS = 10_000;
/**
 * How often new addresses may end a host's backoff. It is limited because the addresses of some names change all the
 * time.
 */
const MAX_ADDRESS_CHANGES = 4;

export const ORDERS = v.array(
  v.object({
    host: v.string(),
    atMs: v.number(),
    /** 0.5.0 recorded neither this field nor the next. */
    namespace: v.optional(v.string(), ''),
    isRenewal: v.optional(v.boolean(), false),
  }),
);
type Orders = v.InferOutput<typeof ORDERS>;

/** A host that needs a certificate. Several namespaces can have the same host. */
export interface CertificateNeed {
  readonly host: string;
  readonly namespace: string;
  /** Whether this authority has issued a certificate for the host before. */
  readonly isRenewal: boolean;
  /** The time at which the host's present certificate expires, or 0 if it has none. */
  readonly untilMs: number;
}

/** The orders that each served namespace may place in an hour. */
export type OrderQuotas = ReadonlyMap<string, number>;

/** The number of orders of each namespace in the last hour. */
type OrderCounts = ReadonlyMap<string, number>;

interface Attempts {
  count: number;
  lastMs: number;
  /** The delay that the authority has requested. */
  retryAfterMs: number;
  readonly addresses: Set<string>;
}

interface OrderPlan {
  /** The hosts to order now. */
  readonly next: readonly CertificateNeed[];
  /** The hosts that are held back only by their namespace's quota or by the hourly total. */
  readonly waiting: readonly CertificateNeed[];
}

/** Decides when to order a certificate for each host that needs one. */
export class OrderSchedule {
  #recent: Orders;
  readonly #attempts = new Map<string, Attempts>();
  readonly #running = new Map<string, CertificateNeed>();

  constructor(recent: Orders) {
    this.#recent = recent;
  }

  /**
   * The orders of the last hour, except renewals that have succeeded. Only these outlast a restart. The backoff does not,
   * so an operator can have failed orders repeated at once by restarting the controller.
   */
  get recent(): Orders {
    return this.#recent;
  }

  /** Chooses the next orders. Nothing counts as ordered before {@link OrderSchedule.begin}. */
  plan(needs: readonly CertificateNeed[], quotas: OrderQuotas, nowMs: number): OrderPlan {
    this.#recent = this.#recent.filter(({ atMs }) => Math.abs(nowMs - atMs) <= HOUR_MS);
    const hosts = new Set(needs.map(({ host }) => host));
    for (const host of this.#attempts.keys()) if (!hosts.has(host)) this.#attempts.delete(host);
    const ofHost = countBy(this.#recent.map(({ host }) => host));
    const failures = ({ host }: CertificateNeed): number => this.#attempts.get(host)?.count || (ofHost.get(host) ?? 0);
    // A certificate that is about to expire comes before a host that has no valid one anyway.
    const urgency = ({ untilMs }: CertificateNeed): number => (untilMs > nowMs ? untilMs : Number.MAX_SAFE_INTEGER);
    const ready = needs
      .filter((each) => !this.#running.has(each.host) && (ofHost.get(each.host) ?? 0) < MAX_HOURLY_PER_HOST)
      .filter((each) => this.#isBackoffOver(each, nowMs))
      .toSorted((a, b) => failures(a) - failures(b) || urgency(a) - urgency(b));
    const renewals = this.#allocate(true, ready, (need, used) => {
      const isFirstTry = failures(need) === 0 && need.untilMs > nowMs;
      return isFirstTry || isWithinQuota(need.namespace, used, quotas);
    });
    const others = this.#allocate(
      false,
      ready,
      ({ namespace }, used) => isWithinQuota(namespace, used, quotas) && isWithinTotal(namespace, used, quotas),
    );
    return { next: [...renewals.next, ...others.next], waiting: [...renewals.waiting, ...others.waiting] };
  }

  begin(need: CertificateNeed, nowMs: number): void {
    const { host, namespace, isRenewal } = need;
    const { count = 0, addresses = new Set<string>() } = this.#attempts.get(host) ?? {};
    this.#attempts.set(host, { count: count + 1, lastMs: nowMs, retryAfterMs: 0, addresses });
    this.#running.set(host, need);
    this.#recent.push({ host, namespace, isRenewal, atMs: nowMs });
  }

  succeed(host: string): void {
    this.#running.delete(host);
    this.#attempts.delete(host);
    this.#recent = this.#recent.filter((each) => each.host !== host || !each.isRenewal);
  }

  fail(host: string, retryAfterMs = 0): void {
    this.#running.delete(host);
    const attempts = this.#attempts.get(host);
    if (attempts !== undefined) attempts.retryAfterMs = Math.min(retryAfterMs, DAY_MS);
  }

  hasTried(host: string): boolean {
    return this.#attempts.has(host);
  }

  /** Ends the backoff of a host whose addresses have changed, because its DNS record has probably been corrected. */
  noticeAddresses(host: string, addresses: readonly string[]): void {
    const attempts = this.#attempts.get(host);
    const key = addresses.toSorted().join();
    if (attempts === undefined || attempts.addresses.has(key) || attempts.addresses.size > MAX_ADDRESS_CHANGES) return;
    if (attempts.addresses.size > 0 && key !== '') attempts.count = 0;
    attempts.addresses.add(key);
  }

  /** Each delay is four times the last, but leaves time for further attempts before the certificate expires. */
  #isBackoffOver({ host, untilMs }: CertificateNeed, nowMs: number): boolean {
    const { count = 0, lastMs = 0, retryAfterMs = 0 } = this.#attempts.get(host) ?? {};
    const usualMs = count === 0 ? 0 : backoffMs({ baseMs: MINUTE_MS, maxMs: DAY_MS }, 2 * count - 1);
    const longestMs = untilMs > lastMs ? Math.max(MIN_BACKOFF_MS, (untilMs - lastMs) / 3) : usualMs;
    return Math.abs(nowMs - lastMs) >= Math.max(retryAfterMs, Math.min(usualMs, longestMs));
  }

  /** Gives each free slot to the namespace with the fewest recent orders of this kind. */
  #allocate(
    isRenewal: boolean,
    ready: readonly CertificateNeed[],
    isAllowed: (need: CertificateNeed, used: OrderCounts) => boolean,
  ): OrderPlan {
    const ofKind = <T extends { readonly isRenewal: boolean }>(all: Iterable<T>): T[] =>
      [...all].filter((each) => each.isRenewal === isRenewal);
    const used = countBy(ofKind(this.#recent).map(({ namespace }) => namespace));
    const running = ofKind(this.#running.values());
    const next: CertificateNeed[] = [];
    // The most urgent need of a namespace is at the end of its queue.
    const queues = new Map<string, CertificateNeed[]>(
      groupBy(ofKind(ready).toReversed(), ({ namespace }) => namespace),
    );
    const waiting: CertificateNeed[][] = [];
    const isBusy = (name: string): boolean =>
      [...running, ...next].filter(({ namespace }) => namespace === name).length >= CONCURRENCY.namespace;
    while (queues.size > 0 && running.length + next.length < CONCURRENCY.all) {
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

const isWithinQuota = (namespace: string, used: OrderCounts, quotas: OrderQuotas): boolean =>
  (used.get(namespace) ?? 0) < (quotas.get(namespace) ?? 0);

/** Whether the hourly limit of all namespaces has room for one more order of this one, after the reserve for the others. */
function isWithinTotal(namespace: string, used: OrderCounts, quotas: OrderQuotas): boolean {
  // An operator who grants a large quota raises the total with it.
  const limit = Math.max(MAX_HOURLY_TOTAL, Math.max(...quotas.values()) + RESERVE.maxForIdle + RESERVE.maxForLight);
  const own = used.get(namespace) ?? 0;
  const idle = [...quotas.keys()].filter((each) => !used.has(each)).length;
  const reserve =
    own === 0 ? 0 : Math.min(idle, RESERVE.maxForIdle) + Math.min(RESERVE.perOwnOrder * own, RESERVE.maxForLight);
  const total = [...used.values()].reduce((sum, count) => sum + count, 0);
  return total + reserve < limit;
}

function countBy(keys: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}
