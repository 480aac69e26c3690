import { expect, jest, test } from '@jest/globals';
import { RecordingLogger } from '@steppe/testing';
import type { Fingerprinter } from '../fingerprint/fingerprinter.js';
import { FingerprintLists } from './fingerprint-lists.js';

const FINGERPRINTERS: readonly Fingerprinter[] = Object.entries({
  kernel: ['kernel.name'],
  os: ['os.name', 'os.cgroups.version'],
  signals: ['os.signals'],
  host: ['unique.hostname'],
  bridge: ['nomad.bridge.hairpin_mode', 'plugins.cni.version.bridge'],
}).map(([name, keys]) => ({
  name,
  fingerprint: async () => ({ attributes: Object.fromEntries(keys.map((key) => [key, '1'])) }),
}));

async function attributes(options: Readonly<Record<string, string>>): Promise<readonly string[]> {
  const selected = new FingerprintLists(options).select(FINGERPRINTERS);
  const found = await Promise.all(selected.map((each) => each.fingerprint()));
  return found.flatMap((each) => Object.keys(each.attributes));
}

test.each([
  ['host', ['kernel.name', 'os.name', 'unique.hostname']],
  ['signal', ['os.signals']],
  ['cgroup', ['os.cgroups.version']],
  ['plugins_cni', ['plugins.cni.version.bridge']],
  ['kernel', ['kernel.name']],
  ['os', ['os.name', 'os.cgroups.version']],
  ['signals', ['os.signals']],
  ['bridge', ['nomad.bridge.hairpin_mode', 'plugins.cni.version.bridge']],
])('%s allows or denies %j', async (name, keys) => {
  const others = (await attributes({})).filter((key) => !keys.includes(key));
  expect(await attributes({ 'fingerprint.allowlist': name })).toEqual(keys);
  expect(await attributes({ 'fingerprint.denylist': name })).toEqual(others);
});

test('the denylist wins over another name in the allowlist', async () => {
  const options = { 'fingerprint.allowlist': 'host,signal', 'fingerprint.denylist': 'kernel,signals' };
  expect(await attributes(options)).toEqual(['os.name', 'unique.hostname']);
});

test.each([
  ['fingerprint.denylist', ['nosuch']],
  ['fingerprint.allowlist', ['env_aws', 'nosuch']],
])('%s warns about %j', (option, names) => {
  const logger = new RecordingLogger();
  const warn = jest.spyOn(logger, 'warn');
  const lists = new FingerprintLists({ [option]: 'host,signal,signals,cgroup,env_aws,nosuch' });
  lists.warnAboutUnknownNames(FINGERPRINTERS, logger);
  expect(warn.mock.calls.map(([, fields]) => fields)).toMatchObject(names.map((name) => ({ option, name })));
});
