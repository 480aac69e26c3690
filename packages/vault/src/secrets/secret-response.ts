import { decodeValue, JSON_OBJECT, jsonObject } from '@steppe/domain/decoding/internal';
import { X509Certificate } from 'node:crypto';
import * as v from 'valibot';
import type { JsonObject } from '../connection/vault-api.js';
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

const SECONDS = v.pipe(v.number(), v.finite(), v.minValue(0));
const TERM = v.object({ lease_duration: v.nullish(SECONDS, 0), renewable: v.nullish(v.boolean(), false) });
const RENEWAL = v.object({ ...TERM.entries, lease_duration: SECONDS });

const RESPONSE = v.object({
  data: v.nullish(JSON_OBJECT),
  auth: v.nullish(jsonObject({ client_token: v.nullish(v.string(), ''), ...TERM.entries })),
  lease_id: v.nullish(v.string(), ''),
  ...TERM.entries,
});

export const noValid = (key: string): string => `the response of Vault has no valid "${key}"`;
const describe = (keys: readonly string[]): string => noValid(keys.at(-1) ?? 'auth');

/** @throws an `Error` that names a field, and quotes no value */
export function decodeResponse(json: JsonObject): SecretResponse {
  const response = decodeValue(RESPONSE, json, { describe });
  return {
    data: response.data ?? undefined,
    lease: leaseIn(response),
    durationMs: millisecondsOf(response.lease_duration),
  };
}

/** What a renewal has granted. @throws an `Error` if the response does not say */
export function decodeRenewal(json: JsonObject, kind: Lease['kind']): Life {
  return lifeIn(decodeValue(RENEWAL, kind === 'token' ? (json['auth'] ?? {}) : json, { describe }));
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
  if ((period ?? schedule) !== undefined && v.is(SECONDS, ttl))
    return { kind: 'rotated', termMs: millisecondsOf(ttl + 1) };
  if ('secret_id' in data && v.is(SECONDS, idTtl) && idTtl > 0) return { kind: 'fixed', termMs: millisecondsOf(idTtl) };
  // A certificate that seems expired would otherwise be issued in a loop.
  const leftMs = certificateEndMs(data) - options.nowMs;
  return leftMs > 0 ? { kind: 'fixed', termMs: leftMs } : lasting;
}

/** When an issued certificate expires; 0 for other data, including the certificate of a CA that was only read. */
function certificateEndMs({ certificate, expiration, serial_number: serial }: JsonObject): number {
  if (typeof certificate !== 'string') return 0;
  if (v.is(SECONDS, expiration)) return expiration * 1_000;
  try {
    return serial === undefined ? 0 : Date.parse(new X509Certificate(certificate).validTo);
  } catch {
    return 0;
  }
}

function leaseIn({ lease_id: id, auth, ...term }: v.InferOutput<typeof RESPONSE>): Lease | undefined {
  if (id !== '') return { kind: 'lease', id, life: lifeIn(term) };
  return auth?.client_token ? { kind: 'token', id: auth.client_token, life: lifeIn(auth) } : undefined;
}

const lifeIn = (term: v.InferOutput<typeof TERM>): Life => ({
  kind: term.renewable ? 'renewable' : 'fixed',
  termMs: millisecondsOf(term.lease_duration),
});

const millisecondsOf = (seconds: number): number => Math.min(seconds, MAX_SECONDS) * 1_000;
