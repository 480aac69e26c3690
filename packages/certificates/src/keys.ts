import { generateKeyPairSync, type KeyObject } from 'node:crypto';

const CURVES: ReadonlySet<string | undefined> = new Set(['prime256v1', 'secp384r1', 'secp521r1']);
const MIN_RSA_BITS = 2_048;
/** Larger keys make every handshake expensive for the peer. */
const MAX_RSA_BITS = 8_192;
const RSA_EXPONENT = 65_537n;

export const ACCEPTED_KEYS = 'ECDSA with P-256, P-384 or P-521, or RSA with 2048 to 8192 bits';

/** A new ECDSA key on the curve P-256, in PEM. */
export const createKey = (): string =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ format: 'pem', type: 'sec1' }).toString();

export function isAcceptedKey({ asymmetricKeyType: type, asymmetricKeyDetails: details = {} }: KeyObject): boolean {
  if (type === 'ec') return CURVES.has(details.namedCurve);
  const { modulusLength: bits = 0, publicExponent } = details;
  return type === 'rsa' && bits >= MIN_RSA_BITS && bits <= MAX_RSA_BITS && publicExponent === RSA_EXPONENT;
}
