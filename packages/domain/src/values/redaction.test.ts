import { expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import fc from 'fast-check';
import { isCredentialVariable, isSecretName, redactUrlCredentials } from './redaction.js';

test.each([
  'VAULT_TOKEN',
  'ryanSECRETS',
  'DB_PASSWORD',
  'db-passwd',
  'API_KEY',
  'apiKey',
  'key',
  'AWS_ACCESS_KEY',
  'encryptKey',
  'privateKeyPem',
  'GOOGLE_CREDENTIALS',
])('%s is the name of a secret', (name) => expect(isSecretName(name)).toBe(true));
test.each(['LANG', 'MONKEY', 'KEYBOARD', 'PATH', 'key_file', 'TURKEY', 'keys_dir'])(
  '%s is not the name of a secret',
  (name) => {
    expect(isSecretName(name)).toBe(false);
  },
);

test.each([
  ['postgres://user:pw@host/db', 'postgres://<redacted>@host/db'],
  ['https://token@host', 'https://<redacted>@host'],
  ['a redis://:pw@h and amqp://u:p@i', 'a redis://<redacted>@h and amqp://<redacted>@i'],
  ['https://host/path@v1', 'https://host/path@v1'],
  ['me@example.com', 'me@example.com'],
  ['plain', 'plain'],
])('%s becomes %s', (text, shown) => expect(redactUrlCredentials(text)).toBe(shown));

test('redacts passwords with any characters', () => {
  fc.assert(
    fc.property(fc.stringMatching(/^[A-Za-z0-9:%!$&'()*+,;=._~-]{4,20}$/), (password) => {
      expect(redactUrlCredentials(`x postgres://user:${password}@host:5432/db y`)).toBe(
        'x postgres://<redacted>@host:5432/db y',
      );
    }),
  );
});

test('redacts in linear time, and after a scheme of any length', () => {
  const text = inLinearTime(500_000, (size) => {
    const long = 'a.'.repeat(size);
    return redactUrlCredentials(`${long} ${long}a://user:pw@host`);
  });
  expect(text.slice(-19)).toBe('a://<redacted>@host');
});

test('credential variables are told from those with similar names', () => {
  const credentials = ['CONSUL_HTTP_AUTH', 'MYSQL_PWD', 'db_pass', 'AWS_ACCESS_KEY_ID', 'VAULT_LICENSE', 'myToKen'];
  expect([...credentials, 'PWD', 'OLDPWD', 'BYPASS', 'AUTHOR'].filter(isCredentialVariable)).toEqual(credentials);
});
