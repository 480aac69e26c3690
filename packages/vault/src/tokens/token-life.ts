import { backoffMs } from '@steppe/runtime/internal';

/** A token with what Vault has said about it. Times are monotonic milliseconds. */
export interface HeldToken {
  readonly value: string;
  /** The lifetime that renewals ask for: that of the login. 0 if the token never expires. */
  readonly lifetimeMs: number;
  readonly expiresAtMs: number;
  /**
   * `renew` extends it; `replace` logs in shortly before it expires, because it cannot be extended; `keep` lets it
   * expire; `invalid` means that Vault no longer accepts it.
   */
  readonly plan: 'renew' | 'replace' | 'keep' | 'invalid';
}

export interface TokenLife {
  readonly token: HeldToken | undefined;
  /** When the next request is due; `Infinity` if there will be none. */
  readonly dueMs: number;
  /** Consecutive requests that have failed. */
  readonly failures: number;
  /** Whether the token comes from the latest request. */
  readonly isNew: boolean;
  /** When the latest request ended, and the latest successful login. */
  readonly askedAtMs: number;
  readonly loggedInAtMs: number;
}

/** What Vault grants in a login or a renewal. */
export interface Grant {
  /** 0 if the token never expires. */
  readonly ttlMs: number;
  readonly isRenewable: boolean;
}

export type TokenInput =
  /** The task is about to start, or a restarted agent has found it running. */
  | { readonly kind: 'start' | 'resume' }
  /** A template needs a token after this one has expired. */
  | { readonly kind: 'needed' }
  | ({ readonly kind: 'loggedIn'; readonly value: string } & Grant)
  | ({ readonly kind: 'renewed' } & Grant)
  /** Refusals of a renewal. `denied` may mean either of the others: older versions of Vault do not say which. */
  | { readonly kind: 'invalid' | 'unrenewable' | 'denied' }
  | { readonly kind: 'failed' };

export interface TokenContext {
  readonly nowMs: number;
  /** From 0 to 1. */
  readonly random: number;
  /** `allow_token_expiration`. */
  readonly mayExpire: boolean;
}

const NEVER = Number.POSITIVE_INFINITY;
/** Minimum time between requests, and between logins, which may restart the task. */
export const REQUEST_GAP_MS = 500;
export const LOGIN_GAP_MS = 2_000;
export const MAX_RETRY_MS = 15_000;
/** A token that cannot be extended is replaced up to a tenth of its lifetime before it expires. */
const MIN_MARGIN_MS = 1_000;
const MAX_MARGIN_MS = 60_000;
/** Vault rounds lifetimes to seconds, and responses take time. */
export const TOLERANCE_MS = 2_000;

/** @param token - from before the agent restarted */
export const newTokenLife = (token?: HeldToken): TokenLife => ({
  token,
  dueMs: NEVER,
  failures: 0,
  isNew: false,
  askedAtMs: -NEVER,
  loggedInAtMs: -NEVER,
});

/** The token to renew when `dueMs` has come; `undefined` if a login is next. */
export const toRenew = ({ token }: TokenLife): HeldToken | undefined => (token?.plan === 'renew' ? token : undefined);

/** Whether Vault accepts the token, as far as is known. */
export const isLive = ({ token }: TokenLife, nowMs: number): boolean =>
  token !== undefined && token.plan !== 'invalid' && nowMs < token.expiresAtMs;

