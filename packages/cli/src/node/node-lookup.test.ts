import { expect, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import { findNode, resolveNodeId } from './node-lookup.js';

const NODES = [
  ['aa11', 'web', 'down'],
  ['aa22', 'web', 'ready'],
  ['db33', 'old', 'down'],
  ['cc44', 'db', 'ready'],
  ['cc55', 'cafe', 'ready'],
  ['ff77', 'a', 'ready'],
  ['ee55', 'twin', 'ready'],
  ['ee66', 'twin', 'initializing'],
].map(([ID, Name, Status]) => ({
  ID,
  Name,
  Status,
  NodePool: '',
  Datacenter: '',
  NodeClass: '',
  SchedulingEligibility: '',
}));

/** Like Nomad, it rejects prefixes that are not hexadecimal. Like its early versions, it ignores filters. */
const client = {
  get: async (_: string, { prefix = '' }: { readonly prefix?: string }) => {
    if (!/^(?:[0-9a-f]{2})*$/.test(prefix)) throw new Error('Invalid UUID');
    return NODES.filter(({ ID }) => ID?.startsWith(prefix));
  },
} as unknown as ApiClient;

test.each([
  ['a prefix of odd length', 'aa1', 'aa11'],
  ['a name that a dead node had too', 'web', 'aa22'],
  ['the name of a dead node', 'old', 'db33'],
  ['a hexadecimal name', 'cafe', 'cc55'],
  ['a name of one character', 'a', 'ff77'],
  ['an ID before a name', 'db', 'db33'],
])('finds a node by %s', async (_, text, id) => {
  expect(await resolveNodeId(client, text)).toBe(id);
});

test.each([
  ['twin', /^Name matched multiple nodes\n[^]*ee55[^]*ee66/],
  ['aa', /^Prefix matched multiple nodes\n[^]*aa11[^]*aa22/],
  ['we', /^No node\(s\) with prefix or id "we" found/],
])('explains why %s is no single node', async (text, message) => {
  expect(await findNode(client, text, { isVerbose: false })).toMatch(message);
});

test('one character is not a prefix', async () => {
  await expect(resolveNodeId(client, 'd')).rejects.toThrow('Identifier must contain at least two characters.');
});
