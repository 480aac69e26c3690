import type { StateReader, StateStore } from '@steppe/state';
import { NODE_EVICTIONS, NODE_SECRETS } from '@steppe/state/internal';
import { createHash, X509Certificate } from 'node:crypto';

/** Stands for the key of a server, which no eviction revokes, because that could cost the quorum. */
export const SERVER_CERTIFICATE = 'server';
const MAX_KEYS = 16;

/** Identifies a certificate by the digest of its public key, which renewals keep. @param certificate - PEM or DER */
export function certificateKey(certificate: string | Buffer): string {
  const { publicKey, subjectAltName = '' } = new X509Certificate(certificate);
  if (subjectAltName.split(', ').some((name) => /^DNS:server\.[^.]+\.nomad$/.test(name))) return SERVER_CERTIFICATE;
  return createHash('sha256')
    .update(publicKey.export({ format: 'der', type: 'spki' }))
    .digest('hex');
}

export function isRevokedKey(reader: StateReader, key: string): boolean {
  const [eviction] = reader.find(NODE_EVICTIONS, 'revokedKey', key);
  return eviction !== undefined;
}

/** Whether a node ID or the key of a certificate is that of an evicted machine. Either may be empty. */
export const isEvicted = (reader: StateReader, nodeId: string, key: string): boolean =>
  reader.get(NODE_EVICTIONS, nodeId) !== undefined || isRevokedKey(reader, key);

/** Writes only if the node has changed its key. @throws what a transaction throws */
export async function recordCertificateKey(state: StateStore, nodeId: string, key: string): Promise<void> {
  if (state.snapshot().get(NODE_SECRETS, nodeId)?.certificateKeys?.at(-1) === key) return;
  await state.transact((tx) => {
    const row = tx.get(NODE_SECRETS, nodeId);
    if (row === undefined) return;
    const earlier = (row.certificateKeys ?? []).filter((each) => each !== key);
    tx.put(NODE_SECRETS, { ...row, certificateKeys: [...earlier, key].slice(-MAX_KEYS) });
  });
}
