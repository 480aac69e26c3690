import { describe, expect, test } from '@jest/globals';
import type { ApiRequest } from '../request/api-request.js';
import { StreamSlots } from './stream-slots.js';

/** A request with a token, which the test can end. */
function requestOf(accessorId: string) {
  const over = new AbortController();
  const caller = async () => ({ accessorId, nodeId: '' }) as Awaited<ReturnType<ApiRequest['caller']>>;
  return { request: { caller, signal: over.signal }, end: () => over.abort() };
}

describe('stream slots', () => {
  const slots = () => new StreamSlots('event', { maxPerToken: 2, maxTotal: 3 });

  test('are limited per token and in total', async () => {
    const few = slots();
    for (const token of ['a', 'a', 'b']) await few.take(requestOf(token).request);
    const full = { code: 'STREAMS_FULL', message: 'the agent has reached its limit of 3 open event streams' };
    await expect(few.take(requestOf('c').request)).rejects.toMatchObject(full);
    const own = slots();
    for (const token of ['a', 'a']) await own.take(requestOf(token).request);
    await expect(own.take(requestOf('a').request)).rejects.toMatchObject({
      message: 'this token has reached its limit of 2 open event streams',
    });
    await own.take(requestOf('b').request);
    expect(own.total).toBe(3);
  });

  test('are released once, however the stream ends', async () => {
    const few = slots();
    const first = requestOf('a');
    const second = requestOf('a');
    const release = await few.take(first.request);
    await few.take(second.request);
    release();
    first.end();
    release();
    expect(few.total).toBe(1);
    second.end();
    expect(few.total).toBe(0);
    for (let i = 0; i < 2; i += 1) await few.take(requestOf('a').request);
    expect(few.total).toBe(2);
  });

  test('are not used by requests that have already ended', async () => {
    const few = slots();
    const gone = requestOf('a');
    gone.end();
    const release = await few.take(gone.request);
    release();
    expect(few.total).toBe(0);
  });

  test('are only limited in total if ACLs are disabled', async () => {
    const few = slots();
    for (let i = 0; i < 3; i += 1) await few.take(requestOf('acls-disabled').request);
    await expect(few.take(requestOf('acls-disabled').request)).rejects.toMatchObject({ code: 'STREAMS_FULL' });
  });
});
