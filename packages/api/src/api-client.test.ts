import { expect, test } from '@jest/globals';
import { Readable } from 'node:stream';
import { ApiClient } from './api-client.js';
import { UnexpectedResponse } from './errors.js';

test('a program can give a client a member named namespace', () => {
  class TeamClient extends ApiClient {
    override readonly namespace: string = 'team';
  }
  expect([new ApiClient(), new ApiClient({ namespace: 'a' }), new TeamClient()].map((each) => each.namespace)).toEqual([
    'default',
    'a',
    'team',
  ]);
  expect(Object.entries(Object.assign(new ApiClient(), { namespace: 'b' }))).toEqual([['namespace', 'b']]);
});

/** Answers every request with the same JSON. */
const answering = (value: unknown): ApiClient =>
  new ApiClient({
    transport: {
      send: async () => ({
        status: 200,
        header: () => null,
        body: Readable.from([Buffer.from(JSON.stringify(value))]),
      }),
      open: () => Promise.reject(new Error('there are no sockets')),
    },
  });

test('the parameters select the type of the reply of host', async () => {
  const named = answering({ AgentID: 'a', HostData: { OS: 'linux' } });
  expect((await named.get('/v1/agent/host', { node_id: 'a' })).HostData.OS).toBe('linux');
  expect((await named.get('/v1/agent/host', { client_id: 'a' })).HostData.OS).toBe('linux');
  expect((await named.get('/v1/agent/host', { server_id: 'a', region: 'north' })).AgentID).toBe('a');
  const own = answering({ OS: 'linux' });
  expect((await own.get('/v1/agent/host')).OS).toBe('linux');
  expect((await own.get('/v1/agent/host', { stale: true })).OS).toBe('linux');
  const either = await own.get('/v1/agent/host', { node_id: undefined as string | undefined });
  // @ts-expect-error -- the ID may be missing
  expect(either.HostData).toBeUndefined();
  // @ts-expect-error -- the ID may be given
  expect(either.OS).toBe('linux');
  // @ts-expect-error -- no such parameter
  await named.get('/v1/agent/host', { node_id: 'a', regoin: 'north' });
});

test('CSI volumes never have the type of host volumes', async () => {
  const client = answering([{ CurrentWriters: 1 }]);
  expect((await client.get('/v1/volumes', { type: 'csi' }))[0]?.CurrentWriters).toBe(1);
  expect((await client.page('/v1/volumes?type=csi')).value[0]?.CurrentWriters).toBe(1);
  // @ts-expect-error -- a host volume has no writers
  void (await client.get('/v1/volumes', { type: 'host' }))[0]?.CurrentWriters;
  // @ts-expect-error -- the path selects the type of a page
  await client.page('/v1/volumes', { type: 'csi' });
});

test('the message of an error has the explanation from its header', () => {
  const header = (name: string): string | null => (name === 'x-steppe-explanation' ? 'num_schedulers: too many' : null);
  expect(new UnexpectedResponse({ status: 400, header }, 'Invalid request')).toMatchObject({
    message: 'Unexpected response code: 400 (Invalid request: num_schedulers: too many)',
    body: 'Invalid request',
  });
});
