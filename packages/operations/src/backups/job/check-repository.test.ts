import { expect, test } from '@jest/globals';
import { dueParts, findCorruption, PARTS } from './check-repository.js';

const HOUR_MS = 3_600_000;

test.each([1, 23, 24, 25, 36, 7 * 24, 28 * 24])('runs every %i hours read all parts within 30 days', (hours) => {
  const read = new Set<number>();
  let progress = { checkedPart: 17, checkedMs: 0 };
  for (let nowMs = hours * HOUR_MS; nowMs <= 30 * 24 * HOUR_MS; nowMs += hours * HOUR_MS) {
    const parts = dueParts(progress, nowMs);
    for (const part of parts) read.add(part);
    progress = { checkedPart: parts.at(-1) ?? 0, checkedMs: nowMs };
  }
  expect([read.size, Math.min(...read), Math.max(...read)]).toEqual([PARTS, 1, PARTS]);
});

test('a finding in any part is returned', async () => {
  const check = async (subset: string) => (subset === '1/28' ? 'lost' : undefined);
  expect([await findCorruption({ check }, [28, 1, 2]), await findCorruption({ check }, [2])]).toEqual([
    'lost',
    undefined,
  ]);
});
