import { expect, test } from '@jest/globals';
import type { Http2Stream } from 'node:http2';
import { Writable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { StreamWriter } from './stream-writer.js';

const KIB = 1024;

/** A session whose window a test sets. */
class FakeSession {
  readonly state = { remoteWindowSize: 0 };
  #onPong: ((error: Error | null) => void) | undefined;

  ping(onPong: (error: Error | null) => void): void {
    this.#onPong = onPong;
  }

  /** Lets one round pass. @param error - the outcome of the pending ping */
  async grant(bytes: number, error: Error | null = null): Promise<void> {
    while (this.#onPong === undefined) await nextTurn();
    const onPong = this.#onPong;
    this.#onPong = undefined;
    this.state.remoteWindowSize = bytes;
    onPong(error);
    await nextTurn();
    this.state.remoteWindowSize = 0;
  }

  /** Starts a reply of 1 MiB. @returns also the sizes of its pieces, in KiB */
  reply({ isStalled = false } = {}): { readonly writer: StreamWriter; readonly pieces: readonly number[] } {
    const pieces: number[] = [];
    const write = (piece: Buffer, _: unknown, onSent: () => void): void => {
      pieces.push(piece.length / KIB);
      if (!isStalled) onSent();
    };
    const stream = Object.assign(new Writable({ write }), { session: this });
    const writer = new StreamWriter(stream as unknown as Http2Stream, () => undefined);
    writer.end(Buffer.alloc(1024 * KIB));
    return { writer, pieces };
  }
}

test('large messages wait for the window of the session, and share it unless their readers have stalled', async () => {
  const session = new FakeSession();
  const replies = [session.reply(), session.reply({ isStalled: true }), session.reply()];
  await session.grant(0);
  await session.grant(200 * KIB);
  expect(replies.map(({ pieces }) => pieces)).toEqual([[64, 100], [64], [64, 100]]);
});

test('a message counts in full until its last piece is sent', async () => {
  const session = new FakeSession();
  const { writer } = session.reply();
  await session.grant(900 * KIB);
  expect(writer.bufferedBytes).toBe(1024 * KIB);
  await session.grant(900 * KIB);
  expect(writer.bufferedBytes).toBe(0);
});

test('a closing session, which takes no pings, still sends its messages', async () => {
  const session = new FakeSession();
  const { pieces } = session.reply();
  await session.grant(0, new Error('cancelled'));
  expect(pieces).toEqual([64, 4]);
});
