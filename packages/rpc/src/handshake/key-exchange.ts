import type { Secret } from '@steppe/values';
import { MAX_KEYS, prove, provenKey } from './challenge.js';
import { clientSecretOf, isSignedByServer, parseClientKey, signAsServer } from './client-key.js';
import type { HandshakeChannel } from './handshake-channel.js';
import { objectOrEmpty, type Hello } from './hello.js';
import { Refusal } from './refusal.js';
import type { ConnectionSecurity } from './security.js';

/**
 * The listener's part of `cluster-key` authentication: proves each of its keys, then verifies the dialler's proof.
 * @throws Refusal `key`, `role`, `protocol`
 */
export async function challengeDialler(
  channel: HandshakeChannel,
  { identity, hasClientKey }: Hello,
  clusterKeys: readonly Secret[],
  transcript: Buffer,
): Promise<void> {
  const keys = clusterKeys.slice(0, MAX_KEYS);
  if (hasClientKey && identity.role !== 'client') throw new Refusal('role', 'a client key is not valid for a server');
  channel.write(
    hasClientKey
      ? { signatures: keys.map((key) => signAsServer(key, transcript).toString('base64')) }
      : { proofs: keys.map((key) => prove(key, 'listener', transcript).toString('base64')) },
  );
  const { proofs } = objectOrEmpty((await channel.read()).value);
  const accepted = hasClientKey ? keys.map(clientSecretOf) : keys;
  if (provenKey(accepted, 'dialler', transcript, decodeProofs(proofs)) === undefined) {
    throw new Refusal('key', `it does not hold the ${hasClientKey ? 'client' : 'cluster'} key`);
  }
}

/**
 * The dialler's part: verifies the listener, then proves the key that both have.
 * @throws Refusal `key`, `protocol`
 */
export async function answerListener(
  channel: HandshakeChannel,
  { keys, clientKeys }: ConnectionSecurity,
  transcript: Buffer,
): Promise<void> {
  const { proofs, signatures } = objectOrEmpty((await channel.read()).value);
  const key =
    clientKeys.length > 0
      ? signedClientSecret(clientKeys, transcript, signatures)
      : provenKey(keys, 'listener', transcript, decodeProofs(proofs));
  if (key === undefined) throw new Refusal('key', 'it does not hold the cluster key');
  channel.write({ proofs: [prove(key, 'dialler', transcript).toString('base64')] });
}

/** The secret of the client key whose cluster key has signed the transcript. */
function signedClientSecret(clientKeys: readonly Secret[], transcript: Buffer, sent: unknown): Secret {
  const signatures = decodeProofs(sent).slice(0, MAX_KEYS);
  const signed = clientKeys
    .slice(0, MAX_KEYS)
    .map(parseClientKey)
    .find((key) => signatures.some((signature) => isSignedByServer(key, transcript, signature)));
  if (signed !== undefined) return signed.secret;
  throw new Refusal('key', 'it does not hold the cluster key that the client key of this agent is derived from');
}

function decodeProofs(value: unknown): readonly Buffer[] {
  // The list cannot be long, because the size of handshake messages is limited.
  if (!Array.isArray(value) || !value.every((proof) => typeof proof === 'string')) {
    throw new Refusal('protocol', 'it does not speak this protocol');
  }
  return value.map((proof) => Buffer.from(proof, 'base64'));
}
