import { decodeJson, JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { hash } from 'node:crypto';
import * as v from 'valibot';
import { SCHEDULE } from './schedule.js';
import { ENGINES } from './secret-requests.js';
import { decodeResponse, type Lease } from './secret-response.js';

const VERSION = 1;

const RECORD = v.object({
  version: v.literal(VERSION),
  /** What templates get. */
  json: v.pipe(
    v.string(),
    v.check((json) => tryDecodeJson(v.unknown(), json) !== undefined),
  ),
  engine: v.picklist(ENGINES),
  /** Identifies the token that has read it. Vault revokes leases together with their token. */
  owner: v.string(),
  schedule: SCHEDULE,
});
/** A secret that a task has been given. */
export type HeldSecret = Readonly<Omit<v.InferOutput<typeof RECORD>, 'version'>>;

export const ownerOf = (token: string | undefined): string => hash('sha256', token ?? '');

/** @throws an `Error` if the response is malformed */
export const leaseOf = ({ json }: HeldSecret): Lease | undefined =>
  decodeResponse(tryDecodeJson(JSON_OBJECT, json) ?? {}).lease;

export const encodeHeld = (held: HeldSecret): string => JSON.stringify({ version: VERSION, ...held });

/** @returns `undefined` for a record that is corrupt or of another version; the secret is then read again */
export function decodeHeld(text: string): HeldSecret | undefined {
  try {
    const { version: _, ...held } = decodeJson(RECORD, text);
    return leaseOf(held) === undefined && held.schedule.action === 'renew' ? undefined : held;
  } catch {
    return undefined;
  }
}
