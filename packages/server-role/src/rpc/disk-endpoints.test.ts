import { expect, test } from '@jest/globals';
import type { RpcCallContext, RpcStreamEndpoint } from '@steppe/rpc';
import { text } from 'node:stream/consumers';
import { DiskEndpoints, type DiskEndpointsDeps } from './disk-endpoints.js';

const ORDER = { nodeId: 'source', allocId: 'old', tasks: ['web'], wasSetUp: true };
const context = { signal: new AbortController().signal } as RpcCallContext;

const open = ({ endpoints }: DiskEndpoints, name: string, request: object): AsyncIterable<unknown> =>
  (endpoints.find(({ method }) => method.name === name) as RpcStreamEndpoint).open(request as never, context);

/** A server to which the sending node is connected, or that knows the one to which it is. */
function serverWith({ isConnected = false, peer }: { isConnected?: boolean; peer?: DiskEndpoints }): DiskEndpoints {
  const session = {
    async *stream(_method: unknown, order: object): AsyncGenerator<string> {
      yield JSON.stringify(order);
    },
  };
  return new DiskEndpoints({
    handovers: { authorize: async () => ORDER },
    sessions: { get: () => (isConnected ? session : undefined) },
    connections: { isConnected: () => isConnected, find: async () => peer && 'peer' },
    rpc: { stream: (_: string, { name }: { name: string }, order: object) => open(peer as DiskEndpoints, name, order) },
  } as unknown as DiskEndpointsDeps);
}

const read = (server: DiskEndpoints): Promise<string> =>
  text(open(server, 'Disk.Read', { nodeId: 'a', secretId: 'b' }));

test('a disk is relayed through the server to which its node is connected', async () => {
  expect(JSON.parse(await read(serverWith({ peer: serverWith({ isConnected: true }) })))).toEqual(ORDER);
});

test('a read fails if no server has a connection to the node', async () => {
  await expect(read(serverWith({}))).rejects.toThrow('its node is not connected to a server');
});
