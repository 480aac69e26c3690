import { isAhead } from '@steppe/runtime/internal';
import * as v from 'valibot';

/** How long a response of Vault stays valid. */
export interface Life {
  /**
   * `renewable` and `fixed` secrets stop working after the term, and `rotated` ones are changed by Vault then. For
   * `lasting` ones, the term is only the interval of reads.
   */
  readonly kind: 'renewable' | 'fixed' | 'rotated' | 'lasting';
  readonly termMs: number;
}

const MILLISECONDS = v.pipe(v.number(), v.finite());

export const SCHEDULE = v.object({
  action: v.picklist(['renew', 'replace']),
  dueMs: MILLISECONDS,
  /** `undefined` if the secret does not expire. */
  expiresMs: v.optional(MILLISECONDS),
  /** The duration of a full lease. */
  termMs: MILLISECONDS,
  isRenewed: v.boolean(),
});
/** What happens to a secret next. Times are Unix milliseconds. */
export type Schedule = Readonly<v.InferOutput<typeof SCHEDULE>>;

export interface Moment {
  readonly nowMs: number;
  /** In [0, 1); keeps the tasks of a job from acting in lockstep. */
  readonly jitter: number;
}

/** No answer of Vault causes more frequent requests than this. */
export const MIN_INTERVAL_MS = 1_000;
/** Vault reports whole seconds. */
const ROUNDING_MS = 1_000;
const MIN_RETRY_MS = 10;

/** The part of a lease that is left for retries, and for the task to take up a replacement. */
const marginOf = (termMs: number, jitter: number): number => termMs * (0.3 + 0.05 * jitter);

/** The schedule of a new secret. A lease is renewed at once, which shows early whether that works. */
export function firstSchedule({ kind, termMs: given }: Life, { nowMs, jitter }: Moment): Schedule {
  const termMs = Math.max(given, MIN_INTERVAL_MS);
  const common = { termMs, isRenewed: false, expiresMs: kind === 'lasting' ? undefined : nowMs + termMs };
  if (kind === 'renewable') return { ...common, action: 'renew', dueMs: nowMs };
  const waitMs = kind === 'rotated' ? termMs : Math.max(termMs * (0.85 + 0.05 * jitter), MIN_INTERVAL_MS);
  return { ...common, action: 'replace', dueMs: nowMs + waitMs };
}

/** A lease that gets less than its full term has reached its maximum, and is replaced before it ends. */
export function afterRenewal(before: Schedule, granted: Life, { nowMs, jitter }: Moment): Schedule {
  // The first renewal sets the term, which need not be the one that the secret was issued with.
  const termMs = before.isRenewed ? Math.max(before.termMs, granted.termMs) : granted.termMs;
  const isFull = granted.termMs >= termMs - ROUNDING_MS && granted.termMs > MIN_INTERVAL_MS;
  const leftMs = Math.max(granted.termMs, MIN_INTERVAL_MS);
  return {
    action: granted.kind === 'renewable' && isFull ? 'renew' : 'replace',
    dueMs: nowMs + Math.max(leftMs - marginOf(termMs, jitter), MIN_INTERVAL_MS),
    expiresMs: nowMs + leftMs,
    termMs,
    isRenewed: true,
  };
}

/**
 * A lease that Vault does not renew is replaced. After a refused first renewal that is not urgent: the secret is new, and
 * its replacement would be refused as well.
 */
export function afterRefusal(before: Schedule, { nowMs, jitter }: Moment): Schedule {
  const { expiresMs = nowMs, isRenewed, termMs } = before;
  const laterMs = Math.max(expiresMs - marginOf(termMs, jitter), nowMs + MIN_INTERVAL_MS);
  return { ...before, action: 'replace', dueMs: isRenewed ? nowMs : Math.min(laterMs, expiresMs) };
}

/** A stored schedule that reaches beyond a full term is from a clock that was ahead, so its next step is due. */
export function resumed(schedule: Schedule, nowMs: number): Schedule {
  const { dueMs, expiresMs, termMs } = schedule;
  if (!isAhead((expiresMs ?? dueMs) - termMs, nowMs)) return schedule;
  return { ...schedule, dueMs: nowMs, expiresMs: expiresMs && nowMs + termMs };
}

export const hasExpired = ({ expiresMs }: Schedule, nowMs: number): boolean =>
  expiresMs !== undefined && nowMs >= expiresMs;

/** @param schedule - `undefined` if there is no secret */
export function nextStep(
  schedule: Schedule | undefined,
  nowMs: number,
): { readonly action: Schedule['action']; readonly waitMs: number } {
  if (schedule === undefined || hasExpired(schedule, nowMs)) return { action: 'replace', waitMs: 0 };
  return { action: schedule.action, waitMs: Math.max(schedule.dueMs - nowMs, 0) };
}

/** Shortens the pause after a failure, so that a lease is not slept through when Vault returns in time. */
export function retryPause(backoffMs: number, schedule: Schedule | undefined, nowMs: number): number {
  const leftMs = (schedule?.expiresMs ?? nowMs) - nowMs;
  const limitMs = leftMs > 0 ? Math.max(leftMs / 2, MIN_INTERVAL_MS) : backoffMs;
  return Math.max(Math.min(backoffMs, limitMs), MIN_RETRY_MS);
}
