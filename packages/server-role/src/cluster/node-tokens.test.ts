import { expect, test } from '@jest/globals';
import { TokenReference } from '@steppe/acl/internal';
import { secretDigest } from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import type { StateStore } from '@steppe/state';
import { SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { NodeTokens } from './node-tokens.js';

const SECRET = new Secret('5e884898-da28-4047-9519-7b5b0c7d6a11');
const FOREIGN = new Secret('token of a company');
const SEALED = new TokenReference('sealed');

/** @param answers - of the other servers to a ping; `undefined` for an unreachable one */
function nodeTokens(answers: readonly (object | undefined)[], clock = new SimClock()): NodeTokens {
  const find = (_table: unknown, _index: string, digest: string): readonly object[] =>
    digest === secretDigest(SECRET) ? [{}] : [];
  const call = async (address: string): Promise<object> =>
    answers[Number(address)] ?? Promise.reject(new Error('down'));
  return new NodeTokens({
    state: { snapshot: () => ({ find }) } as unknown as StateStore,
    servers: () => Object.keys(answers),
    rpc: { call } as unknown as RpcClient,
    clock,
    foreign: { referenceTo: (secret) => (secret === FOREIGN ? SEALED : undefined) },
  });
}

test('a node gets the secret of a token only until the last server of an earlier release is upgraded', async () => {
  const clock = new SimClock();
  const answers = [{ resolvesTokenReferences: true }, undefined, {}];
  const tokens = nodeTokens(answers, clock);
  expect(await tokens.substitute(SECRET)).toBe(SECRET);
  answers[2] = { resolvesTokenReferences: true };
  await clock.advance(10_000);
  expect((await tokens.substitute(SECRET)).reveal()).toBe(TokenReference.of(SECRET).reveal());
});

test('a node never gets the token of another issuer', async () => {
  expect(await nodeTokens([{}]).substitute(FOREIGN)).toBe(SEALED);
});

test('other credentials pass unchanged, except references', async () => {
  const ofTask = new Secret('a.b.c');
  expect(await nodeTokens([]).substitute(ofTask)).toBe(ofTask);
  await expect(nodeTokens([]).substitute(new Secret(TokenReference.of(SECRET).reveal()))).rejects.toMatchObject({
    code: 'PERMISSION_DENIED',
  });
});
