import { expect, test } from '@jest/globals';
import { TokenReference } from '@steppe/acl/internal';
import { secretDigest } from '@steppe/domain/internal';
import type { StateStore } from '@steppe/state';
import { Secret } from '@steppe/values';
import { NodeTokens } from './node-tokens.js';

const SECRET = new Secret('5e884898-da28-4047-9519-7b5b0c7d6a11');
const FOREIGN = new Secret('token of a company');
const SEALED = new TokenReference('sealed');

function nodeTokens(): NodeTokens {
  const find = (_table: unknown, _index: string, digest: string): readonly object[] =>
    digest === secretDigest(SECRET) ? [{}] : [];
  return new NodeTokens({
    state: { snapshot: () => ({ find }) } as unknown as StateStore,
    foreign: { referenceTo: (secret) => (secret === FOREIGN ? SEALED : undefined) },
  });
}

test('a node gets a reference instead of the secret of a token', async () => {
  expect((await nodeTokens().substitute(SECRET)).reveal()).toBe(TokenReference.of(SECRET).reveal());
});

test('a node never gets the token of another issuer', async () => {
  expect(await nodeTokens().substitute(FOREIGN)).toBe(SEALED);
});

test('other credentials pass unchanged, except references', async () => {
  const ofTask = new Secret('a.b.c');
  expect(await nodeTokens().substitute(ofTask)).toBe(ofTask);
  await expect(nodeTokens().substitute(new Secret(TokenReference.of(SECRET).reveal()))).rejects.toMatchObject({
    code: 'PERMISSION_DENIED',
  });
});
