import { expect, test } from '@jest/globals';
import type { FileFrame } from '@steppe/client';
import { encodeReply } from '@steppe/http/internal';
import { SimClock } from '@steppe/testing';
import { buffer } from 'node:stream/consumers';
import { followed } from './file-stream.js';

test.each([
  [false, 'the agent is stopping'],
  [true, undefined],
])('with follow=%p, an interrupted stream of frames ends with the error %p', async (follow, message) => {
  const stopping = new AbortController();
  async function* frames() {
    yield { file: 'a', offset: 0, data: Buffer.from('é'), fileEvent: '' } as const;
    stopping.abort(new Error('the agent is stopping'));
  }
  const reply = followed(frames, { plain: false, follow, clock: new SimClock() });
  if (reply.kind !== 'stream') throw new Error('not a stream');
  const sent: string[] = [];
  const sink = { write: (bytes: Uint8Array) => sent.push(Buffer.from(bytes).toString()) > 0, onDrain: () => undefined };
  const failure = await reply.run(sink, stopping).catch((error: unknown) => (error as Error).message);
  expect([sent, failure]).toEqual([['{"Data":"w6k=","File":"a","Offset":0}'], message]);
});

test.each([false, true])(
  'with follow=%p, a read error breaks plain content on its way to another agent',
  async (follow) => {
    async function* frames(): AsyncGenerator<FileFrame> {
      yield { file: 'a', offset: 0, data: Buffer.from('a'), fileEvent: '' };
      throw new Error('the disk has failed');
    }
    const reply = followed(frames, { plain: true, follow, clock: new SimClock() });
    const { body } = encodeReply(reply, { pretty: false, signal: () => new AbortController().signal });
    await expect(buffer(body)).rejects.toThrow('the disk has failed');
  },
);
