import { timestamp } from '@steppe/runtime/tls/internal';
import type { X509Certificate } from 'node:crypto';

const PURPOSES = {
  // Bits of the key usage: digitalSignature 0x80, keyEncipherment 0x20, keyAgreement 0x08.
  serverAuth: { oid: '1.3.6.1.5.5.7.3.1', bits: 0xa8 },
  clientAuth: { oid: '1.3.6.1.5.5.7.3.2', bits: 0x88 },
} as const;
/** The extension 2.5.29.15 in DER, up to the first byte of its bits. Node.js exposes only the extended key usage. */
const KEY_USAGE = /^(?:..)*?0603551d0f(?:0101ff)?04(?:040302|050303)..(..)/;

export const startOf = ({ validFrom }: X509Certificate): number => Date.parse(validFrom);
export const endOf = ({ validTo }: X509Certificate): number => Date.parse(validTo);

/** The common name in a subject or issuer, or else all of it. Node.js has no text for an empty name. */
export const commonName = (name: string | undefined = ''): string =>
  /^CN=(.*)$/m.exec(name)?.[1] ?? name.replaceAll('\n', ', ');

export const quotedName = (name: string | undefined): string => JSON.stringify(commonName(name));

/** Why a certificate is not valid at this time; `undefined` if it is. */
export function validityProblem(certificate: X509Certificate, nowMs: number): string | undefined {
  const now = `(this machine's time is ${timestamp(nowMs)})`;
  if (nowMs > endOf(certificate)) return `expired on ${timestamp(endOf(certificate))} ${now}`;
  return nowMs < startOf(certificate) ? `is not valid before ${timestamp(startOf(certificate))} ${now}` : undefined;
}

/** Whether the key usage and the extended key usage allow one side of TLS. A missing extension allows both. */
export function allowsPurpose(certificate: X509Certificate, purpose: keyof typeof PURPOSES): boolean {
  const { oid, bits } = PURPOSES[purpose];
  const extended = certificate.keyUsage as readonly string[] | undefined;
  const usage = KEY_USAGE.exec(certificate.raw.toString('hex'))?.[1] ?? 'ff';
  return (extended?.includes(oid) ?? true) && (Number.parseInt(usage, 16) & bits) !== 0;
}

export const isSelfSigned = (certificate: X509Certificate): boolean =>
  certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);

export interface Chain {
  /** From the certificate itself upwards. */
  readonly certificates: readonly X509Certificate[];
  /** Whether it ends in a trusted certificate, which need not be a root. */
  readonly isTrusted: boolean;
}

interface Issuers {
  readonly intermediates: readonly X509Certificate[];
  readonly trusted: readonly X509Certificate[];
}

/** The best chain of a certificate. Of several, as after a CA was issued again, that is a trusted one that is valid now. */
export function chainOf(leaf: X509Certificate, { intermediates, trusted }: Issuers, nowMs: number): Chain {
  const rank = ({ certificates, isTrusted }: Chain): number =>
    (isTrusted ? 2 : 0) + (certificates.slice(1).every((each) => validityProblem(each, nowMs) === undefined) ? 1 : 0);
  const candidates = [...trusted, ...intermediates].toSorted((a, b) => endOf(b) - endOf(a));
  const visited = new Set<string>();
  const extend = (below: readonly X509Certificate[], last: X509Certificate): Chain => {
    const certificates = [...below, last];
    const isTrusted = trusted.some(({ raw }) => raw.equals(last.raw));
    if (isTrusted || isSelfSigned(last)) return { certificates, isTrusted };
    const chains = candidates.flatMap((issuer) => {
      // CAs can sign each other, and files can repeat them.
      const link = `${last.fingerprint256} ${issuer.fingerprint256}`;
      if (visited.has(link) || !last.checkIssued(issuer) || !last.verify(issuer.publicKey)) return [];
      visited.add(link);
      return [extend(certificates, issuer)];
    });
    return chains.toSorted((a, b) => rank(b) - rank(a))[0] ?? { certificates, isTrusted: false };
  };
  return extend([], leaf);
}
