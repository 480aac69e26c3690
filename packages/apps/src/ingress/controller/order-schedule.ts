// Let's Encrypt allows five failures an hour for a name, one a day in the long run, and 300 orders in three hours.
import { backoffMs } from '@steppe/runtime/internal';
import * as v from 'valibot';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const HOURLY_FOR_HOST = 4;
const HOURLY_FOR_ALL = 100;
/** The addresses of some names change all the time. */
const MAX_ADDRESS_CHANGES = 4;

/** Each is four times the last. */
const pauseAfter = (failures: number): number =>
  backoffMs({ baseMs: MINUTE_MS, maxMs: 24 * HOUR_MS }, 2 * failures - 1);

export const ORDERS = v.array(v.object({ host: v.string(), atMs: v.number() }));
type Orders = v.InferOutput<typeof ORDERS>;

interface Attempts {
  count: number;
  lastMs: number;
  readonly addresses: Set<string>;
}

/** Decides when a host that needs a certificate is ordered one. */
export class OrderSchedule {
  /** Those of the last hour. Only they outlast a restart, so that one asks again at once. */
  recent: Orders;
  #attempts = new Map<string, Attempts>();

  constructor(recent: Orders) {
    this.recent = recent;
  }

  /** Records and returns those of the hosts whose turn it is. */
  take(hosts: readonly string[], nowMs: number): readonly string[] {
    this.recent = this.recent.filter(({ atMs }) => Math.abs(nowMs - atMs) <= HOUR_MS);
    this.#attempts = new Map(
      hosts.map((host) => [host, this.#attempts.get(host) ?? { count: 0, lastMs: 0, addresses: new Set() }]),
    );
    const taken = [...this.#attempts]
      .filter(([, { count, lastMs }]) => count === 0 || Math.abs(nowMs - lastMs) >= pauseAfter(count))
      .filter(([host]) => this.recent.filter((each) => each.host === host).length < HOURLY_FOR_HOST)
      .toSorted(([, a], [, b]) => a.count - b.count)
      .slice(0, Math.max(0, HOURLY_FOR_ALL - this.recent.length));
    for (const [host, attempts] of taken) {
      attempts.count += 1;
      attempts.lastMs = nowMs;
      this.recent.push({ host, atMs: nowMs });
    }
    return taken.map(([host]) => host);
  }

  /** A name that now leads elsewhere has probably been corrected. */
  noticeAddresses(host: string, addresses: readonly string[]): void {
    const attempts = this.#attempts.get(host);
    const key = addresses.toSorted().join();
    if (attempts === undefined || attempts.addresses.has(key) || attempts.addresses.size > MAX_ADDRESS_CHANGES) return;
    if (attempts.addresses.size > 0 && key !== '') attempts.count = 0;
    attempts.addresses.add(key);
  }
}
