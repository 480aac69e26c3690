import type { Node, NodeCredentials } from '@steppe/domain';
import { isSameDigest, secretDigest } from '@steppe/domain/internal';
import type { StateReader, StateTransaction } from '@steppe/state';
import { FORMER_NODES, NODE_SECRETS, NODES } from '@steppe/state/internal';
import { SteppeError, type Secret } from '@steppe/values';
import { regionError } from '../errors.js';

const mismatch = (message: string): SteppeError => new SteppeError({ code: 'NODE_SECRET_MISMATCH' }, message);

/** Binds a node id to the secret of its first registration. */
export function bindSecret(tx: StateTransaction, nodeId: string, secret: Secret): void {
  if (tx.get(NODE_SECRETS, nodeId) === undefined) {
    const certificateKeys = tx.get(FORMER_NODES, nodeId)?.certificateKeys;
    tx.put(NODE_SECRETS, { nodeId, digest: secretDigest(secret), ...(certificateKeys && { certificateKeys }) });
  } else if (!hasNodeSecret(tx, nodeId, secret)) {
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

/** The node that calls. @throws NODE_NOT_FOUND, NODE_SECRET_MISMATCH */
export function ownNode(reader: StateReader, { id, secret }: NodeCredentials): Node {
  const node = reader.get(NODES, id);
  if (node === undefined) throw regionError('NODE_NOT_FOUND');
  requireNodeSecret(reader, id, secret);
  return node;
}
