import type { Clock } from '@steppe/runtime';
import { TimeSlicer } from '@steppe/runtime';

/** Pieces to take between two looks at the clock. */
const BATCH = 128;

/** Joins many small pieces of text as UTF-8, yielding to the event loop every few milliseconds. */
export async function joinInSlices(pieces: Iterable<string>, clock: Clock): Promise<Buffer> {
  const slices = new TimeSlicer(clock);
  const parts: Buffer[] = [];
  let text = '';
  let count = 0;
  for (const piece of pieces) {
    text += piece;
    if ((count += 1) % BATCH !== 0) continue;
    parts.push(Buffer.from(text));
    text = '';
    if (slices.isOver) await slices.next();
  }
  parts.push(Buffer.from(text));
  // `Buffer.concat` would copy tens of megabytes in one step.
  const whole = Buffer.allocUnsafeSlow(parts.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const part of parts) {
    offset += part.copy(whole, offset);
    if (slices.isOver) await slices.next();
  }
  return whole;
}
