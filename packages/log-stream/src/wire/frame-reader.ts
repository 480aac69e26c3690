import { ObjectSplitter } from '@steppe/values/text/internal';
import { logStreamError } from '../errors.js';
import type { StreamFrame } from './frame.js';

/**
 * Decodes a stream: pass it the body as it arrives, and it returns the frames. Independent of the encoder: it finds the end
 * of each object by its braces, and accepts whitespace between objects and any order of keys.
 */
export class FrameReader {
  readonly #splitter = new ObjectSplitter();
  readonly #maxFrameLength: number;

  /**
   * @param options - `maxFrameLength`: maximum length of a frame in bytes; default 1 MiB, because the remote side is
   * not trusted
   */
  constructor({ maxFrameLength = 1_048_576 }: { readonly maxFrameLength?: number } = {}) {
    this.#maxFrameLength = maxFrameLength;
  }

  /**
   * @returns the completed frames, including heartbeats
   * @throws STREAM_FRAME_INVALID with the text found instead of a frame; agents append the text of a late error. Frames
   * before it are returned first, and the next call of this method or {@link end} throws
   */
  push(bytes: Uint8Array): StreamFrame[] {
    const splitter = this.#splitter;
    const frames = splitter.push(bytes).map((text) => this.#parse(text));
    const isInvalid = splitter.restLength > this.#maxFrameLength || (splitter.isForeign && frames.length === 0);
    if (isInvalid) throw this.#invalid(splitter.rest);
    return frames;
  }

  /** Marks the end of the body. @throws STREAM_FRAME_INVALID if it ended within a frame */
  end(): void {
    if (this.#splitter.restLength > 0) throw this.#invalid(this.#splitter.rest);
  }

  #parse(text: string): StreamFrame {
    let value: unknown;
    try {
      value = JSON.parse(text);
    } catch {
      throw this.#invalid(text);
    }
    const { Data = '', File, FileEvent = '', Offset = 0, Time } = value as Readonly<Record<string, unknown>>;
    if (typeof Data !== 'string' || typeof FileEvent !== 'string' || typeof Offset !== 'number')
      throw this.#invalid(text);
    const timeMs = typeof Time === 'string' ? Date.parse(Time) : Number.NaN;
    return {
      data: Buffer.from(Data, 'base64'),
      fileEvent: FileEvent,
      offset: Offset,
      ...(typeof File === 'string' && { file: File }),
      ...(!Number.isNaN(timeMs) && { timeMs }),
    };
  }

  #invalid(text: string): Error {
    const excerpt = text.slice(0, 200);
    return logStreamError({ code: 'STREAM_FRAME_INVALID', text: excerpt }, `invalid stream frame: ${excerpt}`);
  }
}
