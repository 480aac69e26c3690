import { createHash, X509Certificate } from 'node:crypto';

/** The certificates in a PEM text. Other blocks, such as keys, and unreadable ones are left out. */
export function certificatesIn(bundle: string): readonly X509Certificate[] {
  const blocks = bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return blocks.flatMap((block) => {
    try {
      return [new X509Certificate(block)];
    } catch {
      return [];
    }
  });
}

/** The SHA-256 digest of the first certificate in a PEM text, in hex. */
export const caPin = (certificate: string): string =>
  createHash('sha256').update(new X509Certificate(certificate).raw).digest('hex');

/** The CA with a pin, in PEM. Trust only this one: whoever has sent the bundle can have added others. */
export const pinnedCa = (bundle: string, pin: string): string | undefined =>
  certificatesIn(bundle)
    .map(String)
    .find((certificate) => caPin(certificate) === pin);

/** The CA of a bundle that has signed the first certificate of `chain`, or one that follows it there; in PEM. */
export function issuerIn(bundle: string, chain: string): string | undefined {
  const signed = certificatesIn(chain);
  return certificatesIn(bundle)
    .find((ca) => signed.some((each) => each.checkIssued(ca) && each.verify(ca.publicKey)))
    ?.toString();
}
