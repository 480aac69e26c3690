import type { AuthMethodConfig } from '@steppe/domain/internal';
import type { Claims } from '@steppe/region/internal';
import { nanosecondsToMs } from '@steppe/values';
import { quoted } from '../errors.js';

const DEFAULT_SKEW_S = 60;
const DEFAULT_LIFETIME_S = 150;

type Leeways = Pick<AuthMethodConfig, 'clockSkewLeewayNs' | 'expirationLeewayNs' | 'notBeforeLeewayNs'>;

/** Zero selects the default, and a negative leeway is none. */
function secondsOf(leewayNs: bigint, defaultS: number): number {
  const seconds = nanosecondsToMs(leewayNs) / 1_000;
  return seconds === 0 ? defaultS : Math.max(0, seconds);
}

/**
 * Nomad: `ClockSkewLeeway` applies to all times. The other two leeways only stand in for a missing claim: they are how long
 * a token without `exp` lives, and how long before its end one without `nbf` and `iat` is valid.
 */
export function checkTimes(claims: Claims, leeways: Leeways, nowMs: number): void {
  const [iat, nbf, exp] = ['iat', 'nbf', 'exp'].map((name) => timeOf(claims, name));
  if (iat === undefined && nbf === undefined && exp === undefined) {
    throw new Error('no issued at (iat), not before (nbf), or expiration time (exp) claims in token');
  }
  const now = nowMs / 1_000;
  const skew = secondsOf(leeways.clockSkewLeewayNs, DEFAULT_SKEW_S);
  const end = exp ?? Math.max(iat ?? 0, nbf ?? 0) + secondsOf(leeways.expirationLeewayNs, DEFAULT_LIFETIME_S);
  const start = nbf ?? (iat === undefined ? end - secondsOf(leeways.notBeforeLeewayNs, Infinity) : 0);
  if (now + skew < start) throw new Error('invalid not before (nbf) claim: token not yet valid');
  if (now - skew > end) throw new Error('invalid expiration time (exp) claim: token is expired');
  if (now + skew < (iat ?? 0)) throw new Error('invalid issued at (iat) claim: token issued in the future');
}

export function checkAudience({ aud }: Claims, bound: readonly string[]): void {
  const audiences = new Set<unknown>([aud].flat());
  if (bound.length === 0 || bound.some((each) => audiences.has(each))) return;
  throw new Error('invalid audience (aud) claim: audience claim does not match any expected audience');
}

export function checkIssuer({ iss }: Claims, bound: readonly string[]): void {
  if (bound.length === 0 || bound.some((each) => each === iss)) return;
  throw new Error(`invalid JWT issuer: ${typeof iss === 'string' ? quoted(iss).slice(1, -1) : 'the token names none'}`);
}

function timeOf(claims: Claims, name: string): number | undefined {
  const time = claims[name] ?? undefined;
  if (time === undefined || (typeof time === 'number' && Number.isFinite(time))) return time;
  throw new Error(`invalid ${name} claim: not a number`);
}
