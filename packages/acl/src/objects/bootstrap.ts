import { isUuid, type AclToken } from '@steppe/domain';
import { Secret } from '@steppe/values';
import { requestInvalid } from '../errors.js';
import { hashToken } from './content-hash.js';

export interface BootstrapRequest {
  /** Index of the last bootstrap; `undefined` if there was none. */
  readonly doneAtIndex: number | undefined;
  /** Content of the reset file; 0 if there is none. */
  readonly resetIndex: number;
  /** Secret chosen by the operator; `undefined` generates one. */
  readonly secret: Secret | undefined;
}

/**
 * Reads the index in a reset file: a decimal integer after optional whitespace, ignoring what follows; 0 for anything else.
 */
export function parseResetIndex(text: string): number {
  const index = Number(/^\s*(\d+)/.exec(text)?.[1] ?? 0);
  return Number.isSafeInteger(index) ? index : 0;
}

/**
 * Creates the first management token of a cluster, or another one if the operator proves ownership with a reset file.
 * @throws ACL_REQUEST_INVALID
 */
export function bootstrapToken(
  { doneAtIndex, resetIndex, secret }: BootstrapRequest,
  context: {
    readonly nowNs: bigint;
    readonly newId: () => string;
    readonly isSecretTaken: (secret: Secret) => boolean;
  },
): AclToken {
  if (doneAtIndex !== undefined) {
    if (resetIndex === 0) throw requestInvalid(`ACL bootstrap already done (reset index: ${doneAtIndex})`);
    if (resetIndex !== doneAtIndex)
      throw requestInvalid(`Invalid bootstrap reset index (specified ${resetIndex}, reset index: ${doneAtIndex})`);
  }
  if (secret !== undefined && !secret.isEmpty) {
    if (!isUuid(secret.reveal())) throw requestInvalid('invalid acl token');
    // Differs from Nomad: there, two tokens would share the secret.
    if (context.isSecretTaken(secret)) throw requestInvalid('token secret is already in use');
  }
  const token = {
    accessorId: context.newId(),
    secretId: secret === undefined || secret.isEmpty ? new Secret(context.newId()) : secret,
    name: 'Bootstrap Token',
    type: 'management',
    policies: [],
    roles: [],
    isGlobal: true,
    createTimeNs: context.nowNs,
    expirationTimeNs: undefined,
    expirationTtlNs: 0n,
    createIndex: 0,
    modifyIndex: 0,
  };
  return { ...token, hash: hashToken(token) };
}
