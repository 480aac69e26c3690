import type { DownloadLimits } from '../download/download-request.js';

/** Directories do not count as files, but cannot be unbounded if files are not. */
const DIRECTORIES_ALLOWED = 65_536;

/** Counts unpacked files and bytes, to guard against decompression bombs. */
export class UnpackLimits {
  readonly #limits: Pick<DownloadLimits, 'unpackedFiles' | 'unpackedBytes'>;
  #files = 0;
  #directories = 0;
  #bytes = 0;

  constructor(limits: Pick<DownloadLimits, 'unpackedFiles' | 'unpackedBytes'>) {
    this.#limits = limits;
  }

  get files(): number {
    return this.#files;
  }

  /** @param where - names what contains the file. @throws an `Error` if there are too many files */
  addFile(where: string): void {
    const { unpackedFiles } = this.#limits;
    this.#files += 1;
    if (unpackedFiles > 0 && this.#files > unpackedFiles) {
      throw new Error(`${where} contains too many files: ${this.#files} > ${unpackedFiles}`);
    }
  }

  /** @throws an `Error` if there are too many directories */
  addDirectory(): void {
    const { unpackedFiles } = this.#limits;
    const allowed = Math.max(unpackedFiles, DIRECTORIES_ALLOWED);
    this.#directories += 1;
    if (unpackedFiles > 0 && this.#directories > allowed) {
      throw new Error(`the archive contains more than ${allowed} directories`);
    }
  }

  /** @throws an `Error` above the size limit */
  addBytes(count: number): void {
    const { unpackedBytes } = this.#limits;
    this.#bytes += count;
    if (unpackedBytes > 0 && this.#bytes > unpackedBytes) {
      throw new Error(`the unpacked files are larger than decompression_size_limit (${unpackedBytes} bytes)`);
    }
  }

  /** Passes a stream on, and fails above the size limit. */
  async *meter(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      this.addBytes(chunk.length);
      yield chunk;
    }
  }
}
