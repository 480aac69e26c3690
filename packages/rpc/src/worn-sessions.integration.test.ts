import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { rpcEndpoint, rpcStreamEndpoint } from './method/rpc-endpoint.js';
import { defineRpcMethod, defineRpcStream } from './method/rpc-method.js';
import { RPC_METRICS } from './metrics.js';
import { addressOf, TestAgents, until } from './testing/test-agents.js';
import { anyRequest } from './testing/any-request.js';

const callers = ['server', 'client'] as const;
const Echo = defineRpcMethod<number, number>('Test.Echo', { callers, schema: anyRequest });
const Count = defineRpcStream<null, number>('Test.Count', { callers, schema: anyRequest });

/** Stream ids are odd, so a session is exhausted after ten calls. */
const lastStreamId = 19;

describe('sessions that run out of stream ids', () => {
  let agents: TestAgents;
  let over = new AbortController();
  const endpoints = [
    rpcEndpoint(Echo, async (n) => n),
    rpcStreamEndpoint(Count, async function* () {
      for (let n = 0; !over.signal.aborted; n += 1) {
        yield n;
        await new Promise((resolve) => setImmediate(resolve));
      }
    }),
  ];
  beforeEach(() => {
    agents = new TestAgents();
    over = new AbortController();
  });
  afterEach(() => agents.stop());

  async function callOn(
    call: (n: number) => Promise<number>,
    stream: AsyncIterable<number>,
    sessions: () => number,
  ): Promise<void> {
    const counted: number[] = [];
    const counting = (async () => {
      for await (const n of stream) counted.push(n);
    })();
    for (let round = 0; sessions() < 5; round += 1) {
      const numbers = Array.from({ length: 7 }, (_, n) => 7 * round + n);
      expect(await Promise.all(numbers.map(call))).toEqual(numbers);
    }
    const before = counted.length;
    await until(() => counted.length > before + 10);
    over.abort();
    await counting;
    expect(counted).toEqual(Array.from(counted, (_, n) => n));
  }

  test('are replaced by the calling agent without failed calls', async () => {
    const server = await agents.server(endpoints);
    const client = agents.client({ lastStreamId });
    const address = addressOf(server);
    await callOn(
      (n) => client.call(address, Echo, n),
      client.stream(address, Count, null),
      () => agents.count(RPC_METRICS.accepted),
    );
    await until(() => agents.gauge(RPC_METRICS.sessions, { side: 'dialler', direction: 'forward' }) === 1);
  });

  test('are replaced by the called node, even for callers that still use the first session', async () => {
    const server = await agents.server([], { lastStreamId });
    await agents.link(() => [addressOf(server)], endpoints, { lastStreamId });
    await until(() => server.reverseSessions.get('node-1') !== undefined);
    const session = server.reverseSessions.get('node-1');
    if (session === undefined) throw new Error('the node is gone');
    await callOn(
      (n) => session.call(Echo, n),
      session.stream(Count, null),
      () => agents.count(RPC_METRICS.accepted),
    );
    await until(() => agents.gauge(RPC_METRICS.sessions, { side: 'listener', direction: 'reverse' }) === 1);
  });
});
