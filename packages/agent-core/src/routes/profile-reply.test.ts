import { expect, test } from '@jest/globals';
import { profileReply } from './profile-reply.js';

const headerOf = (comments: readonly string[]): unknown =>
  profileReply({ bytes: new Uint8Array(), contentKind: 'text', comments }).headers?.['X-Steppe-Profile-Comments'];

test('the comments of a profile become a valid header of limited length', () => {
  expect(headerOf(['few samples', 'a\tb\r\n草'])).toBe('few samples\ta?b???');
  expect(headerOf(['a'.repeat(10_000)])).toHaveLength(2_000);
  expect(headerOf([])).toBeUndefined();
});
