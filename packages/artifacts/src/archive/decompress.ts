import { startProgram } from '@steppe/runtime/internal';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import type { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createBrotliDecompress, createGunzip, createInflate, createInflateRaw } from 'node:zlib';
import type { Compression } from './archive-kind.js';

/** The compressions of files, and two more that HTTP has. */
export type Coding = Compression | 'br' | 'deflate';

type Chunks = AsyncIterable<Buffer>;

const CHUNK_BYTES = 256 * 1024;

/** System programs do the formats that Node.js lacks. */
const DECODERS: Readonly<Record<Coding, (input: Chunks) => Chunks>> = {
  gz: (input) => pipeThroughZlib('gzip', createGunzip({ chunkSize: CHUNK_BYTES }), input),
  br: (input) => pipeThroughZlib('brotli', createBrotliDecompress({ chunkSize: CHUNK_BYTES }), input),
  deflate: inflate,
  bz2: (input) => pipeThroughProgram('bzip2', input),
  xz: (input) => pipeThroughProgram('xz', input),
  zst: (input) => pipeThroughProgram('zstd', input),
};

/** Undoes the codings in their order. The stream fails if the data is corrupt. */
export const decompress = (input: Chunks, codings: readonly Coding[]): Chunks =>
  codings.reduce((chunks, coding) => DECODERS[coding](chunks), input);

export async function* decompressFile(path: string, codings: readonly Coding[]): AsyncGenerator<Buffer> {
  yield* decompress(createReadStream(path, { highWaterMark: CHUNK_BYTES }), codings);
}

/** Some servers omit the zlib header, whose first byte names the method 8. */
async function* inflate(input: Chunks): AsyncGenerator<Buffer> {
  const chunks = input[Symbol.asyncIterator]();
  const first = await chunks.next();
  const start = first.done === true ? Buffer.alloc(0) : first.value;
  async function* again(): AsyncGenerator<Buffer> {
    yield start;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  yield* pipeThroughZlib('deflate', ((start[0] ?? 0) & 0x0f) === 8 ? createInflate() : createInflateRaw(), again());
}

async function* pipeThroughZlib(format: string, decoder: Transform, input: Chunks): AsyncGenerator<Buffer> {
  // A failure also destroys the decoder, and is reported below.
  pipeline(input, decoder).catch(() => undefined);
  try {
    yield* decoder;
  } catch (error) {
    const { errno, message } = error as NodeJS.ErrnoException;
    throw errno === undefined ? error : new Error(`${format}: ${message}`, { cause: error });
  }
}

async function* pipeThroughProgram(program: string, input: Chunks): AsyncGenerator<Buffer> {
  const child = startProgram(program, ['-dc'], { env: process.env, stdio: ['pipe', 'pipe', 'pipe'] });
  const ended = once(child, 'close').catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ENOENT' ? new Error(`this node has no program ${program}`) : error;
  });
  // Awaited below, unless the reader gives up first.
  ended.catch(() => undefined);
  let problem = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (problem ||= text.trim().slice(0, 1_000)));
  let inputFailure: Error | undefined;
  async function* watched(): AsyncGenerator<Buffer> {
    try {
      for await (const chunk of input) yield chunk;
    } catch (error) {
      inputFailure = error as Error;
    }
  }
  // A program that stops reading says why with its exit code.
  pipeline(watched(), child.stdin).catch(() => undefined);
  try {
    yield* child.stdout;
    const [code] = (await ended) as [number | null];
    if (inputFailure !== undefined) throw inputFailure;
    if (code !== 0) throw new Error(`${program}: ${problem || `exit code ${code}`}`);
  } finally {
    child.kill();
  }
}
