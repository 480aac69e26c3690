import type { BodyLimits } from './body.js';
import { collectBody, limitBody } from './body.js';

/** Reads a body; used once. */
interface BodySource {
  readonly whole: () => Promise<Buffer>;
  readonly stream: (limits: BodyLimits) => AsyncIterable<Uint8Array>;
}

/** The body of a request. It can be read completely any number of times, or once in chunks. */
export class CallBody {
  readonly #source: BodySource;
  #whole: Promise<Buffer> | undefined;

  constructor(source: BodySource) {
    this.#source = source;
  }

  /** @param limits - lower than the default, if this is the first read */
  whole(limits?: BodyLimits): Promise<Buffer> {
    this.#whole ??= limits === undefined ? this.#source.whole() : collectBody(this.#source.stream(limits));
    return this.#whole;
  }

  stream(limits: BodyLimits): AsyncIterable<Uint8Array> {
    return this.#whole === undefined ? this.#source.stream(limits) : limitBody(singleChunk(this.#whole), limits);
  }
}

async function* singleChunk(whole: Promise<Buffer>): AsyncGenerator<Uint8Array> {
  yield await whole;
}
