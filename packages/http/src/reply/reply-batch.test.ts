import { expect, jest, test } from '@jest/globals';
import { EventEmitter } from 'node:events';
import type { ServerResponse } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ReplyBatch } from './reply-batch.js';

function batchWith(...bodies: readonly string[]) {
  const sent: string[] = [];
  const destroy = jest.fn();
  const end = (body: string): void => {
    if (body === 'fails') throw new Error('the middleware has failed');
    sent.push(body);
  };
  const res = Object.assign(new EventEmitter(), {
    end,
    destroy,
    req: { socket: { encrypted: true } },
  }) as unknown as ServerResponse;
  const batch = new ReplyBatch(0);
  for (const body of bodies) batch.end(res, body);
  return { batch, res, sent, destroy };
}

test('sends the first reply at once, the others at the end of the turn, and late ones at once', async () => {
  const { batch, res, sent } = batchWith('a', 'b', 'c');
  expect(batch.join(1)).toBe(batch);
  expect(sent).toEqual(['a']);
  await nextTurn();
  batch.end(res, 'late');
  expect(sent).toEqual(['a', 'b', 'c', 'late']);
  expect(batch.join(1)).not.toBe(batch);
});

test('with TLS, the others follow as soon as the first write is complete', () => {
  const { res, sent } = batchWith('a', 'b');
  res.emit('finish');
  expect(sent).toEqual(['a', 'b']);
});

test('a long turn has several batches', async () => {
  const { batch, sent } = batchWith('a', 'b');
  expect(batch.join(3)).not.toBe(batch);
  expect(sent).toEqual(['a', 'b']);
  await nextTurn();
  expect(sent).toEqual(['a', 'b']);
});

test('a reply that cannot be sent closes only its own connection', async () => {
  const { sent, destroy } = batchWith('a', 'fails', 'c');
  await nextTurn();
  expect(sent).toEqual(['a', 'c']);
  expect(destroy).toHaveBeenCalledTimes(1);
});
