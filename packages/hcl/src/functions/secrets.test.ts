import { constants, generateKeyPairSync, publicEncrypt } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { compareSync } from 'bcryptjs';
import { evaluateText } from '../testing/evaluate-text.js';
import { bcryptFunction } from './bcrypt.js';

test('creates bcrypt hashes that other programs can verify', () => {
  const functions = new Map([['bcrypt', bcryptFunction({ maxCost: 5, maxCalls: 1 })]]);
  expect(() => evaluateText('bcrypt("secret")', { functions })).toThrow('The cost of "bcrypt" can be 5 at most.');
  expect(() => evaluateText('bcrypt("secret", 32)', { functions })).toThrow('cost 32 is outside allowed range (4,31)');
  const hash = String(evaluateText('bcrypt("secret", 4)', { functions }));
  expect(hash).toMatch(/^\$2a\$04\$.{53}$/);
  expect(compareSync('secret', hash)).toBe(true);
  expect(() => evaluateText('bcrypt("secret", 4)', { functions })).toThrow('The limit for calls of "bcrypt" is 1.');
});

test('decrypts with rsadecrypt what was encrypted with the public key', () => {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 1024 });
  const secret = publicEncrypt({ key: publicKey, padding: constants.RSA_PKCS1_PADDING }, Buffer.from('héllo'));
  const names = {
    secret: secret.toString('base64'),
    key: privateKey.export({ type: 'pkcs1', format: 'pem' }),
    modern: privateKey.export({ type: 'pkcs8', format: 'pem' }),
  };
  expect(evaluateText('rsadecrypt(secret, key)', { names })).toBe('héllo');
  expect(() => evaluateText('rsadecrypt("AAAA", key)', { names })).toThrow('the key does not match the ciphertext');
  expect(() => evaluateText('rsadecrypt("?", key)', { names })).toThrow('cipher text must be base64-encoded');
  expect(() => evaluateText('rsadecrypt(secret, modern)', { names })).toThrow('no key of type "RSA PRIVATE KEY" found');
});
