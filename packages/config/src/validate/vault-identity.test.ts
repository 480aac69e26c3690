import { expect, test } from '@jest/globals';
import { loadText } from '../testing/load.js';
import { vaultIdentityWarnings } from './vault-identity.js';

const configWith = (settings: string) => loadText(`vault { enabled = true default_identity { ${settings} } }`).config;

test.each([
  ['ttl = "soon"', 'ttl'],
  ['ttl = "10ms"', 'vault.default_identity.ttl must be at least 1s'],
  ['aud = [""]', 'vault.default_identity.aud must not contain an empty string'],
  ['filepath = "token"', 'vault.default_identity.filepath needs file = true'],
])('%s is refused', (settings, message) => {
  expect(() => configWith(settings)).toThrow(message);
});

test.each([
  ['aud = ["a"] ttl = "1h" extra_claims { Id = "${job.id}" }', []],
  ['', ['has no aud', 'has no ttl']],
  ['aud = ["a"] ttl = "1h" extra_claims { Id = "${job.name}" }', ['"Id" has the unknown variable ${job.name}']],
])('the warnings for `%s`', (settings, texts) => {
  expect(vaultIdentityWarnings(configWith(settings))).toEqual(texts.map((text) => expect.stringContaining(text)));
});
