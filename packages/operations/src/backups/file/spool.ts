import { createCipheriv, createDecipheriv, createHash, randomBytes } from 'node:crypto';
import { open, rm } from 'node:fs/promises';

/** A stream that has been stored, and can be read any number of times. */
export interface Spool {
  readonly size: number;
  /** The SHA-256 of the stream as it arrived, hexadecimal. The spool itself does not detect damage. */
  readonly digest: string;
  readonly open: () => AsyncIterable<Uint8Array>;
}

const CIPHER = 'aes-256-ctr';
const CHUNK_BYTES = 64 * 1_024;

/**
 * Keeps a stream on disk while `use` runs. The file is unlinked at once and its key exists only in memory, so that not
 * even a killed process leaves a file or plaintext behind.
 */
export async function withSpool<T>(
  path: string,
  input: AsyncIterable<Uint8Array>,
  use: (spool: Spool) => Promise<T>,
): Promise<T> {
  const [key, iv] = [randomBytes(32), randomBytes(16)];
  await rm(path, { force: true });
  const file = await open(path, 'wx+', 0o600);
  async function* read(): AsyncGenerator<Uint8Array> {
    const decipher = createDecipheriv(CIPHER, key, iv);
    const buffer = Buffer.alloc(CHUNK_BYTES);
    for (let position = 0; ; ) {
      const { bytesRead } = await file.read({ buffer, position });
      if (bytesRead === 0) return;
      position += bytesRead;
      yield decipher.update(buffer.subarray(0, bytesRead));
    }
  }
  try {
    await rm(path);
    const cipher = createCipheriv(CIPHER, key, iv);
    const hash = createHash('sha256');
    let size = 0;
    for await (const chunk of input) {
      hash.update(chunk);
      size += chunk.length;
      await file.writeFile(cipher.update(chunk));
    }
    return await use({ size, digest: hash.digest('hex'), open: read });
  } finally {
    await file.close();
  }
}
