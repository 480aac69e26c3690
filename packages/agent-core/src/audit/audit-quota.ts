import type { Clock } from '@steppe/runtime';
import { TokenBucket } from '@steppe/runtime/internal';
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

export interface RequestOrigin {
  readonly isAuthenticated: boolean;
  /** The path of the route as it is declared, so there are few of them. */
  readonly route: string;
}

/** Limits the records that callers can cause without permission to write. Quotas are separate, so that a flood hides only its own kind. */
export class AuditQuota {
  readonly #clock: Clock;
  readonly #buckets = new Map<string, TokenBucket>();
  readonly #omitted = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @returns false, and counts the record as omitted, if its quota is used up */
  admit(entry: AuditEntry, origin: RequestOrigin, bytes: number): boolean {
    const name = quotaName(entry, origin);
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
}

/** `undefined` for records that are never omitted. */
function quotaName({ status, decision }: AuditEntry, { isAuthenticated, route }: RequestOrigin): string | undefined {
  if (!isAuthenticated) return status >= 400 ? 'anonymous' : `anonymous ${route}`;
  if (decision === 'denied') return 'denied';
  if (status >= 500) return 'failed';
  if (route === ONE_TIME_TOKEN) return 'one-time token';
  return status >= 400 || QUERIES.has(route) ? 'no effect' : undefined;
}
