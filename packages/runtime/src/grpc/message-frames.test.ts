import { describe, expect, test } from '@jest/globals';
import { frame, FrameReader } from './message-frames.js';

describe('FrameReader', () => {
  test.each([1, 3, 7, 1_000])('reads messages that arrive in chunks of %d bytes', (size) => {
    const messages = ['', 'a', 'x'.repeat(300), 'last'];
    const bytes = Buffer.concat(messages.map((text) => frame(Buffer.from(text))));
    const reader = new FrameReader();
    const read: string[] = [];
    for (let at = 0; at < bytes.length; at += size) {
      read.push(...reader.push(bytes.subarray(at, at + size)).map(String));
    }
    expect(read).toEqual(messages);
  });

  test('rejects compressed messages, and messages that are too large as soon as they are announced', () => {
    expect(() => new FrameReader().push(Buffer.from('0004000001', 'hex'))).toThrow('67108865 bytes');
    expect(() => new FrameReader().push(Buffer.from('0100000001', 'hex'))).toThrow('compressed');
  });
});
