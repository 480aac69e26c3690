import { expect, test } from '@jest/globals';
import { BridgeFingerprinter } from './bridge-fingerprinter.js';

test('offers a bridge, and the programs that jobs expect for it', async () => {
  const found = await new BridgeFingerprinter(
    { name: 'lan', hairpinMode: true },
    { run: async () => '', isRoot: true },
  ).fingerprint();
  expect(found.resources?.interfaces).toMatchObject([{ mode: 'bridge', device: 'lan', addresses: [] }]);
  expect(found.attributes).toMatchObject({
    'nomad.bridge.hairpin_mode': 'true',
    'plugins.cni.version.portmap': '1.0.0',
  });
});

test.each([
  ['a machine without the programs', true, () => Promise.reject(new Error('ended with code 1'))],
  ['other users than root', false, async () => ''],
])('offers none for %s', async (_, isRoot, run) => {
  await expect(new BridgeFingerprinter({}, { run, isRoot }).fingerprint()).resolves.toEqual({ attributes: {} });
});

test.each([
  Object.assign(new Error('sh -c ...: the program was killed by SIGKILL'), { code: 'SIGKILL' }),
  Object.assign(new Error('spawn sh EAGAIN'), { code: 'EAGAIN' }),
])('fails after %s, so that it is repeated', async (reason) => {
  const fingerprinter = new BridgeFingerprinter({}, { run: () => Promise.reject(reason), isRoot: true });
  await expect(fingerprinter.fingerprint()).rejects.toThrow('cannot probe for bridge networking');
});
