import { isObject } from '@steppe/values/internal';
import { hash } from 'node:crypto';
import { parseJsonObject } from '../connection/json-object.js';
import type { Schedule } from './schedule.js';
import type { Engine } from './secret-requests.js';
import type { Lease } from './secret-response.js';
import { decodeResponse } from './secret-response.js';

/** A secret that a task has been given. */
export interface HeldSecret {
  /** What templates get. */
  readonly json: string;
  readonly engine: Engine;
  /** Identifies the token that has read it. Vault revokes leases together with their token. */
  readonly owner: string;
  readonly schedule: Schedule;
}

const VERSION = 1;

export const ownerOf = (token: string | undefined): string => hash('sha256', token ?? '');

/** @throws an `Error` if the response is malformed */
export const leaseOf = ({ json }: HeldSecret): Lease | undefined => decodeResponse(parseJsonObject(json) ?? {}).lease;

export const encodeHeld = (held: HeldSecret): string => JSON.stringify({ version: VERSION, ...held });

/** @returns `undefined` for a record that is corrupt or of another version; the secret is then read again */
export function decodeHeld(text: string): HeldSecret | undefined {
  const { version, json, engine, owner, schedule: stored } = parseJsonObject(text) ?? {};
  const schedule = decodeSchedule(stored);
  if (version !== VERSION || schedule === undefined || typeof json !== 'string' || typeof owner !== 'string') {
    return undefined;
  }
  if (engine !== 'kv1' && engine !== 'kv2' && engine !== 'other') return undefined;
  const held: HeldSecret = { json, engine, owner, schedule };
  try {
    JSON.parse(json);
    return leaseOf(held) === undefined && schedule.action === 'renew' ? undefined : held;
  } catch {
    return undefined;
  }
}

function decodeSchedule(value: unknown): Schedule | undefined {
  if (!isObject(value)) return undefined;
  const { action, dueMs, expiresMs, termMs, isRenewed } = value;
  if ((action !== 'renew' && action !== 'replace') || typeof isRenewed !== 'boolean') return undefined;
  if (!isTime(dueMs) || !isTime(termMs) || (expiresMs !== undefined && !isTime(expiresMs))) return undefined;
  return { action, dueMs, expiresMs, termMs, isRenewed };
}

const isTime = (value: unknown): value is number => Number.isFinite(value);
