import { expect, test } from '@jest/globals';
import type { Reply } from '@steppe/http';
import { SteppeError } from '@steppe/values';
import { ApiRelay } from './api-relay.js';
import { encodeRelayHead, MAX_SHORT_BYTES } from './relay-method.js';

type Server = (body: AsyncIterable<Uint8Array>) => Promise<void>;

const failure = (code: string): Error => new SteppeError({ code }, code);

async function readText(body: AsyncIterable<Uint8Array>): Promise<string> {
  let text = '';
  for await (const chunk of body) text += Buffer.from(chunk).toString();
  return text;
}

const failsAfterBody =
  (code: string): Server =>
  async (body) => {
    await readText(body);
    throw failure(code);
  };

/** Fails while it waits for the first chunk. */
const failsEarly: Server = async (body) => {
  const chunks = body[Symbol.asyncIterator]();
  void chunks.next();
  await chunks.return?.();
  throw failure('NO_LEADER');
};

const unreachable: Server = () => Promise.reject(failure('RPC_UNREACHABLE'));

/** Sends a write to the failing servers and then a healthy one, which adds its body to `received`. */
function forward(parts: readonly string[], failing: readonly Server[], received: string[]): Promise<Reply> {
  const servers: readonly Server[] = [...failing, async (body) => void received.push(await readText(body))];
  async function* stream(server: string, ...[, , { body }]: [unknown, unknown, { body: AsyncIterable<Uint8Array> }]) {
    await servers[Number(server)]?.(body);
    yield encodeRelayHead({ status: 200, headers: {}, isEmpty: true });
  }
  const source = (async function* chunks() {
    for (const part of parts) yield Buffer.from(part);
  })();
  const call = { id: 'id', method: 'PUT', url: '/v1/jobs', hops: 0, header: () => '', bodyStream: () => source };
  const relay = new ApiRelay({ rpc: { stream } as never, nodes: undefined, knownServers: () => Object.keys(servers) });
  return relay.forward(call as never, { kind: 'known-server' });
}

test.each([
  ['has read the body', [failsAfterBody('NO_LEADER')]],
  ['is waiting for the body', [failsEarly]],
  ['is followed by other failing ones', [failsEarly, unreachable, failsAfterBody('NO_LEADER')]],
])('a write goes to the next server if a starting one %s', async (_, failing) => {
  const received: string[] = [];
  await expect(forward(['a', 'b', 'c'], failing, received)).resolves.toMatchObject({ status: 200 });
  expect(received).toEqual(['abc']);
});

test.each([
  ['may have been executed', 'RPC_UNREACHABLE', ['a']],
  ['is too large to keep', 'NO_LEADER', ['a'.repeat(2_000_000), 'b']],
])('a write that %s is not sent again', async (_, code, parts) => {
  const received: string[] = [];
  await expect(forward(parts, [failsAfterBody(code)], received)).rejects.toThrow(`rpc error: ${code}`);
  expect(received).toEqual([]);
});

/** Forwards a read to the first of two servers, which announces a short body. */
function forwardShort(parts: readonly (string | Error)[]): Promise<Reply> {
  async function* stream(server: string) {
    expect(server).toBe('first');
    yield encodeRelayHead({ status: 201, headers: { 'X-Nomad-Index': '7' }, isShort: true });
    for (const part of parts) {
      if (typeof part !== 'string') throw part;
      yield Buffer.from(part);
    }
  }
  const relay = new ApiRelay({ rpc: { stream } as never, nodes: undefined, knownServers: () => ['first', 'second'] });
  return relay.forward({ method: 'GET', hops: 0, header: () => '' } as never, { kind: 'known-server' });
}

test('a short reply is passed on in one piece', async () => {
  const headers = { 'X-Nomad-Index': '7' };
  expect(await forwardShort(['a', 'b'])).toEqual({ kind: 'bytes', status: 201, headers, body: Buffer.from('ab') });
});

test.each([
  ['is interrupted', ['a', failure('RPC_UNREACHABLE')]],
  ['exceeds the limit', ['a'.repeat(MAX_SHORT_BYTES), 'b']],
])('a short reply that %s fails, and its request is not sent again', async (_, parts) => {
  await expect(forwardShort(parts)).rejects.toThrow('failed to read a forwarded response');
});
