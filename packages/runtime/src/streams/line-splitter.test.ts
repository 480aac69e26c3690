import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { LineSplitter } from './line-splitter.js';

test('finds the same lines in chunks of any size, also within characters', () => {
  const text = fc.string({ unit: fc.constantFrom('\n', '\r', 'é', '😀', 'a') });
  fc.assert(
    fc.property(text, fc.integer({ min: 1, max: 7 }), (all, size) => {
      const [bytes, splitter, lines] = [Buffer.from(all), new LineSplitter(), [] as string[]];
      for (let at = 0; at < bytes.length; at += size) lines.push(...splitter.push(bytes.subarray(at, at + size)));
      expect([...lines, splitter.takeRest({ isEnd: true })]).toEqual(all.split('\n'));
    }),
  );
});

test('keeps half a character when an unfinished line is taken', () => {
  const [splitter, bytes] = [new LineSplitter(), Buffer.from('aé\n')];
  splitter.push(bytes.subarray(0, 2));
  expect([splitter.takeRest({ isEnd: false }), splitter.complete(bytes.subarray(2))]).toEqual(['a', 'é\n']);
});
