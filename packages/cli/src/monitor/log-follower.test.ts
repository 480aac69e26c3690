import { expect, test } from '@jest/globals';
import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { LogFollower } from './log-follower.js';

test('waits for a node that is restarting, but not for one that refuses it', async () => {
  const refusal = (status: number, code: string): unknown =>
    Object.assign(Object.create(UnexpectedResponse.prototype) as object, { status, code, message: code });
  const events = (id: number) => ({
    header: () => 'text/event-stream',
    body: [Buffer.from(`id: ${id}\ndata: ${id}\n\n`)],
  });
  const replies = [events(1), refusal(404, 'NODE_UNREACHABLE'), events(2), refusal(403, 'PERMISSION_DENIED')];
  const download = async () => {
    const reply = replies.shift();
    return reply instanceof UnexpectedResponse ? Promise.reject(reply) : reply;
  };
  let printed = '';
  const follower = new LogFollower({ download } as unknown as ApiClient, {
    query: {},
    isPlain: false,
    isFollowing: true,
    signal: new AbortController().signal,
    onLines: async (lines) => void (printed += Buffer.from(lines).toString()),
    onNotice: () => undefined,
  });
  await expect(follower.run()).rejects.toThrow('PERMISSION_DENIED');
  expect(printed).toBe('1\n2\n');
});
