import { newSerialNumber, openCa, type CertificateAuthority } from './authority.js';
import { readRequestedKey } from './certificate-request.js';
import { certificateError } from './errors.js';
import { loadX509 } from './load-x509.js';
import { validityOf, type Lifetime } from './validity.js';

export interface CertificateOrder extends Lifetime {
  /** A certificate request in PEM. Only its public key is used. */
  readonly request: string;
  /** The first is also the common name. */
  readonly dnsNames: readonly [string, ...string[]];
  /** IP addresses; default none. */
  readonly addresses?: readonly string[];
}

/**
 * Issues a certificate for both ends of TLS connections, in PEM. It expires no later than the CA.
 * @throws CERTIFICATE_REQUEST_INVALID, CA_UNUSABLE
 */
export async function issueCertificate(order: CertificateOrder, authority: CertificateAuthority): Promise<string> {
  const ca = openCa(authority);
  const caEndMs = Date.parse(ca.certificate.validTo);
  if (caEndMs <= order.nowMs) {
    throw certificateError('CA_UNUSABLE', `the CA expired at ${new Date(caEndMs).toISOString()}`);
  }
  const key = await readRequestedKey(order.request);
  const { signLeaf, normalizeIp } = await loadX509();
  return signLeaf(
    {
      serialNumber: newSerialNumber(),
      subject: { commonName: order.dnsNames[0] },
      ...validityOf(order, caEndMs),
      key,
      dnsNames: [...new Set(order.dnsNames)],
      addresses: [...new Set(order.addresses?.map(normalizeIp))],
    },
    { certificate: ca.certificate.raw, key: ca.key },
  );
}
