import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { ObjectSplitter } from './object-splitter.js';

const split = (text: string, size: number) => {
  const [bytes, splitter, objects] = [Buffer.from(text), new ObjectSplitter(), [] as string[]];
  for (let at = 0; at < bytes.length; at += size) objects.push(...splitter.push(bytes.subarray(at, at + size)));
  return { objects, splitter };
};

test('finds the same objects in chunks of any size', () => {
  const text = fc.string({ unit: fc.constantFrom('\\', '"', '{', '}', 'é', '😀', 'a') });
  const object = fc.dictionary(text, fc.oneof(text, fc.dictionary(text, text))).map((each) => JSON.stringify(each));
  fc.assert(
    fc.property(fc.array(object), fc.constantFrom('', '\r\n'), fc.integer({ min: 1, max: 9 }), (texts, gap, size) => {
      const { objects, splitter } = split(texts.join(gap) + gap, size);
      expect([objects, splitter.restLength]).toEqual([texts, 0]);
    }),
  );
});

test('searches each byte of a long string once', () => {
  let searched = 0;
  class Counted extends Uint8Array {
    override indexOf(byte: number, from = 0): number {
      searched += this.length - from;
      return super.indexOf(byte, from);
    }
  }
  const splitter = new ObjectSplitter();
  splitter.push(Buffer.from('{"Data":"'));
  for (let chunks = 0; chunks < 100; chunks += 1) splitter.push(new Counted(1_000).fill(65));
  expect([splitter.push(Buffer.from('"}'))[0]?.length, searched]).toEqual([100_011, 100_000]);
});

test('keeps the text of a late error, even if it contains an object', () => {
  const { objects, splitter } = split('{}rpc error: {"a":1}', 4);
  expect([objects, splitter.isForeign, splitter.rest]).toEqual([['{}'], true, 'rpc error: {"a":1}']);
});

test('does not depend on a buffer that its caller fills again', () => {
  const [splitter, buffer] = [new ObjectSplitter(), Buffer.from('{"a"')];
  splitter.push(buffer);
  buffer.write(':12}');
  expect(splitter.push(buffer)).toEqual(['{"a":12}']);
});
