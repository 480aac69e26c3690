import { expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import { decodePageToken, encodePageToken } from './page-token.js';

test.each(['default/web', '17.default/a b%41+', ''])('the ASCII position "%s" is its own token', (position) => {
  expect([encodePageToken(position), decodePageToken(position)]).toEqual([position, position]);
});

test('any position survives a header', () => {
  const parts = ['b64.', 'IiI', ' ', '\t', '\r\n', '\u007f', 'é', 'я', '\ud83d', '🙂', '"', '/'];
  const random = new SeededRandom(7);
  const below = (limit: number): number => Math.floor(random.next() * limit);
  for (let run = 0; run < 1_000; run += 1) {
    const position = Array.from({ length: 1 + below(4) }, () => parts[below(parts.length)]).join('');
    const token = encodePageToken(position);
    expect(token).toMatch(/^[ -~]+$/);
    expect(decodePageToken(token.trim())).toBe(position);
  }
});

test.each(['b64.!', 'b64.MQ'])('the malformed token %s is taken as a position', (token) => {
  expect(decodePageToken(token)).toBe(token);
});
