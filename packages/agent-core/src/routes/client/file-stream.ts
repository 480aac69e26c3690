import type { FileFrame } from '@steppe/client';
import { stream, type ByteSink, type Reply } from '@steppe/http';
import type { Clock } from '@steppe/runtime';
import { reclaimBuffers } from '@steppe/runtime/internal';
import { encodeJson } from '@steppe/values';

/** Interval of heartbeats to a waiting reader, milliseconds. */
const HEARTBEAT_MS = 10_000;
const HEARTBEAT = Buffer.from('{}');

interface FrameOptions {
  /** Whether the reader expects no end, so that any end tells it of an interruption. */
  readonly follow: boolean;
  readonly clock: Clock;
}

/** Streams bytes with backpressure. They have no way to carry an error, so that breaks the response. */
export function byteStream(open: (signal: AbortSignal) => AsyncIterable<Uint8Array>, follow = false): Reply {
  return {
    kind: 'stream',
    headers: { 'Content-Type': 'text/plain' },
    breaksOnError: true,
    run: (sink, { signal }) => pump(open(signal), sink, { signal, follow }),
  };
}

/** Streams files, either as frames with heartbeats or as plain content. Nothing separates the frames, as in Nomad. */
export function followed(
  open: (signal: AbortSignal) => AsyncIterable<FileFrame>,
  { plain, ...options }: FrameOptions & { readonly plain: boolean },
): Reply {
  return plain ? byteStream((signal) => extractData(open(signal)), options.follow) : frameStream(open, options);
}

/** Tells a reader that resumes in the log file `number` if the numbers have begun again, so that it skips nothing. */
export async function* markReset(frames: AsyncIterable<FileFrame>, number = 0): AsyncGenerator<FileFrame> {
  let isFirst = true;
  for await (const frame of frames) {
    if (isFirst && Number(frame.file.split('.').at(-1)) < number) {
      yield { ...frame, data: Buffer.alloc(0), fileEvent: 'file truncated' };
    }
    isFirst = false;
    yield frame;
  }
}

function frameStream(open: (signal: AbortSignal) => AsyncIterable<FileFrame>, { follow, clock }: FrameOptions): Reply {
  return stream('application/json', async (sink, { signal }) => {
    const beat = clock.setTicker(HEARTBEAT_MS, () => void sink.write(HEARTBEAT));
    try {
      await pump(encodeFrames(open(signal)), sink, { signal, follow });
    } finally {
      beat.cancel();
    }
  });
}

async function* extractData(frames: AsyncIterable<FileFrame>): AsyncGenerator<Uint8Array> {
  for await (const { data } of frames) if (data.length > 0) yield data;
}

async function* encodeFrames(frames: AsyncIterable<FileFrame>): AsyncGenerator<Uint8Array> {
  for await (const { file, offset, data, fileEvent, timeMs } of frames) {
    const event = fileEvent === '' ? {} : { FileEvent: fileEvent };
    const time = timeMs === undefined ? {} : { Time: new Date(timeMs).toISOString().replace('.000', '') };
    const rest = Buffer.from(`",${encodeJson({ File: file, ...event, Offset: offset, ...time }).slice(1)}`);
    // Base64 needs no escapes and is ASCII, so it is written without a pass of the JSON or UTF-8 encoder.
    const start = `{"Data":"${data.toString('base64')}`;
    const frame = Buffer.allocUnsafe(start.length + rest.length);
    frame.set(rest, frame.write(start, 'latin1'));
    yield frame;
  }
}

async function pump(
  chunks: AsyncIterable<Uint8Array>,
  sink: ByteSink,
  { signal, follow }: { readonly signal: AbortSignal; readonly follow: boolean },
): Promise<void> {
  for await (const chunk of chunks) {
    if (signal.aborted) break;
    reclaimBuffers(chunk.length);
    if (!sink.write(chunk)) await waitForDrain(sink, signal);
  }
  // The reader would take a regular end for the end of the file.
  if (!follow) signal.throwIfAborted();
}

function waitForDrain(sink: ByteSink, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const go = (): void => {
      signal.removeEventListener('abort', go);
      resolve();
    };
    sink.onDrain(go);
    signal.addEventListener('abort', go, { once: true });
  });
}