/** The life of a task's tokens, as a pure function. */
export function tokenTransition(life: TokenLife, input: TokenInput, context: TokenContext): TokenLife {
  const { nowMs, mayExpire } = context;
  const answered = { ...life, failures: 0, isNew: false, askedAtMs: nowMs };
  switch (input.kind) {
    case 'start':
    case 'resume':
      return attended(life, { ...context, mayExpire: mayExpire && input.kind === 'resume' });
    case 'needed':
      if (mayExpire || life.token?.plan !== 'keep') return life;
      return scheduled(life, { ...life.token, plan: 'replace' }, context);
    case 'loggedIn': {
      const { value, ttlMs, isRenewable } = input;
      const plan = isRenewable && ttlMs > 0 && !mayExpire ? 'renew' : 'keep';
      const token: HeldToken = { value, lifetimeMs: ttlMs, expiresAtMs: ttlMs > 0 ? nowMs + ttlMs : NEVER, plan };
      // The immediate renewal shows whether the token's policies allow it.
      return { ...answered, token, isNew: true, loggedInAtMs: nowMs, dueMs: plan === 'renew' ? nowMs : NEVER };
    }
    case 'renewed':
      return life.token === undefined ? life : scheduled(answered, renewed(life.token, input, nowMs), context);
    case 'invalid':
    case 'unrenewable':
    case 'denied': {
      // A new token that is denied lacks the permission to renew itself, and so would the next one.
      const plan = input.kind === 'invalid' || (input.kind === 'denied' && !life.isNew) ? 'invalid' : 'replace';
      return life.token === undefined ? life : scheduled(answered, { ...life.token, plan }, context);
    }
    case 'failed':
      return { ...answered, failures: life.failures + 1, dueMs: nowMs + retryMs(life, context) };
  }
}

/** Brings the next request forward, if the token is missing or in doubt. */
function attended(life: TokenLife, context: TokenContext): TokenLife {
  const { token } = life;
  const { nowMs, mayExpire } = context;
  if (token?.plan === 'keep') {
    const isNeeded = !mayExpire && !isLive(life, nowMs);
    return isNeeded ? scheduled(life, { ...token, plan: 'invalid' }, context) : life;
  }
  const isInDoubt = life.dueMs === NEVER || !isLive(life, nowMs);
  if (!isInDoubt) return life;
  const isAtOnce = token === undefined || token.plan === 'renew';
  const dueMs = isAtOnce ? earliestRequest(life, nowMs) : scheduled(life, token, context).dueMs;
  return { ...life, dueMs: Math.min(life.dueMs, dueMs) };
}

function renewed(token: HeldToken, { ttlMs, isRenewable }: Grant, nowMs: number): HeldToken {
  const expiresAtMs = nowMs + ttlMs;
  // At its maximum lifetime, a token gets clearly less than it asked for, and its expiry stays where it was.
  const isShort = token.lifetimeMs - ttlMs > TOLERANCE_MS || ttlMs <= token.lifetimeMs / 2;
  const isAtLimit = isShort && Math.abs(expiresAtMs - token.expiresAtMs) <= TOLERANCE_MS;
  return { ...token, expiresAtMs, plan: isAtLimit || ttlMs === 0 || !isRenewable ? 'replace' : 'renew' };
}

function scheduled(life: TokenLife, token: HeldToken, { nowMs, random }: TokenContext): TokenLife {
  const earliestMs = earliestRequest(life, nowMs);
  if (token.plan === 'renew') {
    // The jitter spreads the renewals of tasks that started together.
    const dueMs = nowMs + (token.expiresAtMs - nowMs) * (0.45 + 0.1 * random);
    return { ...life, token, dueMs: Math.max(earliestMs, dueMs) };
  }
  const marginMs = MIN_MARGIN_MS + Math.min(token.lifetimeMs / 10, MAX_MARGIN_MS) * (1 - random / 2);
  const wantedMs = token.plan === 'replace' ? token.expiresAtMs - marginMs : nowMs;
  return { ...life, token, dueMs: Math.max(earliestMs, wantedMs, life.loggedInAtMs + LOGIN_GAP_MS) };
}

const earliestRequest = ({ askedAtMs }: TokenLife, nowMs: number): number =>
  Math.max(nowMs, askedAtMs + REQUEST_GAP_MS);

/** Backs off, but leaves time for further attempts while the token lives. */
function retryMs(life: TokenLife, { nowMs, random }: TokenContext): number {
  const delayMs = backoffMs({ baseMs: 1_000, maxMs: MAX_RETRY_MS }, life.failures + 1, random);
  const leftMs = life.token !== undefined && isLive(life, nowMs) ? life.token.expiresAtMs - nowMs : NEVER;
  return Math.max(REQUEST_GAP_MS, Math.min(delayMs, leftMs / 2));
}
