import { expect, test } from '@jest/globals';
import { createKey } from '@steppe/certificates';
import { DEFAULT_SETTINGS } from '../plan/settings.js';
import { issueLocally, generateKeys, randomKey } from '../steps/founding-keys.js';
import { decodeEnrollment } from './enrollment-reply.js';

const expected = { role: 'server', region: 'global', key: createKey() } as const;
const { ca, caKey } = await generateKeys(0);
const issue = (role: 'server' | 'client', key: string): Promise<string> =>
  issueLocally({ role, key, settings: DEFAULT_SETTINGS }, { certificate: ca, key: caKey }, 0);
const reply = {
  Role: 'server',
  Region: 'global',
  Datacenter: 'dc1',
  ACLEnabled: true,
  Certificate: await issue('server', expected.key),
  CA: ca,
  CAKey: caKey,
  Servers: [{ RPCAddress: '[fd00::1]:4647', GossipAddress: '[fd00::1]:4648' }],
  GossipKeys: [randomKey()],
  StateSecret: '',
  CertificateTTL: '1h0m0s',
  IntroductionEnforcement: 'warn',
};

test('a reply is decoded', () => {
  expect(decodeEnrollment(reply, expected).servers[0]?.rpc).toEqual({ host: 'fd00::1', port: 4647 });
});

test.each([
  ['Region', 'other'],
  ['Datacenter', 'a"\nplugin {'],
  ['Servers', []],
  ['GossipKeys', ['"']],
  ['CertificateTTL', '1h"'],
  ['IntroductionEnforcement', 'strict"'],
  ['IntroductionToken', 'a\nb'],
  ['Certificate', await issue('server', createKey())],
  ['Certificate', await issue('client', expected.key)],
])('an invalid %s is refused', (field, value) => {
  expect(() => decodeEnrollment({ ...reply, [field]: value }, expected)).toThrow(`invalid ${field}`);
});

test('a server with an invalid address is refused', () => {
  const Servers = [{ RPCAddress: 'a"b', GossipAddress: '10.0.0.1:4648' }];
  expect(() => decodeEnrollment({ ...reply, Servers }, expected)).toThrow('invalid RPCAddress');
});
