import type { ApiResponse } from '@steppe/api';
import { FrameReader } from '@steppe/log-stream';
import { errorMessage } from '@steppe/values';

/** @returns the number of bytes in the frames. @throws an `Error` for the user if the body contains anything else */
export async function copyPayloads(
  { body }: ApiResponse,
  write: (bytes: Uint8Array) => Promise<void>,
): Promise<number> {
  const reader = new FrameReader();
  let count = 0;
  try {
    for await (const chunk of body) {
      const payload = Buffer.concat(reader.push(chunk).map(({ data }) => data));
      count += payload.length;
      if (payload.length > 0) await write(payload);
    }
    reader.end();
  } catch (error) {
    throw new Error(`error monitoring logs: ${errorMessage(error)}`, { cause: error });
  }
  return count;
}
