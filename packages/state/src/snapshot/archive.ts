import { errorMessage, isSteppeError } from '@steppe/values';
import { createTarDecoder, createTarPacker } from 'modern-tar';
import { Readable, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { constants, createGunzip, createGzip } from 'node:zlib';
import { snapshotInvalid } from './snapshot-invalid.js';

/** The files of a snapshot: its metadata, the state, and the checksums of both. */
export const META_FILE = 'meta.json';
export const STATE_FILE = 'state.bin';
export const SUMS_FILE = 'SHA256SUMS';

/** Chunk size of gzip and gunzip, in bytes. */
const CHUNK_BYTES = 64 * 1_024;

/** A file to pack. */
export interface ArchiveFile {
  readonly name: string;
  /** Length of the content, in bytes. */
  readonly size: number;
  readonly content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
}

/**
 * Buffers a stream in memory, compressed.
 * @returns the same bytes, which can be read once
 * @throws the reason of an abort
 */
export async function spool(
  data: AsyncIterable<Buffer>,
  options: { readonly signal?: AbortSignal },
): Promise<AsyncIterable<Uint8Array>> {
  const compressed: Buffer[] = [];
  const collect = async (chunks: AsyncIterable<Buffer>): Promise<void> => {
    for await (const chunk of chunks) compressed.push(chunk);
  };
  await pipeline(data, createGzip({ chunkSize: CHUNK_BYTES, level: constants.Z_BEST_SPEED }), collect, options);
  return Readable.from(compressed).pipe(createGunzip({ chunkSize: CHUNK_BYTES }));
}

/** Streams files to `out` as a gzipped tar archive, and ends it. @throws the error of `out`; the reason of an abort */
export async function writeArchive(
  files: readonly ArchiveFile[],
  out: Writable,
  { modifiedMs, ...options }: { readonly modifiedMs: number; readonly signal?: AbortSignal },
): Promise<void> {
  const { readable, controller } = createTarPacker();
  const pack = async (): Promise<void> => {
    for (const { name, size, content } of files) {
      const body = controller.add({ name, size, mode: 0o600, mtime: new Date(modifiedMs) }).getWriter();
      for await (const chunk of content) await body.write(chunk);
      await body.close();
    }
    controller.finalize();
  };
  // The pipeline reports the error.
  const packed = pack().catch((error: unknown) => controller.error(error));
  await Promise.all([
    packed,
    pipeline(Readable.fromWeb(readable), createGzip({ chunkSize: CHUNK_BYTES }), out, options),
  ]);
}

/** The gzip magic number. */
const MAGIC = [0x1f, 0x8b];

/** Whether a file that begins like this is a gzipped archive. */
export const isArchive = (start: Uint8Array): boolean => MAGIC.every((byte, i) => start[i] === byte);

/**
 * Unpacks a gzipped tar archive.
 * @param read - called with each file in turn; must consume all of it
 * @throws STATE_SNAPSHOT_INVALID if the archive is corrupt; any error of `read`
 */
export async function readArchive(
  input: AsyncIterable<Uint8Array>,
  read: (name: string, content: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<void> {
  const { readable, writable } = createTarDecoder({ strict: true });
  const writer = writable.getWriter();
  const stop = new AbortController();
  const unzipped = async (source: AsyncIterable<Uint8Array>): Promise<void> => {
    for await (const chunk of source) await writer.write(chunk);
    await writer.close();
  };
  // The loop below receives the error.
  const fed = pipeline(input, createGunzip({ chunkSize: CHUNK_BYTES }), unzipped, stop).catch((error: unknown) =>
    writer.abort(error),
  );
  try {
    for await (const { header, body } of readable) await read(header.name, body);
  } catch (error) {
    stop.abort();
    throw isSteppeError(error) ? error : snapshotInvalid(errorMessage(error));
  } finally {
    await fed.catch(() => undefined);
  }
}
