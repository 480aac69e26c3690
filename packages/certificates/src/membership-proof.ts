import { sign, verify, type KeyObject, type X509Certificate } from 'node:crypto';
import { certificatesIn } from './bundle.js';

/**
 * Proves that a machine has the key of an agent's certificate. A proof can be replayed, so send it only to verified
 * servers.
 */
export interface MembershipProof {
  /** The certificate in PEM, followed by its intermediate CAs. */
  readonly Certificate: string;
  /** The signature in Base64. */
  readonly Signature: string;
}

const SIGNED = Buffer.from('steppe membership proof');
const MAX_CHAIN_LENGTH = 5;

export const proveMembership = (certificate: string, key: string): MembershipProof => ({
  Certificate: certificatesIn(certificate).join(''),
  Signature: sign(null, SIGNED, key).toString('base64'),
});

interface Verifier {
  readonly ca: string;
  readonly region: string;
  readonly nowMs: number;
}

/** Whether a certificate names a server of any region. `subjectAltName` is in the format of Node.js. */
export const namesServer = (subjectAltName = ''): boolean =>
  subjectAltName.split(', ').some((name) => /^DNS:server\.[^.]+\.nomad$/.test(name));

/**
 * Verifies a proof. The clients of this region and the servers of all regions are accepted.
 * @returns the reason for a refusal, or `undefined` if the proof is valid
 */
export function refuseMembership(proof: MembershipProof, { ca, region, nowMs }: Verifier): string | undefined {
  const chain = certificatesIn(proof.Certificate).slice(0, MAX_CHAIN_LENGTH);
  const [own] = chain;
  if (own === undefined || !isCertified(chain, certificatesIn(ca)))
    return "its certificate is not from the region's CA";
  if (nowMs < Date.parse(own.validFrom) || nowMs > Date.parse(own.validTo))
    return 'its certificate has expired, or is not valid yet';
  const isClient = own.subjectAltName?.split(', ').includes(`DNS:client.${region}.nomad`) === true;
  if (!isClient && !namesServer(own.subjectAltName)) return 'its certificate is not for an agent of the region';
  return isSignedBy(own.publicKey, proof.Signature) ? undefined : 'it does not have the key of its certificate';
}

function isCertified([first, ...rest]: readonly X509Certificate[], cas: readonly X509Certificate[]): boolean {
  const hasIssued = (issuer: X509Certificate | undefined): boolean =>
    issuer?.ca === true && first?.checkIssued(issuer) === true && first.verify(issuer.publicKey);
  return cas.some(hasIssued) || (hasIssued(rest[0]) && isCertified(rest, cas));
}

function isSignedBy(key: KeyObject, signature: string): boolean {
  try {
    return verify(null, SIGNED, key, Buffer.from(signature, 'base64'));
  } catch {
    // Verification throws for kinds of keys that cannot sign.
    return false;
  }
}
