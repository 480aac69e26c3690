import type { Claims } from '@steppe/region/internal';
import { decodeProtectedHeader } from 'jose';
import { createHash } from 'node:crypto';

/** What ties an ID token to one login. */
type Expected = Readonly<Record<'issuer' | 'clientId' | 'nonce' | 'code' | 'accessToken', string>>;

/**
 * Checks that an ID token belongs to this login (OpenID Connect Core, 3.1.3.7 and 3.1.3.8).
 * @param claims - of the token, whose signature and times have been verified
 */
export function checkIdToken(jwt: string, claims: Claims, expected: Expected): void {
  const { iss, sub, aud, azp, exp, nonce } = claims;
  const { clientId } = expected;
  const audiences: readonly unknown[] = [aud ?? []].flat();
  const { alg = '' } = decodeProtectedHeader(jwt);
  const checks = {
    iss: iss === expected.issuer,
    sub: typeof sub === 'string' && sub !== '',
    // Nomad: a single audience may be another one, if the token was issued to this client.
    aud: audiences.includes(clientId) || (audiences.length === 1 && azp === clientId),
    azp: azp === clientId || (azp === undefined && audiences.length === 1),
    exp: exp !== undefined && exp !== null,
    nonce: nonce === expected.nonce,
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
