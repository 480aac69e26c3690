import { existsSync, readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';

/** Locations of the system's CA bundle. */
const SYSTEM_FILES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

let trusted: readonly string[] | undefined;

/** The CAs of Node.js and of the system, which may include private ones. */
export function trustedCertificates(): string[] {
  const file = process.env['SSL_CERT_FILE'] ?? SYSTEM_FILES.find((path) => existsSync(path));
  trusted ??= [...rootCertificates, ...(file === undefined ? [] : [readFileSync(file, 'utf8')])];
  return [...trusted];
}
