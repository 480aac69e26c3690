import type { Clock } from '@steppe/runtime';
import { TokenBucket } from '@steppe/runtime/internal';
import { LRUCache } from '@steppe/values/internal';
import { unescape } from 'node:querystring';
import type { AuditEntry } from './audit-record.js';

const MIB = 1_024 * 1_024;
/** Bytes of each quota. The burst holds about 10,000 records. */
const RATE = { burst: 4 * MIB, perSecond: MIB / 86_400 };
/** These routes change nothing, and succeed for tokens that may write nothing. */
const QUERIES: ReadonlySet<string> = new Set([
  '/v1/search',
  '/v1/search/fuzzy',
  '/v1/acl/explain',
  '/v1/agent/monitor',
  '/v1/agent/monitor/export',
  '/v1/validate/job',
  '/v1/jobs/parse',
  '/v1/jobs/statuses',
  '/v1/job/:id+/plan',
]);
/** Every token may call it. */
const ONE_TIME_TOKEN = '/v1/acl/token/onetime';
const HOUR_MS = 3_600_000;
const MAX_REMEMBERED_READS = 20_000;

export interface RequestOrigin {
  readonly isRead: boolean;
  readonly isAuthenticated: boolean;
  /** The path of the route as it is declared, so there are few of them. */
  readonly route: string;
}

/** Limits the records that callers can cause without permission to write. Quotas are separate, so that a flood hides only its own kind. */
export class AuditQuota {
  readonly #clock: Clock;
  readonly #buckets = new Map<string, TokenBucket>();
  readonly #omitted = new Map<string, number>();
  /** The hour of the last read of each secret by each caller. */
  #reads: LRUCache<string, number> | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @returns false, and counts the record as omitted, if its quota is used up */
  admit(entry: AuditEntry, origin: RequestOrigin, bytes: number): boolean {
    const name =
      quotaName(entry, origin) ?? (origin.isRead && this.#noteRead(entry) ? `repeated ${origin.route}` : undefined);
    if (name === undefined) return true;
    const bucket = this.#buckets.get(name) ?? new TokenBucket(RATE, this.#clock);
    this.#buckets.set(name, bucket);
    if (bucket.tryTake(bytes)) return true;
    this.#omitted.set(name, (this.#omitted.get(name) ?? 0) + 1);
    return false;
  }

  /** The numbers of records omitted since the last call, by quota. */
  takeOmitted(): Readonly<Record<string, number>> {
    const omitted = Object.fromEntries(this.#omitted);
    this.#omitted.clear();
    return omitted;
  }

  /**
   * Only repeated reads have a quota, so that no flood hides who has read what.
   * @returns whether the same read has a record in this hour
   */
  #noteRead({ caller, address, forwardedBy, namespace, path }: AuditEntry): boolean {
    const key = JSON.stringify([caller, forwardedBy ?? address, namespace, unescape(path)]);
    const hour = Math.floor(this.#clock.now() / HOUR_MS);
    this.#reads ??= new LRUCache({ max: MAX_REMEMBERED_READS });
    const isRepeated = this.#reads.get(key) === hour;
    this.#reads.set(key, hour);
    return isRepeated;
  }
}

/** `undefined` for successful requests that needed a permission. */
function quotaName({ status, decision }: AuditEntry, { isAuthenticated, route }: RequestOrigin): string | undefined {
  if (!isAuthenticated) return status >= 400 ? 'anonymous' : `anonymous ${route}`;
  if (decision === 'denied') return 'denied';
  if (status >= 500) return 'failed';
  if (route === ONE_TIME_TOKEN) return 'one-time token';
  return status >= 400 || QUERIES.has(route) ? 'no effect' : undefined;
}
