import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import { fields, fieldsFor, text, type Infer } from '@steppe/domain/schema/internal';
import { randomBytes } from 'node:crypto';
import * as v from 'valibot';
import { NONCE_BYTES } from './challenge.js';
import type { RpcIdentity } from './peer-identity.js';
import { Refusal } from './refusal.js';

/**
 * Which side makes the calls on a connection. `forward`: the dialler. `reverse`: the listener; this is how a server
 * calls a client agent without an open port.
 */
export type Direction = Hello['direction'];

/** Maximum length of a region and an id, in UTF-16 units. */
const MAX_NAME_LENGTH = 256;

const name = text(MAX_NAME_LENGTH);

const HELLO = fields({
  identity: fieldsFor<RpcIdentity>({
    role: v.picklist(['server', 'client']),
    region: v.pipe(name, v.nonEmpty()),
    id: name,
  }),
  direction: v.picklist(['forward', 'reverse']),
  authentication: v.picklist(['certificate', 'cluster-key', 'none']),
  /** Whether the dialler authenticates with a client key instead of a cluster key. */
  hasClientKey: v.fallback(v.boolean(), false),
  /** Whether this side can keep a reverse link on standby. */
  canStandBy: v.fallback(v.optional(v.boolean()), false),
  /** Random bytes in base64, new for each handshake. */
  nonce: v.pipe(
    v.string(),
    v.check((nonce) => Buffer.from(nonce, 'base64').length === NONCE_BYTES),
  ),
});
/** The first message of each side. */
export interface Hello extends Infer<typeof HELLO> {}

export function encodeHello(hello: Omit<Hello, 'nonce'>): Buffer {
  return Buffer.from(JSON.stringify({ nonce: randomBytes(NONCE_BYTES).toString('base64'), ...hello }));
}

/** @throws Refusal `protocol` */
export function decodeHello(value: unknown): Hello {
  const hello = tryDecodeValue(HELLO, value);
  if (hello !== undefined) return hello;
  throw new Refusal('protocol', 'the first message is not a hello of this protocol');
}

/** Returns the fields of an object, and none for any other value. */
export const objectOrEmpty = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
