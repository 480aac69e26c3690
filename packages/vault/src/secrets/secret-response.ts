import { isObject } from '@steppe/values/internal';
import { X509Certificate } from 'node:crypto';
import type { JsonObject } from '../connection/json-object.js';
import type { Life } from './schedule.js';

/** What can be renewed: a lease by its id, or a token that Vault has created. */
export interface Lease {
  readonly kind: 'lease' | 'token';
  readonly id: string;
  readonly life: Life;
}

/** The checked parts of a response with a secret. */
export interface SecretResponse {
  readonly data: JsonObject | undefined;
  readonly lease: Lease | undefined;
  /** `lease_duration`, which is only a hint without a lease; 0 if there is none. */
  readonly durationMs: number;
}

/** Keeps all arithmetic finite. */
const MAX_SECONDS = 100 * 365 * 86_400;

/** @throws an `Error` that names a field, and quotes no value */
export function decodeResponse(json: JsonObject): SecretResponse {
  const data = field(json, 'data', isObject);
  const auth = field(json, 'auth', isObject);
  const durationMs = millisecondsOf(field(json, 'lease_duration', isSeconds));
  const lease = leaseIn(json, 'lease', 'lease_id') ?? (auth && leaseIn(auth, 'token', 'client_token'));
  return { data, lease, durationMs };
}

/** What a renewal has granted. @throws an `Error` if the response does not say */
export function decodeRenewal(json: JsonObject, kind: Lease['kind']): Life {
  const holder = kind === 'token' ? field(json, 'auth', isObject) : json;
  if (!isSeconds(holder?.['lease_duration'])) throw malformed('lease_duration');
  return lifeIn(holder);
}

export interface LifeOptions {
  /** Whether it comes from a KV engine, where the keys of `data` have no meaning. */
  readonly isKeyValue: boolean;
  readonly defaultTermMs: number;
  readonly nowMs: number;
}

export function lifeOf({ data = {}, lease, durationMs }: SecretResponse, options: LifeOptions): Life {
  const lasting: Life = { kind: 'lasting', termMs: durationMs || options.defaultTermMs };
  if (options.isKeyValue) return lasting;
  if (lease !== undefined && lease.life.termMs > 0) return lease.life;
  const { rotation_period: period, rotation_schedule: schedule, secret_id_ttl: idTtl, ttl } = data;
  // A second more, so that the next read finds the new password.
  if ((period ?? schedule) !== undefined && isSeconds(ttl)) return { kind: 'rotated', termMs: millisecondsOf(ttl + 1) };
  if ('secret_id' in data && isSeconds(idTtl) && idTtl > 0) return { kind: 'fixed', termMs: millisecondsOf(idTtl) };
  // A certificate that seems expired would otherwise be issued in a loop.
  const leftMs = certificateEndMs(data) - options.nowMs;
  return leftMs > 0 ? { kind: 'fixed', termMs: leftMs } : lasting;
}

/** When an issued certificate expires; 0 for other data, including the certificate of a CA that was only read. */
function certificateEndMs({ certificate, expiration, serial_number: serial }: JsonObject): number {
  if (typeof certificate !== 'string') return 0;
  if (isSeconds(expiration)) return expiration * 1_000;
  try {
    return serial === undefined ? 0 : Date.parse(new X509Certificate(certificate).validTo);
  } catch {
    return 0;
  }
}

function leaseIn(holder: JsonObject, kind: Lease['kind'], key: string): Lease | undefined {
  const id = field(holder, key, (value) => typeof value === 'string') ?? '';
  return id === '' ? undefined : { kind, id, life: lifeIn(holder) };
}

const lifeIn = (holder: JsonObject): Life => ({
  kind: field(holder, 'renewable', (value) => typeof value === 'boolean') === true ? 'renewable' : 'fixed',
  termMs: millisecondsOf(field(holder, 'lease_duration', isSeconds)),
});

function field<T>(json: JsonObject, key: string, is: (value: unknown) => value is T): T | undefined {
  const value = json[key] ?? undefined;
  if (value === undefined || is(value)) return value;
  throw malformed(key);
}

const isSeconds = (value: unknown): value is number => Number.isFinite(value) && Number(value) >= 0;

const millisecondsOf = (seconds = 0): number => Math.min(seconds, MAX_SECONDS) * 1_000;

export const malformed = (key: string): Error => new Error(`the response of Vault has no valid "${key}"`);
