import { certificatesIn, issuerIn } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { encodeTimestamp } from '@steppe/domain';
import { createPrivateKey } from 'node:crypto';
import type { IssuedCertificate } from '../rpc/certificate-methods.js';
import { checkReplaceable, readPem, replacePem } from './pem-files.js';

/** Writes a new certificate, and the CAs if they have changed. @throws an `Error` before it writes an unusable one */
export async function installCertificate(
  { certificate, ca }: IssuedCertificate,
  { tls }: AgentConfig,
  nowMs: number,
): Promise<void> {
  const [leaf] = certificatesIn(certificate);
  const key = createPrivateKey(await readPem('tls.key_file', tls.keyFile));
  if (leaf?.checkPrivateKey(key) !== true) throw new Error('the new certificate does not belong to tls.key_file');
  if (issuerIn(ca, certificate) === undefined) throw new Error("none of the server's CAs has signed the certificate");
  if (Date.parse(leaf.validTo) <= nowMs) {
    throw new Error(`the new certificate has expired by this machine's clock, which shows ${encodeTimestamp(nowMs)}`);
  }
  await checkReplaceable('tls.cert_file', tls.certFile);
  const bundle = certificatesIn(ca).join('');
  // The CAs come first, so that a crash never leaves a certificate without its CA.
  if (bundle !== certificatesIn(await readPem('tls.ca_file', tls.caFile)).join('')) {
    await replacePem('tls.ca_file', tls.caFile, bundle);
  }
  await replacePem('tls.cert_file', tls.certFile, leaf.toString());
}
