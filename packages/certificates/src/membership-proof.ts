import { sign, verify, type KeyObject, type X509Certificate } from 'node:crypto';
import { certificatesIn } from './bundle.js';

/** Shows that a machine has the key of an agent's certificate. It can be replayed, so only verified servers may get it. */
export interface MembershipProof {
  /** In PEM, followed by its intermediate CAs. */
  readonly Certificate: string;
  /** In Base64. */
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

/** Whether the names of a certificate, as Node.js lists them, are those of a server of any region. */
export const namesServer = (subjectAltName = ''): boolean =>
  subjectAltName.split(', ').some((name) => /^DNS:server\.[^.]+\.nomad$/.test(name));

/** Accepts the clients of the region, and the servers of all regions. @returns why the proof does not count */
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
    // Some kinds of keys cannot sign.
    return false;
  }
}
