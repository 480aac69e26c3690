import { logStreamError } from '../errors.js';
import type { StreamFrame } from './frame.js';

/**
 * Decodes a stream: pass it the body as it arrives, and it returns the frames. Independent of the encoder: it finds the end
 * of each object by its braces, and accepts whitespace between objects and any order of keys.
 */
export class FrameReader {
  readonly #decoder = new TextDecoder();
  readonly #maxFrameLength: number;
  #pending = '';

  /**
   * @param options - `maxFrameLength`: maximum length of a frame in characters; default 1 Mi, because the remote side is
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
    this.#pending += this.#decoder.decode(bytes, { stream: true });
    const frames: StreamFrame[] = [];
    for (;;) {
      this.#pending = this.#pending.trimStart();
      if (this.#pending !== '' && !this.#pending.startsWith('{')) {
        if (frames.length > 0) return frames;
        throw this.#invalid(this.#pending);
      }
      const end = objectEnd(this.#pending);
      if (end === undefined) break;
      frames.push(this.#parse(this.#pending.slice(0, end)));
      this.#pending = this.#pending.slice(end);
    }
    if (this.#pending.length > this.#maxFrameLength) throw this.#invalid(this.#pending);
    return frames;
  }

  /** Marks the end of the body. @throws STREAM_FRAME_INVALID if it ended within a frame */
  end(): void {
    if (this.#pending.trim() !== '') throw this.#invalid(this.#pending);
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

/** The end of the object at the start of `text`; `undefined` if it is incomplete. */
function objectEnd(text: string): number | undefined {
  let depth = 0;
  let inString = false;
  for (let i = 0; i < text.length; i += 1) {
    const char = text[i];
    if (inString) {
      if (char === '\\') i += 1;
      else if (char === '"') inString = false;
    } else if (char === '"') inString = true;
    else if (char === '{') depth += 1;
    else if (char === '}') {
      depth -= 1;
      if (depth === 0) return i + 1;
    }
  }
  return undefined;
}
