import { expect, test } from '@jest/globals';
import { deriveClientKey } from '@steppe/rpc/internal';
import { Secret } from '@steppe/values';
import { runInMemory } from '../testing/scripted-agent.js';

const KEY = Buffer.alloc(32, 1).toString('base64');
const clientKey = (key: string) => runInMemory(['operator', 'gossip', 'keyring', 'client-key', key]);

test('client-key derives the key for client agents without an agent', async () => {
  expect(await clientKey(KEY)).toEqual({ code: 0, out: `${deriveClientKey(new Secret(KEY)).reveal()}\n`, error: '' });
});

test.each(['', 'AAAA', `${KEY}!`, deriveClientKey(new Secret(KEY)).reveal()])('client-key refuses %p', async (key) => {
  expect(await clientKey(key)).toMatchObject({
    code: 1,
    out: '',
    error: expect.stringContaining('32 bytes in base64'),
  });
});
