import { expect, test } from '@jest/globals';
import { createCa, createCertificateRequest, createKey, issueCertificate } from '@steppe/certificates';
import { proveMembership } from '@steppe/certificates/internal';
import { EVICTION_REFUSAL } from '@steppe/domain/internal';
import { SimClock } from '@steppe/testing';
import { AdmissionRoutes } from './admission-routes.js';

const CALLER = '203.0.113.9';
const clock = new SimClock();
const lifetime = { nowMs: clock.now(), lifetimeMs: 3_600_000 };
const [ca, otherCa] = [await createCa({ name: 'CA', ...lifetime }), await createCa({ name: 'Other', ...lifetime })];
const key = createKey();
const request = await createCertificateRequest(key);

interface Scene {
  readonly name?: string;
  readonly issuer?: typeof ca;
  readonly isEnabled?: boolean;
  readonly isRevoked?: boolean;
  readonly isForwarded?: boolean;
}

async function askForAdmission(scene: Scene): Promise<{ readonly refusal: string; readonly admitted: string[] }> {
  const { name = 'client.eu.nomad', issuer = ca, isEnabled = true, isRevoked = false, isForwarded = false } = scene;
  const admitted: string[] = [];
  const proof = proveMembership(await issueCertificate({ ...lifetime, request, dnsNames: [name] }, issuer), key);
  const { routes } = new AdmissionRoutes({
    region: 'eu',
    ports: { isEnabled, admit: async (address) => void admitted.push(address) },
    certificates: { current: { ca: ca.certificate } as never },
    isRevoked: (certificate) => isRevoked && certificate === proof.Certificate,
    clock,
  });
  try {
    await routes[0]?.handle({
      body: async () => Buffer.from(JSON.stringify(proof)),
      connection: isForwarded ? undefined : { remoteAddress: CALLER },
    } as never);
    return { refusal: '', admitted };
  } catch (error) {
    return { refusal: String(error), admitted };
  }
}

test('a client of the region is admitted at the address of its connection', async () => {
  expect(await askForAdmission({})).toEqual({ refusal: '', admitted: [CALLER] });
});

test.each<[string, Scene]>([
  ["not from the region's CA", { issuer: otherCa }],
  ['not for an agent of the region', { name: 'client.us.nomad' }],
  [EVICTION_REFUSAL, { isRevoked: true }],
  ['its request was forwarded', { isForwarded: true }],
])('a caller is refused with "%s"', async (text, scene) => {
  expect(await askForAdmission(scene)).toEqual({ refusal: expect.stringContaining(text), admitted: [] });
});

test('a server with open ports neither checks nor admits a caller', async () => {
  expect(await askForAdmission({ isEnabled: false, issuer: otherCa })).toEqual({ refusal: '', admitted: [] });
});
