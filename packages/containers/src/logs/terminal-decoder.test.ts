import { expect, test } from '@jest/globals';
import { TerminalDecoder } from './terminal-decoder.js';

const [FIRST, SECOND] = ['2026-12-18T05:00:00.123456789Z', '2026-12-18T05:00:01.000000001Z'];

function decode(chunks: readonly Buffer[]): readonly (readonly string[])[] {
  const decoder = new TerminalDecoder();
  return [...chunks.flatMap((chunk) => decoder.add(chunk)), ...decoder.end()].map(({ time, data }) => [
    time,
    data.toString(),
  ]);
}

test('entries are the same wherever the stream is cut, and keep the timestamps that the program prints', () => {
  const own = '2026-12-18T05:00:00.123000000Z';
  const entries = [
    [FIRST, `${own} grüße ${own} twice\r\n`],
    [FIRST, '\r\n'],
    [SECOND, 'the first part of a long line'],
    [SECOND, ' and its end\r\n'],
    [SECOND, 'no line end'],
  ];
  const bytes = Buffer.from(entries.map((entry) => entry.join(' ')).join(''));
  for (let at = 0; at < bytes.length; at += 1)
    expect(decode([bytes.subarray(0, at), bytes.subarray(at)])).toEqual(entries);
  expect(decode([...bytes].map((byte) => Buffer.of(byte)))).toEqual(entries);
});

test('a later timestamp inside of a line begins an entry only at the start of a chunk', () => {
  const chunks = [`${FIRST} due ${SECOND} or `, `${SECOND} later\r\n`].map((text) => Buffer.from(text));
  expect(decode(chunks)).toEqual([
    [FIRST, `due ${SECOND} or `],
    [SECOND, 'later\r\n'],
  ]);
});
