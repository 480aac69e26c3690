import { expect, test } from '@jest/globals';
import { consulSettings, consulUrl } from '../schema/consul-settings.js';
import { vaultSettings } from '../schema/vault-settings.js';
import { load } from '../testing/load.js';
import { checkSettings } from '../validate/check-settings.js';

type Variables = Readonly<Record<string, string>>;

function loadWith(text: string, environment: Variables) {
  const files = { '/x.hcl': text, '/token': 'file\n', '/empty': '' };
  const { config, warnings } = load({ args: ['-dev', '-config=/x.hcl'], files, environment });
  checkSettings(config);
  const own = warnings.filter((warning) => /consul|vault/i.test(warning));
  return { consul: consulSettings(config)!, vault: vaultSettings(config)!, warnings: own.join('\n') };
}
const vault = (keys = ''): string => `vault { enabled = true ${keys} default_identity { aud = ["a"] ttl = "1h" } }`;

test.each([
  ['address = "c:1"', '', 'http://c:1'],
  ['address = "c:1"', 'T', 'https://c:1'],
  ['address = "http://c:80" ssl = true', '0', 'https://c:80'],
  ['address = "http://c:1" ssl = false', '1', 'https://c:1'],
  ['address = "https://c:1" ssl = false', 'false', 'https://c:1'],
])('with %s and CONSUL_HTTP_SSL=%s, Consul is at %s', (keys, CONSUL_HTTP_SSL, origin) => {
  expect(consulUrl(loadWith(`consul { ${keys} }`, { CONSUL_HTTP_SSL }).consul)?.origin).toBe(origin);
});

test.each([
  ['token = "block"', '/missing', 'block'],
  ['', '/token', 'file'],
  ['', '/empty', 'variable'],
])('with the keys %j and the token file %s, the token is that of the %s', (keys, CONSUL_HTTP_TOKEN_FILE, token) => {
  const { consul, warnings } = loadWith(`consul { ${keys} }`, {
    CONSUL_HTTP_TOKEN: 'variable',
    CONSUL_HTTP_TOKEN_FILE,
  });
  expect(consul.token.reveal()).toBe(token);
  expect(warnings.includes('/empty is empty')).toBe(token === 'variable');
});

test('unusable variables stop only an agent that uses Consul', () => {
  for (const name of ['CONSUL_HTTP_SSL', 'CONSUL_HTTP_TOKEN_FILE']) {
    expect(() => loadWith('consul {}', { [name]: 'yes' })).toThrow(name);
    expect(loadWith('', { [name]: 'yes', VAULT_MFA: 'x' }).warnings).toBe('');
  }
});

test('a block takes precedence over the variables', () => {
  const environment = { VAULT_SKIP_VERIFY: '1', VAULT_CACERT: '/v', CONSUL_HTTP_SSL_VERIFY: 'f', CONSUL_CACERT: '/c' };
  expect(loadWith(`consul {} ${vault()}`, environment)).toMatchObject({
    consul: { verifySsl: false, caFile: '/c' },
    vault: { tlsSkipVerify: true, caFile: '/v' },
  });
  const text = `consul { verify_ssl = true ca_file = "/a" } ${vault('tls_skip_verify = false ca_path = "/b"')}`;
  expect(loadWith(text, environment)).toMatchObject({
    consul: { verifySsl: true, caFile: '/a' },
    vault: { tlsSkipVerify: false, caFile: '', caPath: '/b' },
  });
});

test('variables without effect get a warning', () => {
  const environment = { CONSUL_PARTITION: 'x', VAULT_PROXY_ADDR: 'x', VAULT_ADDR: 'x', VAULT_TOKEN: 'x' };
  const { warnings } = loadWith(`consul {} ${vault()}`, environment);
  for (const name of Object.keys(environment)) expect(warnings).toContain(name);
});

test.each<readonly [string, Variables, string]>([
  ['consul { address = "c" }', { CONSUL_HTTP_ADDR: 'https://c' }, 'overrides the https://'],
  ['consul {}', { CONSUL_CAPATH: '/c' }, 'plain text'],
  ['consul { address = "http://c" ssl = true }', {}, 'TLS is used'],
  [vault('address = "http://v"'), { VAULT_CACERT_BYTES: 'x' }, 'plain text'],
  [vault(), { VAULT_SKIP_VERIFY: 'true' }, 'turns off the verification'],
  [vault(), { VAULT_SKIP_VERIFY: 'tRUE' }, 'Certificates are verified'],
])('%s with %j warns: %s', (text, environment, warning) => {
  expect(loadWith(text, environment).warnings).toContain(warning);
});
