import { Transform } from 'node:stream';
import type { DownloadLimits } from '../download/download-request.js';

/** Counts unpacked files and bytes, to guard against decompression bombs. */
export class UnpackLimits {
  readonly #limits: Pick<DownloadLimits, 'unpackedFiles' | 'unpackedBytes'>;
  #files = 0;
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

  /** A pass-through stream that fails above the size limit. */
  meter(): Transform {
    return new Transform({
      transform: (chunk: Buffer, _encoding, done) => {
        const { unpackedBytes } = this.#limits;
        this.#bytes += chunk.length;
        if (unpackedBytes === 0 || this.#bytes <= unpackedBytes) done(null, chunk);
        else done(new Error(`the unpacked files are larger than decompression_size_limit (${unpackedBytes} bytes)`));
      },
    });
  }
}
