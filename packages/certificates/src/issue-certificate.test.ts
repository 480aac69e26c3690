import { expect, test } from '@jest/globals';
import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { agentNames, namesIn } from './agent-names.js';
import { createCa } from './authority.js';
import { caPin, issuerIn, pinnedCa } from './bundle.js';
import { createCertificateRequest } from './certificate-request.js';
import { issueCertificate } from './issue-certificate.js';
import { createKey } from './keys.js';
import { signRequest } from './x509.js';

const HOUR_MS = 3_600_000;
const nowMs = Date.UTC(2030, 0, 1);
const newCa = () => createCa({ name: 'Test CA', nowMs, lifetimeMs: 100 * HOUR_MS });
const [ca, other] = [await newCa(), await newCa()];
const key = createKey();
const request = await createCertificateRequest(key);
const order = { request, dnsNames: ['a.example'], nowMs, lifetimeMs: 50 * HOUR_MS } as const;

test('a certificate has the key of the request, the names of the order, and the CA of the key', async () => {
  const bundle = other.certificate + ca.certificate;
  const names = agentNames('server', 'eu', ['10.0.0.1', 'a.example', '0.0.0.0', '*.example', 'server.us.nomad']);
  const pem = await issueCertificate({ ...order, ...names }, { certificate: bundle, key: ca.key });
  expect(new X509Certificate(pem).checkPrivateKey(createPrivateKey(key))).toBe(true);
  expect(new X509Certificate(pem).ca).toBe(false);
  expect(issuerIn(bundle, pem)).toBe(ca.certificate);
  expect(namesIn(pem)).toEqual({
    dnsNames: ['server.eu.nomad', 'localhost', 'a.example'],
    addresses: ['127.0.0.1', '0:0:0:0:0:0:0:1', '10.0.0.1'],
  });
});

test.each([
  [50 * HOUR_MS, -HOUR_MS, 50 * HOUR_MS],
  [20_000, -2_000, 20_000],
  [500 * HOUR_MS, -HOUR_MS, 100 * HOUR_MS],
])('a lifetime of %d ms is backdated, and ends with the CA at the latest', async (lifetimeMs, from, to) => {
  const { validFrom, validTo } = new X509Certificate(await issueCertificate({ ...order, lifetimeMs }, ca));
  expect([Date.parse(validFrom) - nowMs, Date.parse(validTo) - nowMs]).toEqual([from, to]);
});

test('refuses requests that are malformed, altered or have a weak key', async () => {
  const der = Buffer.from(request.replace(/-----[^-]+-----/g, ''), 'base64');
  der.writeUInt8(der.readUInt8(der.length - 1) ^ 1, der.length - 1);
  const altered = `-----BEGIN CERTIFICATE REQUEST-----\n${der.toString('base64')}\n-----END CERTIFICATE REQUEST-----`;
  const weak = await signRequest(generateKeyPairSync('rsa', { modulusLength: 1_024 }).privateKey);
  for (const [given, problem] of [
    ['hello', 'is not PKCS #10'],
    [ca.certificate, 'is not PKCS #10'],
    ['x'.repeat(9_000), 'is longer than'],
    [altered, 'is not signed by its key'],
    [weak, 'RSA with 2048'],
  ] as const) {
    await expect(issueCertificate({ ...order, request: given }, ca)).rejects.toMatchObject({
      code: 'CERTIFICATE_REQUEST_INVALID',
      message: expect.stringContaining(problem),
    });
  }
});

test('refuses a CA that has expired or has another key', async () => {
  await expect(issueCertificate({ ...order, nowMs: nowMs + 100 * HOUR_MS }, ca)).rejects.toThrow('the CA expired at');
  await expect(issueCertificate(order, { ...ca, key: other.key })).rejects.toThrow('belongs to none');
  await expect(issueCertificate(order, { ...ca, key: 'x' })).rejects.toThrow('not an unencrypted private key');
});

test('a pin selects only its own CA from a bundle', () => {
  expect(pinnedCa(other.certificate + ca.key + ca.certificate, caPin(ca.certificate))).toBe(ca.certificate);
  expect(pinnedCa(other.certificate, caPin(ca.certificate))).toBeUndefined();
});
