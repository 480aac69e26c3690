import { ChunkReader } from '../streams/chunk-reader.js';

export const BLOCK = 512;

/** The number of bytes that fill the last block of some data. */
export const paddingOf = (size: number): number => (BLOCK - (size % BLOCK)) % BLOCK;

export const corrupt = (reason: string): Error => new Error(`the tar archive is corrupt: ${reason}`);

export class TarInput extends ChunkReader {
  constructor(chunks: AsyncIterator<Buffer>) {
    super(chunks, () => new Error('the tar archive is truncated'));
  }
}
