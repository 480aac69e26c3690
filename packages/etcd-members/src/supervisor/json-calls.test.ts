import { expect, test } from '@jest/globals';
import { Deferred } from '@steppe/runtime';
import { jsonLine } from '@steppe/runtime/internal';
import { SimClock } from '@steppe/testing';
import { Duplex } from 'node:stream';
import { JsonCalls, noCalls, type Handle } from './json-calls.js';

/** A connection whose remote end sends `input`, and reads only the first reply. */
function receiving(input: string, handle: Handle = noCalls): { calls: JsonCalls; reply: Promise<string> } {
  const reply = new Deferred<string>();
  const stream = new Duplex({ read: () => undefined, write: (chunk: Buffer) => reply.resolve(chunk.toString()) });
  stream.push(input);
  return { calls: new JsonCalls(stream, handle, { clock: new SimClock() }), reply: reply.promise };
}

const CALL = jsonLine({ id: 1, call: 'ask' });
const MEBIBYTE = 'x'.repeat(2 ** 20);

test.each([
  ['a message that is no object', 'null\n'],
  ['an endless line', MEBIBYTE.repeat(5)],
  ['calls whose replies it does not read', CALL.repeat(10)],
])('a peer that sends %s is disconnected', async (_, input) => {
  const { calls } = receiving(input, () => MEBIBYTE);
  await calls.closed;
  expect(calls.isOpen).toBe(false);
});

test('calls beyond the limit are refused', async () => {
  const { reply } = receiving(CALL.repeat(1_025), () => new Promise(() => undefined));
  expect(await reply).toContain('too many calls are running');
});

test('a connection is congested long before it is closed', () => {
  const { calls } = receiving('');
  expect(calls.isCongested).toBe(false);
  calls.notify('line', MEBIBYTE.repeat(3));
  expect([calls.isCongested, calls.isOpen]).toEqual([true, true]);
});
