import { expect, test } from '@jest/globals';
import type { DetailedPeerCertificate } from 'node:tls';
import { certificateFault } from './certificate-fault.js';

const certificate = (
  CN: string,
  from: number,
  to: number,
  issuer?: DetailedPeerCertificate,
): DetailedPeerCertificate => {
  const dates = { valid_from: `Jan  1 00:00:00 ${from} GMT`, valid_to: `Jan  1 00:00:00 ${to} GMT` };
  const own = { subject: { CN }, issuer: issuer?.subject ?? { CN }, ...dates } as DetailedPeerCertificate;
  own.issuerCertificate = issuer ?? own;
  return own;
};
const CA = certificate('ca', 2020, 2040);

test.each([
  ['CERT_HAS_EXPIRED', certificate('a', 2020, 2025, CA), '"a" expired on 2025-01-01T00:00:00Z'],
  [
    'CERT_HAS_EXPIRED',
    certificate('a', 2020, 2040, certificate('old', 2020, 2021)),
    '"a" has the CA "old", which expired on 2021-01-01T00:00:00Z',
  ],
  ['CERT_NOT_YET_VALID', certificate('a', 2031, 2032, CA), '"a" is not valid before 2031-01-01T00:00:00Z'],
  ['SELF_SIGNED_CERT_IN_CHAIN', certificate('a\nb', 2020, 2040, CA), String.raw`"a\nb" is signed by "ca"`],
  ['INVALID_PURPOSE', certificate('a'.repeat(500), 2020, 2040), `"${'a'.repeat(64)}" has the wrong key usage`],
  ['ECONNRESET', CA, undefined],
])('describes %s (%#)', (code, peer, text) => {
  expect(certificateFault(code, peer, Date.UTC(2030, 0))?.text).toBe(text);
});
