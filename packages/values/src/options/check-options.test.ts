import { expect, test } from '@jest/globals';
import { checkOptions } from './check-options.js';

const check = (options: unknown) => () =>
  checkOptions('create', options as { encryptKey?: unknown; join?: unknown }, {
    encryptKey: ['string', 'object'],
    join: 'array',
  });

test.each([[{}], [{ encryptKey: undefined }], [{ encryptKey: 'k', join: [] }]])('accepts %j', (options) => {
  expect(check(options)).not.toThrow();
});

test.each([
  [{ encryptkey: 'k' }, 'create: unknown option encryptkey; did you mean encryptKey?'],
  [{ zzz: 1 }, 'create: unknown option zzz; it has encryptKey, join'],
  [{ join: 'a' }, 'create: join must be of type array, got string'],
  [{ encryptKey: null }, 'create: encryptKey must be of type string or object, got null'],
  [null, 'create: the options must be an object'],
])('refuses %j', (options, message) => {
  expect(check(options)).toThrow(message);
});
