import type { Secret } from '@steppe/domain';
import { isSameDigest, secretDigest, SteppeError } from '@steppe/domain';
import type { StateReader, StateTransaction } from '@steppe/state';
import { NODE_SECRETS } from '@steppe/state';

const mismatch = (message: string): SteppeError => new SteppeError({ code: 'NODE_SECRET_MISMATCH' }, message);

/** Binds a node id to the secret of its first registration. */
export function bindSecret(tx: StateTransaction, nodeId: string, secret: Secret): void {
  if (tx.get(NODE_SECRETS, nodeId) === undefined) tx.put(NODE_SECRETS, { nodeId, digest: secretDigest(secret) });
  else if (!hasNodeSecret(tx, nodeId, secret)) {
    throw mismatch('node secret ID does not match. Not registering node.');
  }
}

/** @throws NODE_SECRET_MISMATCH */
export function requireNodeSecret(reader: StateReader, nodeId: string, secret: Secret): void {
  if (!hasNodeSecret(reader, nodeId, secret)) throw mismatch('node secret ID does not match');
}

export function hasNodeSecret(reader: StateReader, nodeId: string, secret: Secret): boolean {
  const known = reader.get(NODE_SECRETS, nodeId)?.digest;
  return known !== undefined && isSameDigest(known, secretDigest(secret));
}
