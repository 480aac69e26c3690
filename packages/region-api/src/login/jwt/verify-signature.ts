import { isSigningAlgorithm } from '@steppe/domain/internal';
import type { Claims } from '@steppe/region/internal';
import { errorMessage } from '@steppe/values';
import { compactVerify, decodeJwt, decodeProtectedHeader } from 'jose';
import type { KeySource, PublicKey } from './key-sources.js';

/** `jose` refuses shorter keys. */
const MIN_RSA_BITS = 2_048;
const NO_KEY = 'no known key successfully validated the token signature';

interface SignedToken {
  readonly jwt: string;
  readonly algorithm: string;
  readonly keyId: unknown;
  readonly claims: Claims;
}

/** The algorithms that a value of `SigningAlgs` allows. */
export const allowedAlgorithms = (configured: readonly string[]): readonly string[] =>
  configured.length === 0 ? ['RS256'] : configured.filter(isSigningAlgorithm);

/** Verifies that a key of one of the sources has signed a JWT. If none has, their keys are refreshed once. */
export async function verifySignature(
  jwt: string,
  signingAlgs: readonly string[],
  sources: readonly KeySource[],
): Promise<Claims> {
  const token = parse(jwt);
  const allowed = allowedAlgorithms(signingAlgs);
  if (!allowed.includes(token.algorithm)) {
    throw new Error(
      `invalid algorithm (alg) header parameter: token signed with unexpected algorithm; the auth method allows [${allowed.join(', ')}]`,
    );
  }
  const tried = new Set<readonly PublicKey[]>();
  const failures = new Map<KeySource, string>();
  for (const step of ['read', 'refresh'] as const) {
    for (const source of sources.filter((each) => !failures.has(each))) {
      const keys = await source[step]().catch((error: unknown) => void failures.set(source, errorMessage(error)));
      if (keys === undefined || tried.has(keys)) continue;
      tried.add(keys);
      if (await isSignedBy(token, keys)) return token.claims;
    }
  }
  const causes = [
    ...(tried.size > 0 ? [NO_KEY] : []),
    ...[...failures.values()].map((text) => `fetching keys: ${text}`),
  ];
  if ([...tried].flat().some(isWeak)) causes.push(`RSA keys need at least ${MIN_RSA_BITS} bits`);
  throw new Error(`error verifying token signature: ${causes.join('; ') || NO_KEY}`);
}

const isWeak = ({ key }: PublicKey): boolean => (key.asymmetricKeyDetails?.modulusLength ?? Infinity) < MIN_RSA_BITS;

function parse(jwt: string): SignedToken {
  try {
    const { alg = '', kid, crit } = decodeProtectedHeader(jwt);
    // An extension could change what the signature covers.
    if (crit === undefined) return { jwt, algorithm: alg, keyId: kid, claims: decodeJwt(jwt) };
  } catch {
    // Reported below.
  }
  throw new Error('error verifying token signature: the token is not a signed JWT');
}

async function isSignedBy({ jwt, algorithm, keyId }: SignedToken, keys: readonly PublicKey[]): Promise<boolean> {
  for (const { key, id, algorithm: intended = algorithm } of keys) {
    if (intended !== algorithm || (id !== undefined && keyId !== undefined && id !== keyId)) continue;
    try {
      await compactVerify(jwt, key, { algorithms: [algorithm] });
      return true;
    } catch {
      // Another key, or one of another type.
    }
  }
  return false;
}
