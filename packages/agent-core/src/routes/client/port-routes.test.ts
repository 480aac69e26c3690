import { expect, test } from '@jest/globals';
import type { ClientRuntime } from '@steppe/client';
import { PassThrough } from 'node:stream';
import { PortRoutes } from './port-routes.js';

test('a job that holds all connections of the node gives way to another', async () => {
  const greedy = ['a', 'b', 'c', 'd'];
  const allocations = ['quiet', ...greedy].map((id) => ({
    allocation: { id, namespace: 'default', jobId: id === 'quiet' ? id : 'greedy' },
  }));
  const sockets: PassThrough[] = [];
  const connect = async () => sockets[sockets.push(new PassThrough()) - 1];
  const [route] = new PortRoutes(() => ({ allocations: () => allocations, connect }) as unknown as ClientRuntime)
    .routes;
  const open = async (id: string) =>
    route?.handle({
      parameters: { id, label: 'http' },
      header: () => 'websocket',
      authorize: async () => undefined,
      signal: new AbortController().signal,
    } as never);
  await open('quiet');
  for (let count = 0; count < 1_023; count += 1) await open(greedy[count % 4] ?? '');
  await expect(open('a')).rejects.toThrow('the allocation has reached its limit of 256');
  await open('quiet');
  expect(sockets.flatMap(({ destroyed }, index) => (destroyed ? [index] : []))).toEqual([1]);
});
