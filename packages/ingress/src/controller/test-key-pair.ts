import { createCa, createCertificateRequest, createKey, issueCertificate } from '@steppe/certificates';

/** A certificate for a host, with its key. */
export async function createKeyPair(
  host: string,
  nowMs: number,
  lifetimeMs: number,
): Promise<{ readonly chain: string; readonly key: string }> {
  const key = createKey();
  const order = { request: await createCertificateRequest(key), dnsNames: [host] as const, nowMs, lifetimeMs };
  return { key, chain: await issueCertificate(order, await createCa({ name: 'test', nowMs, lifetimeMs })) };
}
