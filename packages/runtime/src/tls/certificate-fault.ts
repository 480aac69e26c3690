import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate } from 'node:tls';

/** Why the certificate of a peer failed verification. */
export interface CertificateFault {
  readonly kind: 'expired' | 'early' | 'untrusted' | 'usage';
  /** Completes "the certificate …"; names are quoted and bounded, because they come from the peer. */
  readonly text: string;
}

export const UNKNOWN_CA = /^(?:UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)|SELF_SIGNED_CERT|DEPTH_ZERO_SELF_SIGNED)/;
const MAX_NAME = 64;
const MAX_CHAIN = 10;

/** RFC 3339, in whole seconds. */
export const timestamp = (ms: number): string =>
  Number.isNaN(ms) ? 'an invalid date' : new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');

/**
 * @param code - the error code of the verification, such as `CERT_HAS_EXPIRED`
 * @param peer - from `getPeerCertificate(true)`
 */
export function certificateFault(
  code: string,
  peer: Partial<DetailedPeerCertificate>,
  nowMs: number,
): CertificateFault | undefined {
  const chain = chainOf(peer);
  const name = nameOf(peer.subject);
  if (UNKNOWN_CA.test(code) || code === 'CERT_SIGNATURE_FAILURE') {
    return { kind: 'untrusted', text: `${name} is signed by ${nameOf(chain.at(-1)?.issuer)}` };
  }
  if (code === 'INVALID_PURPOSE') return { kind: 'usage', text: `${name} has the wrong key usage` };
  const whose = (each: typeof peer): string =>
    each === peer ? name : `${name} has the CA ${nameOf(each.subject)}, which`;
  if (code === 'CERT_HAS_EXPIRED') {
    const expired = chain.find((each) => Date.parse(each.valid_to ?? '') <= nowMs) ?? peer;
    return { kind: 'expired', text: `${whose(expired)} expired on ${timestamp(Date.parse(expired.valid_to ?? ''))}` };
  }
  if (code !== 'CERT_NOT_YET_VALID') return undefined;
  const early = chain.find((each) => Date.parse(each.valid_from ?? '') > nowMs) ?? peer;
  return {
    kind: 'early',
    text: `${whose(early)} is not valid before ${timestamp(Date.parse(early.valid_from ?? ''))}`,
  };
}

/** When the first certificate of a PEM text expired; `undefined` if it has not, or cannot be parsed. */
export function expiredOn(pem: string | Buffer, nowMs: number): string | undefined {
  try {
    const endMs = Date.parse(new X509Certificate(pem).validTo);
    return endMs <= nowMs ? timestamp(endMs) : undefined;
  } catch {
    return undefined;
  }
}

function chainOf(peer: Partial<DetailedPeerCertificate>): readonly Partial<DetailedPeerCertificate>[] {
  const chain = [peer];
  // A root is its own issuer.
  for (let next = peer.issuerCertificate; next && !chain.includes(next); next = next.issuerCertificate) {
    if (chain.push(next) === MAX_CHAIN) break;
  }
  return chain;
}

const nameOf = (name: { readonly CN?: unknown; readonly O?: unknown } | undefined): string =>
  JSON.stringify([name?.CN ?? name?.O].flat().join(', ').slice(0, MAX_NAME));
