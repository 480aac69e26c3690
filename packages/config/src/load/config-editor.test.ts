import { expect, test } from '@jest/globals';
import { ConfigEditor } from './config-editor.js';

test('changes a setting, but neither comments nor the same key in another block', () => {
  const editor = new ConfigEditor('# a = "1"\r\n/* 🐎 */ a = "1" # why\r\nb { a = "1" }');
  editor.set('a', '$&');
  expect(editor.text).toBe('# a = "1"\r\n/* 🐎 */ a = "$&" # why\r\nb { a = "1" }');
});

test('adds the blocks that a setting needs', () => {
  const editor = new ConfigEditor('a {\n  x = 1\n}\n');
  editor.prepend('a.b.c', ['1', '2'], []);
  editor.set('d.e', '3');
  expect(editor.text).toBe('a {\n  b {\n    c = ["1", "2"]\n  }\n  x = 1\n}\n\nd {\n  e = "3"\n}\n');
});

test('keeps the other items and the comments of a list', () => {
  const editor = new ConfigEditor('a = ["old", "new", "mine", # why\n]');
  editor.prepend('a', ['new'], ['old']);
  expect(editor.text).toBe('a = ["new", "mine", # why\n]');
});
