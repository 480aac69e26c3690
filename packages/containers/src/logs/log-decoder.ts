/** A piece of output. */
export interface OutputPart {
  readonly stream: 'stdout' | 'stderr';
  readonly data: Buffer;
}

/** A piece of logged output, at most one line. */
export interface LogEntry extends OutputPart {
  /** When the engine received it, in the engine's format; empty if unknown. */
  readonly time: string;
}

const HEADER_BYTES = 8;
const STDERR = 2;
const SPACE = 0x20;
/** Maximum length of the timestamp prefix of an entry. */
const MAX_TIME_LENGTH = 40;

/**
 * Demultiplexes the output of a program without a terminal, which engines send in frames with a header. A chunk may end
 * anywhere, even inside a header.
 */
export class FrameDecoder {
  #rest: Buffer = Buffer.alloc(0);

  add(chunk: Buffer): readonly OutputPart[] {
    let rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const parts: OutputPart[] = [];
    while (rest.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + rest.readUInt32BE(4);
      if (rest.length < end) break;
      parts.push({ stream: rest[0] === STDERR ? 'stderr' : 'stdout', data: rest.subarray(HEADER_BYTES, end) });
      rest = rest.subarray(end);
    }
    this.#rest = rest;
    return parts;
  }
}

/** Separates the timestamp prefix of a log entry from its data. */
export function logEntry({ stream, data }: OutputPart): LogEntry {
  const space = data.subarray(0, MAX_TIME_LENGTH).indexOf(SPACE);
  return { stream, time: data.toString('latin1', 0, Math.max(space, 0)), data: data.subarray(space + 1) };
}
