import type { AclToken, OneTimeToken } from '@steppe/domain';
import { Secret } from '@steppe/values';
import { permissionDenied } from '../errors.js';
import { isExpired } from './tokens.js';

/** How long a one-time token can be exchanged, in nanoseconds. */
const LIFETIME_NS = 600_000_000_000n;

/**
 * Creates a one-time token for the holder of `owner`, replacing any earlier one for the same accessor.
 * @throws ACL_PERMISSION_DENIED. Differs from Nomad: an expired token cannot create one
 */
export function makeOneTimeToken(
  owner: AclToken,
  { nowNs, newId }: { readonly nowNs: bigint; readonly newId: () => string },
): OneTimeToken {
  if (isExpired(owner, nowNs)) throw permissionDenied();
  return {
    oneTimeSecretId: new Secret(newId()),
    accessorId: owner.accessorId,
    expiresAtNs: nowNs + LIFETIME_NS,
    createIndex: 0,
    modifyIndex: 0,
  };
}

/**
 * Returns the token that a one-time token is exchanged for; the caller deletes the one-time token.
 * @param oneTime - `undefined` if it is unknown
 * @param owner - the stored token with its accessor id
 * @throws ACL_PERMISSION_DENIED if the one-time token is unknown or expired, or its owner is deleted. Differs from Nomad:
 * also if the owner has expired
 */
export function redeemOneTimeToken(
  oneTime: OneTimeToken | undefined,
  owner: AclToken | undefined,
  nowNs: bigint,
): AclToken {
  if (oneTime === undefined || oneTime.expiresAtNs < nowNs || owner === undefined) throw permissionDenied();
  if (owner.accessorId !== oneTime.accessorId || isExpired(owner, nowNs)) throw permissionDenied();
  return owner;
}
