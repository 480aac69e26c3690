import { expect, test } from '@jest/globals';
import { createCa, crossSign } from './authority.js';
import { createCertificateRequest } from './certificate-request.js';
import { issueCertificate } from './issue-certificate.js';
import { createKey } from './keys.js';
import { proveMembership, refuseMembership } from './membership-proof.js';

const lifetime = { nowMs: Date.UTC(2030, 0, 1), lifetimeMs: 3_600_000 };
const [ca, other] = [await createCa({ name: 'CA', ...lifetime }), await createCa({ name: 'Other', ...lifetime })];
const key = createKey();
const request = await createCertificateRequest(key);
const issue = (name: string, by = ca): Promise<string> =>
  issueCertificate({ ...lifetime, request, dnsNames: [name] }, by);
const [client, foreign] = [await issue('client.eu.nomad'), await issue('client.eu.nomad', other)];

const judge = (certificate: string, signer = key, nowMs = lifetime.nowMs): string | undefined =>
  refuseMembership(proveMembership(certificate, signer), { ca: ca.certificate, region: 'eu', nowMs });

test("the region's clients and all servers are members, also during a rotation of the CA", async () => {
  expect(judge(client)).toBeUndefined();
  expect(judge(await issue('server.us.nomad'))).toBeUndefined();
  expect(judge(foreign + (await crossSign(other, ca)))).toBeUndefined();
});

test('no other certificate or key counts', async () => {
  for (const name of ['client.us.nomad', 'cli.eu.nomad'])
    expect(judge(await issue(name))).toContain('not for an agent');
  for (const chain of ['', foreign, foreign + client, foreign + other.certificate])
    expect(judge(chain)).toContain('CA');
  expect(judge(client, createKey())).toContain('does not have the key');
  expect(judge(client, key, lifetime.nowMs + 2 * lifetime.lifetimeMs)).toContain('expired');
});
