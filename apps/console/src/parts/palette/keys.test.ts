import { expect, test } from '@jest/globals';
import { intentOf, type KeyPress } from './keys.js';

test.each<[Partial<KeyPress>, string | undefined]>([
  [{ key: '/' }, 'palette'],
  [{ key: '/', isTyping: true }, undefined],
  [{ key: 'k', hasCommand: true, isTyping: true }, 'palette'],
  [{ key: 'k' }, undefined],
  [{ key: '?' }, 'help'],
  [{ key: 'g' }, 'begin'],
  [{ key: 'g', hasCommand: true }, undefined],
  [{ key: 'j', sinceGoMs: 300 }, 'go'],
  [{ key: 'j', sinceGoMs: 9_000 }, undefined],
  [{ key: 'j', sinceGoMs: 300, isTyping: true }, undefined],
])('%j means %s', (press, intent) => {
  expect(intentOf({ key: '', hasCommand: false, isTyping: false, sinceGoMs: undefined, ...press })).toBe(intent);
});
