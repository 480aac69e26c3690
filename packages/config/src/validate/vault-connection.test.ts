import { expect, test } from '@jest/globals';
import { vaultSettings } from '../schema/vault-settings.js';
import { load } from '../testing/load.js';

const loadVault = (keys: string) => load({ args: ['-dev'], files: { '/x.hcl': `vault { ${keys} }` } });

test.each([
  ['address = "vault:8200"', 'vault.address must be a URL with http, https or unix'],
  ['address = "unix://"', 'vault.address must be a URL'],
  ['jwt_auth_backend_path = "../sys"', 'vault.jwt_auth_backend_path must be the path of an auth method'],
  ['jwt_auth_backend_path = "/"', 'vault.jwt_auth_backend_path must be the path of an auth method'],
  ['namespace = "a\\nb"', 'vault.namespace must be printable ASCII'],
])('refuses %s', (keys, message) => {
  expect(() => loadVault(`enabled = true ${keys}`)).toThrow(message);
});

test.each([
  ['address = "http://vault:8200"', 'no effect without vault.enabled = true'],
  ['enabled = true ca_file = "/a" ca_path = "/b"', 'vault.ca_path has no effect together with vault.ca_file'],
  ['enabled = true token = "t" task_token_ttl = "1h"', 'no effect in Steppe: vault.token, vault.task_token_ttl'],
  ['enabled = true name = "other"', 'no effect in Steppe: vault.other'],
])('warns about %s', (keys, warning) => {
  expect(loadVault(keys).warnings).toEqual([expect.stringContaining(warning)]);
});

test('only the block named default is used', () => {
  const isUsed = (name: string) => vaultSettings(loadVault(`enabled = true name = "${name}"`).config) !== undefined;
  expect([isUsed('default'), isUsed('other')]).toEqual([true, false]);
});

test('flags set the keys of the same names', () => {
  const flags = 'enabled address=unix:///v create-from-role=r ca-path=/c tls-server-name=n tls-skip-verify'.split(' ');
  const { config, warnings } = load({ args: ['-dev', ...flags.map((flag) => `-vault-${flag}`)] });
  const tls = { caPath: '/c', tlsServerName: 'n', tlsSkipVerify: true };
  expect(vaultSettings(config)).toMatchObject({ address: 'unix:///v', createFromRole: 'r', ...tls });
  expect(warnings).toEqual([]);
});
