import { createHash } from 'node:crypto';
import { reclaimBuffers } from '../heap/reclaim-buffers.js';

/**
 * Passes a stream on. It throws at the end if the content has another digest, and at once if it exceeds its size.
 * @param expected - `digest` is `sha256:<hex>`
 * @param mismatch - creates the error from a clause such as `it has 3 bytes instead of 4`
 */
export async function* verifyDigest(
  content: AsyncIterable<Uint8Array>,
  { digest, size }: { readonly digest: string; readonly size?: number },
  mismatch: (reason: string) => Error,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  let bytes = 0;
  for await (const chunk of content) {
    bytes += chunk.length;
    if (size !== undefined && bytes > size) throw mismatch(`it has more than ${size} bytes`);
    hash.update(chunk);
    reclaimBuffers(chunk.length);
    yield chunk;
  }
  if (size !== undefined && bytes < size) throw mismatch(`it has ${bytes} bytes instead of ${size}`);
  const actual = `sha256:${hash.digest('hex')}`;
  if (actual !== digest) throw mismatch(`its digest is ${actual}`);
}
