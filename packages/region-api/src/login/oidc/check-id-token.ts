import type { Claims } from '@steppe/region/internal';
import { decodeProtectedHeader } from 'jose';
import { createHash } from 'node:crypto';

/** The values that tie an ID token to one login. */
type Expected = Readonly<Record<'clientId' | 'code' | 'accessToken', string>>;

/**
 * Makes the checks of an ID token that `openid-client` omits (OpenID Connect Core, 3.1.3.7 and 3.1.3.8).
 * @param claims - the claims of the token, whose signature and times have been verified
 */
export function checkIdToken(jwt: string, claims: Claims, expected: Expected): void {
  const { alg = '' } = decodeProtectedHeader(jwt);
  const checks = {
    sub: typeof claims['sub'] === 'string' && claims['sub'] !== '',
    azp: claims['azp'] === undefined || claims['azp'] === expected.clientId,
    at_hash: matchesHash(claims['at_hash'], expected.accessToken, alg),
    c_hash: matchesHash(claims['c_hash'], expected.code, alg),
  };
  for (const [name, isValid] of Object.entries(checks)) {
    if (!isValid) throw new Error(`the claim "${name}" of the ID token is missing or does not match this login`);
  }
}

/** The claim is optional, and the standard defines no hash for EdDSA. */
function matchesHash(claim: unknown, value: string, algorithm: string): boolean {
  const bits = /^[EPR]S(\d{3})$/.exec(algorithm)?.[1];
  if (typeof claim !== 'string' || bits === undefined) return true;
  const digest = createHash(`sha${bits}`).update(value).digest();
  return claim === digest.subarray(0, digest.length / 2).toString('base64url');
}
