import { createCa, createCertificateRequest, createKey, issueCertificate } from '@steppe/certificates';

/** Creates a certificate and its key for tests, signed by a CA of its own. */
export async function createKeyPair(
  host: string,
  nowMs: number,
  lifetimeMs: number,
): Promise<{ readonly chain: string; readonly key: string }> {
  const key = createKey();
  const order = { request: await createCertificateRequest(key), dnsNames: [host] as const, nowMs, lifetimeMs };
  return { key, chain: await issueCertificate(order, await createCa({ name: 'test', nowMs, lifetimeMs })) };
}
