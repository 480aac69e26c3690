import { expect, test } from '@jest/globals';
import { load } from '../testing/load.js';

const CLUSTER_KEY = 'AAAAAAAAAAAAAAAAAAAAAA==';
const CLIENT_KEY = `steppe-client-1.${'A'.repeat(86)}`;

const warningsOf = (role: string, text: string, args: readonly string[] = []): string =>
  load({ args, files: { '/x.hcl': `data_dir = "/d"\n${role} { enabled = true }\n${text}` } }).warnings.join('\n');

test.each([
  ['client', `server { encrypt = "${CLUSTER_KEY}" }`, 'Replace it with client.key, the output of `steppe operator'],
  ['client', `server { encrypt = "${CLUSTER_KEY}" }\nclient { key = "${CLIENT_KEY}" }`, 'of a server. Remove it'],
  ['client', `server { encrypt = "${CLUSTER_KEY}" }\ntls { rpc = true }`, 'of a server. Remove it'],
  ['client', `client { key = "${CLIENT_KEY}" }\ntls { rpc = true }`, 'client.key has no effect with tls.rpc'],
  ['server', `client { key = "${CLIENT_KEY}" }`, 'client.key has no effect on a server'],
])('a %s with %s gets a warning', (role, text, warning) => {
  expect(warningsOf(role, text)).toContain(warning);
});

test('each role can have its own key without a warning', () => {
  expect(warningsOf('server', `server { encrypt = "${CLUSTER_KEY}" }`)).not.toMatch(/key/);
  expect(warningsOf('client', '', [`-client-key=${CLIENT_KEY}, ${CLIENT_KEY}`])).not.toMatch(/key/);
});

test.each([
  [`client { key = "${CLUSTER_KEY}" }`, /^Invalid client key: it looks like the servers' key. Remove it, and use/],
  [
    `client { key = "${CLIENT_KEY.slice(0, -1)}" }`,
    /^Invalid client key: client.key must be the output of `[a-z -]+`$/,
  ],
  [`client { key = "${CLIENT_KEY}," }`, /^Invalid client key/],
  [`server { encrypt = "${CLIENT_KEY}" }`, /it is a client key, which belongs in client.key$/],
])('%s is refused', (text, message) => {
  expect(() => warningsOf('client', text)).toThrow(message);
});
