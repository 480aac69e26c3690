import { randomBytes } from 'node:crypto';
import { NONCE_BYTES } from './challenge.js';
import type { RpcAuthentication, RpcIdentity } from './peer-identity.js';
import { Refusal } from './refusal.js';

/**
 * Which side makes the calls on a connection. `forward`: the dialler. `reverse`: the listener; this is how a server
 * calls a client agent without an open port.
 */
export type Direction = 'forward' | 'reverse';

/** The first message of each side. */
export interface Hello {
  readonly identity: RpcIdentity;
  readonly direction: Direction;
  readonly authentication: RpcAuthentication;
  /** Whether the dialler authenticates with a client key instead of a cluster key. Earlier releases do not send it. */
  readonly hasClientKey: boolean;
  /** Whether this side can keep a reverse link on standby. Earlier releases do not send it. */
  readonly canStandBy?: boolean | undefined;
  /** Random bytes in base64, new for each handshake. */
  readonly nonce: string;
}

/** Maximum length of a region and an id, in UTF-16 units. */
const MAX_NAME_LENGTH = 256;

export function encodeHello(hello: Omit<Hello, 'nonce'>): Buffer {
  return Buffer.from(JSON.stringify({ nonce: randomBytes(NONCE_BYTES).toString('base64'), ...hello }));
}

/** @throws Refusal `protocol` */
export function decodeHello(value: unknown): Hello {
  const { identity, direction, authentication, hasClientKey, canStandBy, nonce } = fieldsOf(value);
  const { role, region, id } = fieldsOf(identity);
  if (
    (role === 'server' || role === 'client') &&
    isName(region) &&
    region !== '' &&
    isName(id) &&
    (direction === 'forward' || direction === 'reverse') &&
    (authentication === 'certificate' || authentication === 'cluster-key' || authentication === 'none') &&
    typeof nonce === 'string' &&
    Buffer.from(nonce, 'base64').length === NONCE_BYTES
  ) {
    return {
      identity: { role, region, id },
      direction,
      authentication,
      hasClientKey: hasClientKey === true,
      canStandBy: canStandBy === true,
      nonce,
    };
  }
  throw new Refusal('protocol', 'the first message is not a hello of this protocol');
}

/** Returns the fields of an object, and none for any other value. */
export const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};

const isName = (value: unknown): value is string => typeof value === 'string' && value.length <= MAX_NAME_LENGTH;
