import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { ChunkReader } from './chunk-reader.js';

test('lines and portions do not depend on the boundaries of chunks', async () => {
  const records = fc.array(fc.tuple(fc.string({ unit: 'grapheme' }), fc.uint8Array()), { maxLength: 4 });
  await fc.assert(
    fc.asyncProperty(records, fc.integer({ min: 1, max: 40 }), async (written, size) => {
      const all = Buffer.concat(written.flatMap(([line, data]) => [Buffer.from(`${line}\n`), data]));
      async function* chunks() {
        for (let at = 0; at < all.length; at += size) yield all.subarray(at, at + size);
      }
      const reader = new ChunkReader(chunks(), () => new Error('truncated'));
      for (const [line, data] of written) {
        expect(await reader.readLine()).toBe(line);
        expect([...(await reader.read(data.length))]).toEqual([...data]);
      }
      expect(await reader.readLine()).toBeUndefined();
      await expect(reader.read(1)).rejects.toThrow('truncated');
    }),
  );
});
