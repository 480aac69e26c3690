import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { addressOf, TestAgents } from '../testing/test-agents.js';
import type { RpcRequestSchema } from './request-schema.js';
import { rpcEndpoint, rpcStreamEndpoint } from './rpc-endpoint.js';
import { defineRpcMethod, defineRpcStream } from './rpc-method.js';

const schema: RpcRequestSchema<{ n: number }> = {
  '~standard': {
    validate: (value) => {
      const { n } = value as { n: unknown };
      return typeof n === 'number'
        ? { value: { n } }
        : { issues: [{ message: `got ${String(n)}`, path: [{ key: 'n' }] }] };
    },
  },
};
const Echo = defineRpcMethod<{ n: number }, unknown>('Test.Echo', { callers: ['client'], schema });
const Echoes = defineRpcStream<{ n: number }, unknown>('Test.Echoes', { callers: ['client'], schema });
const endpoints = [
  rpcEndpoint(Echo, async (request) => request),
  rpcStreamEndpoint(Echoes, async function* (request) {
    yield request;
  }),
];

let agents: TestAgents;
beforeEach(() => {
  agents = new TestAgents();
});
afterEach(() => agents.stop());

test('handlers of calls and streams get the output of the schema, or are not called', async () => {
  const address = addressOf(await agents.server(endpoints));
  const client = agents.client();
  for (const send of [
    (request: object) => client.call(address, Echo, request as never),
    async (request: object) => {
      for await (const item of client.stream(address, Echoes, request as never)) return item;
      return undefined;
    },
  ]) {
    await expect(send({ n: 1, extra: true })).resolves.toEqual({ n: 1 });
    await expect(send({ n: `a\n${'b'.repeat(10_000)}` })).rejects.toMatchObject({
      code: 'RPC_MESSAGE_INVALID',
      message: expect.stringMatching(/^rpc: the request of Test.Echo(es)? is invalid: n: got a b{1,300}$/),
    });
  }
});

test('a listener refuses methods that clients may call without a schema', async () => {
  const unchecked = [
    ...endpoints,
    rpcEndpoint(defineRpcMethod<null, null>('Test.Trusted', { callers: ['server'] }), async () => null),
    // @ts-expect-error -- code without types can leave the schema out
    rpcEndpoint(defineRpcMethod<null, null>('Test.Open', { callers: ['server', 'client'] }), async () => null),
  ];
  await expect(agents.server(unchecked)).rejects.toThrow(/requests: Test.Open$/);
});
