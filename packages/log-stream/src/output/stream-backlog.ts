import { openSync, type WriteStream } from 'node:fs';
import type { Writable } from 'node:stream';
import { BlockingWriter, pauseThread } from './exit-flush.js';
import type { Chunk, SharedStream } from './shared-stream.js';

/** Node.js has no documented way to get at what a stream has not written. Without these members, nothing is flushed. */
interface Internals {
  readonly writableBuffer?: readonly Chunk[];
  readonly _handle?: { readonly writeQueueSize?: number; setBlocking?(isBlocking: boolean): void } | null;
  readonly fd?: number | null;
  readonly flags?: string;
  readonly mode?: number;
  readonly start?: number;
}

/** Time for the thread pool to finish an open or a write, whose end only the event loop could report. */
const SETTLE_MS = 100;

/**
 * @returns a function for the exit, which writes what the reader of standard output or error has not taken.
 * It can be called again after more writes.
 */
export function watchStdioBacklog(stream: Writable & Internals, fd: number, shared: SharedStream): () => void {
  const writer = new BlockingWriter(fd);
  const takeWaiting = createTaker(stream);
  return () => {
    if (stream.writableLength === 0) return;
    // libuv only tells how many bytes of the passed chunks are left.
    const left = stream._handle?.writeQueueSize ?? 0;
    const rest = joined(left > 0 ? (shared.passed ?? []) : []).subarray(-left);
    shared.passed = [];
    writer.write(Buffer.concat([rest, takeWaiting()]));
    // Node.js prints an uncaught exception after this, and would lose it to the pipe that is now full.
    if (fd === 2) stream._handle?.setBlocking?.(true);
  };
}

/** The same for the stream of a file, which may not be open yet. */
export function watchFileBacklog(stream: WriteStream & Internals): () => void {
  let writer: BlockingWriter | undefined;
  const takeWaiting = createTaker(stream);
  return () => {
    if (stream.writableLength === 0 || stream.destroyed || stream.start !== undefined) return;
    if (writer === undefined) pauseThread(SETTLE_MS);
    writer ??= new BlockingWriter(stream.fd ?? openSync(stream.path, stream.flags ?? 'a', stream.mode));
    writer.write(takeWaiting());
  };
}

/** A standard stream of a worker waits until the parent asks for more. Node.js 20 drops what still waits at the exit. */
export function sendWorkerBacklog(stream: Writable): void {
  const ask = Object.getOwnPropertySymbols(Object.getPrototypeOf(stream)).find(
    ({ description }) => description === 'kStdioWantsMoreDataCallback',
  );
  if (ask !== undefined) (Reflect.get(stream, ask) as () => void).call(stream);
}

/** Returns each waiting chunk once. They stay in the stream, which makes no more progress. */
function createTaker(stream: Internals): () => Buffer {
  let taken = 0;
  return () => {
    const chunks = stream.writableBuffer?.slice(taken) ?? [];
    taken += chunks.length;
    return joined(chunks);
  };
}

const joined = (chunks: readonly Chunk[]): Buffer =>
  Buffer.concat(
    chunks.map(({ chunk, encoding }) => (typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk)),
  );
