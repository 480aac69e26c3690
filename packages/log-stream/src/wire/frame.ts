/** One frame of a stream. A frame without data, event and offset is a heartbeat. */
export interface StreamFrame {
  readonly data: Uint8Array;
  /** `log` on live streams, empty on exports. */
  readonly fileEvent: string;
  /** Number of bytes in the current burst (live) or read so far (export); 0 is omitted. Not a position to resume from. */
  readonly offset: number;
  /** Only in frames that were read from the files of an allocation: the file in which `data` is at `offset`. */
  readonly file?: string;
  /** Only in frames of a task's log that were requested with times: when `data` was written, Unix milliseconds. */
  readonly timeMs?: number;
}

/** An empty object, sent every second. */
export const HEARTBEAT: Uint8Array = Buffer.from('{}');

/**
 * Encodes a frame. Nothing separates frames, not even a line feed, which existing readers cannot handle. Written by hand
 * because clients depend on the key order, omitted zeros and base64.
 */
export function encodeFrame({ data, fileEvent, offset }: StreamFrame): Uint8Array {
  const members: string[] = [];
  if (data.length > 0) {
    const base64 = Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString('base64');
    members.push(`"Data":"${base64}"`);
  }
  if (fileEvent !== '') members.push(`"FileEvent":"${fileEvent}"`);
  if (offset !== 0) members.push(`"Offset":${offset}`);
  return Buffer.from(`{${members.join(',')}}`, 'latin1');
}
