import { createHash, createPrivateKey, createPublicKey, hkdfSync, sign } from 'node:crypto';
import { der, encodePem, type Secret } from '@steppe/values';
import type { TunnelTls } from '../supervisor/supervisor-messages.js';

const { bitString, field, integer, objectId, octetString, sequence, set, time, utf8String, yes } = der;
const PURPOSE = 'steppe etcd members 1';
const SEED_BYTES = 32;
/** Everything before the seed in the PKCS #8 form of an Ed25519 key. */
const KEY_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');
const ED25519 = sequence(objectId(0x2b, 0x65, 0x70));
const COMMON_NAME = objectId(0x55, 0x04, 0x03);
const BASIC_CONSTRAINTS = objectId(0x55, 0x1d, 0x13);
// The certificate is derived from the cluster key, which does not expire either.
const VALIDITY = sequence(time('20000101000000Z'), time('99991231235959Z'));

interface Certificate {
  readonly cert: string;
  readonly key: string;
}

/**
 * TLS settings for servers that share only the cluster key. They all derive the same private key and self-signed
 * certificate from it. Two servers can connect if they have a key in common.
 * @param keys - at least one, the primary key first
 */
export function clusterTls(keys: readonly Secret[]): TunnelTls {
  const [own, ...others] = keys.map(createCertificate);
  if (own === undefined) throw new RangeError('at least one key is required');
  return { ...own, ca: [own, ...others].map(({ cert }) => cert).join(''), minVersion: 'TLSv1.3', isNameNeeded: false };
}

function createCertificate(secret: Secret): Certificate {
  const seed = Buffer.from(hkdfSync('sha256', secret.reveal(), '', PURPOSE, SEED_BYTES));
  const key = createPrivateKey({ key: Buffer.concat([KEY_PREFIX, seed]), format: 'der', type: 'pkcs8' });
  const publicKey = createPublicKey(key).export({ format: 'der', type: 'spki' });
  // Distinguishes the certificates of several keys during a rotation.
  const name = `steppe ${createHash('sha256').update(publicKey).digest('hex').slice(0, 16)}`;
  const subject = sequence(set(sequence(COMMON_NAME, utf8String(name))));
  const isAuthority = sequence(BASIC_CONSTRAINTS, yes(), octetString(sequence(yes())));
  const content = sequence(
    field(0, integer(2)),
    integer(1),
    ED25519,
    subject,
    VALIDITY,
    subject,
    publicKey,
    field(3, sequence(isAuthority)),
  );
  const certificate = sequence(content, ED25519, bitString(sign(null, content, key)));
  return { cert: encodePem('CERTIFICATE', certificate), key: key.export({ format: 'pem', type: 'pkcs8' }) as string };
}
