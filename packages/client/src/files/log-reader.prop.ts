import { expect, test } from '@jest/globals';
import { createTempDirectory, SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AllocFiles } from './alloc-files.js';

const FILES = fc.array(fc.uint8Array({ maxLength: 40 }), { minLength: 1, maxLength: 6 });

test('reads the concatenated log files from any offset', async () => {
  await fc.assert(
    fc.asyncProperty(
      FILES,
      fc.integer({ min: 0, max: 20 }),
      fc.integer({ min: 0, max: 250 }),
      fc.constantFrom('start' as const, 'end' as const),
      async (contents, first, offset, origin) => {
        const root = createTempDirectory();
        mkdirSync(join(root, 'alloc/logs'), { recursive: true });
        for (const [i, bytes] of contents.entries()) {
          writeFileSync(join(root, `alloc/logs/web.stderr.${first + i}`), bytes);
        }
        const files = new AllocFiles(root, { tasks: ['web'] }, { clock: new SimClock() });
        const read: Buffer[] = [];
        for await (const { data } of files.logs({ task: 'web', type: 'stderr', offset, origin })) read.push(data);
        const whole = Buffer.concat(contents);
        const back = offset === 0 ? (contents.at(-1)?.length ?? 0) : offset;
        const from = origin === 'start' ? offset : Math.max(0, whole.length - back);
        expect(Buffer.concat(read).equals(whole.subarray(from))).toBe(true);
      },
    ),
    { numRuns: 100 },
  );
});
