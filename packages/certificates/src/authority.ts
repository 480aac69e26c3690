import { createPrivateKey, randomBytes, type KeyObject, type X509Certificate } from 'node:crypto';
import { certificatesIn } from './bundle.js';
import { certificateError } from './errors.js';
import { ACCEPTED_KEYS, createKey, isAcceptedKey } from './keys.js';
import { loadX509 } from './load-x509.js';
import { validityOf, type Lifetime } from './validity.js';

const SERIAL_BYTES = 16;
/** A CA is not renewed, so it must be valid even if the clock that has created it was far ahead. */
const LATEST_START_MS = Date.UTC(2026, 0);

/** A certificate authority, in PEM. */
export interface CertificateAuthority {
  /** May be a bundle: the CA is the one to which the key belongs. */
  readonly certificate: string;
  readonly key: string;
}

export const newSerialNumber = (): Buffer => randomBytes(SERIAL_BYTES);

/** Creates a self-signed CA with a new key. A random suffix distinguishes it from others with the same name. */
export async function createCa(options: Lifetime & { readonly name: string }): Promise<CertificateAuthority> {
  const key = createKey();
  const serialNumber = newSerialNumber();
  const { signCa } = await loadX509();
  const { validFrom, validTo } = validityOf(options);
  const certificate = await signCa({
    serialNumber,
    subject: { commonName: `${options.name} ${serialNumber.toString('hex', 0, 8)}` },
    validFrom: new Date(Math.min(validFrom.getTime(), LATEST_START_MS)),
    validTo,
    key: createPrivateKey(key),
    permittedDomains: [],
  });
  return { certificate, key };
}

/** Cross-signs a CA of {@link createCa}. With the result in their chain, its certificates are valid under both CAs. */
export async function crossSign(ca: CertificateAuthority, by: CertificateAuthority): Promise<string> {
  const [{ certificate, key }, signer] = [openCa(ca), openCa(by)];
  const { signCa } = await loadX509();
  const template = {
    serialNumber: newSerialNumber(),
    subject: { commonName: certificate.subject.replace('CN=', '') },
    validFrom: new Date(certificate.validFrom),
    validTo: new Date(certificate.validTo),
    key,
    permittedDomains: [],
  };
  return signCa(template, { certificate: signer.certificate.raw, key: signer.key });
}

/** Finds the certificate of a CA's key; of several, the one that expires last. @throws CA_UNUSABLE */
export function openCa(ca: CertificateAuthority): { readonly certificate: X509Certificate; readonly key: KeyObject } {
  let key: KeyObject;
  try {
    key = createPrivateKey(ca.key);
  } catch (error) {
    throw certificateError('CA_UNUSABLE', 'the key of the CA is not an unencrypted private key in PEM', error);
  }
  if (!isAcceptedKey(key)) throw certificateError('CA_UNUSABLE', `the key of the CA must be ${ACCEPTED_KEYS}`);
  const [certificate] = certificatesIn(ca.certificate)
    .filter((each) => each.ca && each.checkPrivateKey(key))
    .toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  if (certificate === undefined) throw certificateError('CA_UNUSABLE', 'the key belongs to none of the trusted CAs');
  return { certificate, key };
}
