import { snapshotInvalid } from './snapshot-invalid.js';

/** A record of a state file. */
export interface Frame {
  /** Its JSON. */
  readonly text: Buffer;
  /** Size in the file. */
  readonly bytes: number;
}

/** The first byte of a state file: an empty map in MessagePack. */
export const FILE_START = Buffer.from([0x80]);
/** MessagePack's marker for `str 32`: a string with a four-byte length. */
const STR32 = 0xdb;
/** Length of a frame's header: type, {@link STR32} and length. */
const HEAD_BYTES = 6;
/** Maximum length of a string in bytes, above any row that an engine accepts. */
const MAX_TEXT_BYTES = 300 * 1_024 * 1_024;

/** Encodes a record as Nomad's tools read it: one byte for the type, then a value in MessagePack. */
export function encodeFrame(type: number, text: string): Buffer {
  const length = Buffer.byteLength(text);
  const frame = Buffer.allocUnsafe(HEAD_BYTES + length);
  frame[0] = type;
  frame[1] = STR32;
  frame.writeUInt32BE(length, 2);
  frame.write(text, HEAD_BYTES);
  return frame;
}

/** Splits a state file into its records. @throws STATE_SNAPSHOT_INVALID */
export async function* readFrames(input: AsyncIterable<Uint8Array>): AsyncGenerator<Frame> {
  let parts: Buffer[] = [];
  let length = 0;
  let needed = FILE_START.length;
  let hasStarted = false;
  for await (const chunk of input) {
    parts.push(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength));
    length += chunk.length;
    if (length < needed) continue;
    let rest = Buffer.concat(parts);
    if (!hasStarted) {
      if (!rest.subarray(0, FILE_START.length).equals(FILE_START)) throw snapshotInvalid('it is not a Steppe snapshot');
      hasStarted = true;
      rest = rest.subarray(FILE_START.length);
    }
    for (;;) {
      needed = rest.length < HEAD_BYTES ? HEAD_BYTES : HEAD_BYTES + textLength(rest);
      if (rest.length < needed) break;
      yield { text: rest.subarray(HEAD_BYTES, needed), bytes: needed };
      rest = rest.subarray(needed);
    }
    parts = [rest];
    length = rest.length;
  }
  if (!hasStarted || length > 0) throw snapshotInvalid('it is truncated');
}

function textLength(frame: Buffer): number {
  // Snapshots of Nomad contain other values.
  if (frame[1] !== STR32) throw snapshotInvalid('it is not a Steppe snapshot');
  const length = frame.readUInt32BE(2);
  if (length > MAX_TEXT_BYTES) throw snapshotInvalid('a row is too long');
  return length;
}
