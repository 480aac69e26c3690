// The one rule that decides whether the visitors of an app get errors.

/** The requests of an app between two readings of the proxy's counters. */
export interface Period {
  readonly fromMs: number;
  readonly requests: number;
  readonly failures: number;
}

/** The rule looks back over six periods at least, and further until it has `MIN_SAMPLE` requests. */
const MIN_WINDOW_MS = 65_000;
export const MAX_WINDOW_MS = 600_000;
const MIN_SAMPLE = 100;
const MIN_FAILURES = 10;
const MIN_SHARE = 0.1;
/** One burst, such as the requests of a single page, falls into two periods at most. */
const MIN_FAILING_PERIODS = 3;

/** These do not say how an app is doing: a visitor has left, or has asked for something that HTTP servers refuse. */
const IGNORED_STATUSES: ReadonlySet<number> = new Set([0, 499, 501, 505]);
const READS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'DELETE']);
const UPLOADS: ReadonlySet<string> = new Set(['POST', 'PUT', 'PATCH', 'QUERY']);

/**
 * Tells what the responses with a status mean; `undefined` if they do not count.
 * @param isSteady - whether the app has had the same healthy instances all the time. While it has none, or they are
 *   replaced, the proxy answers 502 to 504 itself, and the health of the app's job tells whether that is a problem.
 */
export function outcomeOf(status: number, method: string, isSteady: boolean): 'success' | 'failure' | undefined {
  if (IGNORED_STATUSES.has(status) || !(READS.has(method) || UPLOADS.has(method))) return undefined;
  if (status < 500) return 'success';
  // The proxy answers 502 to an upload that its sender breaks off, and 504 to one that is too slow.
  if (UPLOADS.has(method) && (status === 502 || status === 504)) return undefined;
  return isSteady || status < 502 || status > 504 ? 'failure' : undefined;
}

/**
 * Returns the sum of the latest periods if too many of their requests have failed, and otherwise `undefined`.
 * @param periods - the oldest first
 */
export function judgePeriods(periods: readonly Period[], nowMs: number): Period | undefined {
  let sum = { fromMs: nowMs, requests: 0, failures: 0 };
  let failingPeriods = 0;
  for (const { fromMs, requests, failures } of periods.toReversed()) {
    if (nowMs - fromMs > (sum.requests < MIN_SAMPLE ? MAX_WINDOW_MS : MIN_WINDOW_MS)) break;
    sum = { fromMs, requests: sum.requests + requests, failures: sum.failures + failures };
    if (failures > 0) failingPeriods += 1;
  }
  const isFailing = sum.failures >= Math.max(MIN_FAILURES, MIN_SHARE * sum.requests);
  return isFailing && failingPeriods >= MIN_FAILING_PERIODS ? sum : undefined;
}
