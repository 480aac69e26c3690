import { errorMessage, isSteppeError } from '@steppe/domain';
import { createTarDecoder } from 'modern-tar';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip, gzipSync } from 'node:zlib';
import { snapshotInvalid } from './snapshot-invalid.js';
import { TAR_END, tarHeader, tarPadding } from './tar-header.js';

/** The files of a snapshot: its metadata, the state, and the checksums of both. */
export const META_FILE = 'meta.json';
export const STATE_FILE = 'state.bin';
export const SUMS_FILE = 'SHA256SUMS';

/** Chunk size of gzip and gunzip, in bytes. */
const CHUNK_BYTES = 64 * 1_024;

/** A file to pack. */
export interface ArchiveFile {
  readonly name: string;
  /** Bytes, before compression. */
  readonly size: number;
  readonly content: Buffer | Compressed;
}

/** The output of gzip. */
export interface Compressed {
  readonly gzip: readonly Buffer[];
}

/** Compresses data as it arrives. @throws the reason of an abort */
export async function compress(
  data: Iterable<Buffer> | AsyncIterable<Buffer>,
  options: { readonly signal?: AbortSignal },
): Promise<Compressed> {
  const gzip: Buffer[] = [];
  const collect = async (chunks: AsyncIterable<Buffer>): Promise<void> => {
    for await (const chunk of chunks) gzip.push(chunk);
  };
  await pipeline(data, createGzip({ chunkSize: CHUNK_BYTES }), collect, options);
  return { gzip };
}

/** Packs files as a gzipped tar archive. Content that is compressed already becomes a gzip stream within the file. */
export function* archiveOf(files: readonly ArchiveFile[], { modifiedMs }: { readonly modifiedMs: number }) {
  let plain: Buffer[] = [];
  for (const { name, size, content } of files) {
    plain.push(tarHeader(name, size, modifiedMs));
    if (Buffer.isBuffer(content)) plain.push(content);
    else {
      yield gzipSync(Buffer.concat(plain));
      yield* content.gzip;
      plain = [];
    }
    plain.push(tarPadding(size));
  }
  yield gzipSync(Buffer.concat([...plain, TAR_END]));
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
