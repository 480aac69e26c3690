import { client } from '../../data/client.js';
import { deadlineSignal } from '../../data/deadline.js';
import type { Chunk } from './log-cursor.js';
import type { LogAddress } from './log-feed.js';

/** A silent node must not hold one of the browser's few connections for long, milliseconds. */
const TIMEOUT_MS = 10_000;

export const bytesOf = (base64: string): Uint8Array =>
  Uint8Array.from(atob(base64), (character) => character.codePointAt(0) ?? 0);

/** Reads the last bytes of a task's log. */
export async function readLogEnd(
  { allocationId: id, task, type }: LogAddress,
  bytes: number,
  leave: AbortSignal,
): Promise<readonly Chunk[]> {
  const signal = deadlineSignal(TIMEOUT_MS, leave);
  const query = { id, task, type, origin: 'end', offset: bytes } as const;
  const chunks: Chunk[] = [];
  let size = 0;
  try {
    const frames = client.stream('/v1/client/fs/logs/{id}', query, { signal });
    for await (const { Data = '', File = '', Offset = 0 } of frames) {
      if (Data === '') continue;
      const chunk = { file: Number(File.slice(File.lastIndexOf('.') + 1)), offset: Offset, bytes: bytesOf(Data) };
      chunks.push(chunk);
      size += chunk.bytes.length;
      // The reply never ends if the task writes faster than this reads.
      if (size > 2 * bytes) break;
    }
  } catch (error) {
    throw signal.aborted && !leave.aborted ? new Error('The node is not responding.') : error;
  }
  return chunks;
}
