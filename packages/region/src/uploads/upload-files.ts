import { UPLOAD_DIGEST } from '@steppe/domain/internal';
import { makeDirectoryDurably, replaceFile, verifyDigest } from '@steppe/runtime/internal';
import { isSteppeError } from '@steppe/values';
import { createReadStream, existsSync, mkdtempSync, statSync } from 'node:fs';
import { readdir, rm, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { regionError } from '../errors.js';

/** Identifies the content of an upload. Namespaces with the same content share one file. */
export interface UploadContent {
  readonly digest: string;
  readonly size: number;
}

const UNFINISHED = '.unfinished';
const SETTLED_MS = 20;
const READ_BYTES = 256 * 1_024;
/** Uploads share their disk with the state, which must not run out of space. */
const RESERVED_BYTES = 256 * 1_024 * 1_024;
/**
 * A command that cleans a full disk first uploads its helper, so small uploads may borrow a little of the reserve.
 */
const SMALL_UPLOADS = { maxBytes: 128 * 1_024, maxCount: 32, reservedBytes: 4 * 1_024 * 1_024 };

/** The content of uploads on this server's disk. A file is named after its digest once it is verified and flushed. */
export class UploadFiles {
  readonly #isTemporary: boolean;
  #directory: string | undefined;
  #writes = 0;
  #incomingBytes = 0;
  /** The small uploads that were admitted since the reserve was last seen intact. */
  #borrowers = 0;

  /** @param directory - `undefined` for a temporary one, which `close` removes */
  constructor(directory: string | undefined) {
    this.#directory = directory;
    this.#isTemporary = directory === undefined;
  }

  /** Removes the writes that a crash has interrupted. */
  async open(): Promise<void> {
    const unfinished = (await this.#readNames()).filter((name) => name.endsWith(UNFINISHED));
    for (const name of unfinished) await rm(join(this.#directory ?? '', name), { force: true });
  }

  async close(): Promise<void> {
    if (this.#isTemporary && this.#directory !== undefined) await rm(this.#directory, { recursive: true, force: true });
  }

  async listDigests(): Promise<ReadonlySet<string>> {
    const digests = (await this.#readNames()).map((name) => name.replace('-', ':'));
    return new Set(digests.filter((digest) => UPLOAD_DIGEST.test(digest)));
  }

  has(digest: string): boolean {
    return this.#directory !== undefined && existsSync(this.#resolve(digest));
  }

  /** A text that changes with the file; `undefined` if it is missing, or so new that a change could have the same time. */
  readStamp(digest: string): string | undefined {
    const stats = this.has(digest) ? statSync(this.#resolve(digest), { throwIfNoEntry: false }) : undefined;
    if (stats === undefined || Math.abs(Date.now() - stats.ctimeMs) < SETTLED_MS) return undefined;
    return `${stats.ino} ${stats.size} ${stats.ctimeMs}`;
  }

  /** @throws UPLOAD_INVALID, UPLOAD_NO_SPACE, and what `chunks` throws; nothing is left then */
  async write(content: UploadContent, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const path = this.#resolve(content.digest);
    await makeDirectoryDurably(dirname(path), 0o700);
    const { bavail, bsize } = await statfs(dirname(path));
    this.#admit(content.size, bavail * bsize - this.#incomingBytes - content.size);
    this.#incomingBytes += content.size;
    this.#writes += 1;
    try {
      const verified = verifyDigest(chunks, content, (reason) => regionError('UPLOAD_INVALID', reason));
      await replaceFile(path, verified, { temporary: `${path}.${this.#writes}${UNFINISHED}` });
    } finally {
      this.#incomingBytes -= content.size;
    }
  }

  /** @throws UPLOAD_CORRUPT at the end of a corrupt file, which is removed so that a good copy replaces it */
  async *read({ digest, size }: UploadContent): AsyncGenerator<Uint8Array> {
    try {
      const file = createReadStream(this.#resolve(digest), { highWaterMark: READ_BYTES });
      yield* verifyDigest(file, { digest, size }, (reason) => regionError('UPLOAD_CORRUPT', reason));
    } catch (error) {
      if (isSteppeError(error, 'UPLOAD_CORRUPT')) await this.remove(digest);
      throw error;
    }
  }

  remove(digest: string): Promise<void> {
    return rm(this.#resolve(digest), { force: true });
  }

  /** @param leftBytes - the free space that the upload would leave @throws UPLOAD_NO_SPACE */
  #admit(size: number, leftBytes: number): void {
    const { maxBytes, maxCount, reservedBytes } = SMALL_UPLOADS;
    if (leftBytes >= RESERVED_BYTES) this.#borrowers = 0;
    else if (size <= maxBytes && this.#borrowers < maxCount && leftBytes >= reservedBytes) this.#borrowers += 1;
    else throw regionError('UPLOAD_NO_SPACE', "the server's disk is nearly full");
  }

  #resolve(digest: string): string {
    this.#directory ??= mkdtempSync(join(tmpdir(), 'steppe-uploads-'));
    return join(this.#directory, digest.replace(':', '-'));
  }

  async #readNames(): Promise<readonly string[]> {
    return this.#directory !== undefined && existsSync(this.#directory) ? readdir(this.#directory) : [];
  }
}
