import { expect, jest, test } from '@jest/globals';
import { NODES } from '@steppe/state/internal';
import { JoinStatus } from './join-status.js';

test('callers that ask about one node at once share the search for its connection', async () => {
  const isConnected = jest.fn(async (id: string) => id === 'n1');
  const state = { snapshot: () => ({ get: (table: unknown) => (table === NODES ? { status: 'ready' } : undefined) }) };
  const status = new JoinStatus({ state, isConnected, etcdClusterId: () => '' } as never);
  const replies = await Promise.all(['n1', 'n1', 'n2', 'n1'].map((id) => status.read(id)));
  expect(replies.map(({ problem }) => problem)).toEqual(['', '', 'the node is connected to no server', '']);
  expect(isConnected.mock.calls).toEqual([['n1'], ['n2']]);
  await status.read('n1');
  expect(isConnected).toHaveBeenCalledTimes(3);
});
