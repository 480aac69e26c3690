import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { evaluateText } from '../testing/evaluate-text.js';
import { disabledFileFunctions, fileFunctions } from './file-functions.js';

const directory = createTempDirectory();
const functions = fileFunctions({ workingFolder: directory, homeFolder: join(directory, 'home') });
const evaluate = (expression: string): unknown => evaluateText(expression, { functions });

beforeAll(() => {
  for (const name of ['home', 'conf/deep/.hidden']) mkdirSync(join(directory, name), { recursive: true });
  writeFileSync(join(directory, 'note.txt'), 'é\n');
  writeFileSync(join(directory, 'home/job.hcl'), 'home');
  writeFileSync(join(directory, 'marked.txt'), '\ufeffé\r\n');
  writeFileSync(join(directory, 'utf16.txt'), Buffer.from('\ufeffé\r\n', 'utf16le'));
  writeFileSync(join(directory, 'utf16be.txt'), Buffer.from('\ufeffé\r\n', 'utf16le').swap16());
  writeFileSync(join(directory, 'utf32.txt'), Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]));
  for (const name of ['a.toml', 'b.conf', 'deep/c.toml', 'deep/.hidden/d.toml']) {
    writeFileSync(join(directory, 'conf', name), Buffer.from([0xff]));
  }
  symlinkSync('b.conf', join(directory, 'conf/link.toml'));
  symlinkSync('nowhere', join(directory, 'conf/broken.toml'));
  symlinkSync('circle.toml', join(directory, 'conf/circle.toml'));
  symlinkSync('.', join(directory, 'conf/loop'));
});

test.each<[string, unknown]>([
  ['[file("note.txt"), file("~/job.hcl"), filebase64("conf/a.toml")]', ['é\n', 'home', '/w==']],
  ['[fileexists("note.txt"), fileexists("~/none")]', [true, false]],
  ['fileset("conf", "**/*.toml")', ['a.toml', 'deep/.hidden/d.toml', 'deep/c.toml', 'link.toml']],
  ['fileset(".", "conf/{a,b}.*")', ['conf/a.toml', 'conf/b.conf']],
  [
    '[fileset("conf", "?.[ct]*"), fileset("conf", "deep/*"), fileset("conf", "b.conf")]',
    [['a.toml', 'b.conf'], ['deep/c.toml'], ['b.conf']],
  ],
  [
    '[basename("/"), basename("a//"), dirname("a/"), dirname("/x"), dirname("a/../b/c"), dirname("a")]',
    ['/', 'a', 'a', '/', 'b', '.'],
  ],
])('%s', (expression, value) => expect(evaluate(expression)).toEqual(value));

test('refuses UTF-16 without a byte order mark', () => {
  writeFileSync(join(directory, 'unmarked.txt'), 'ab', 'utf16le');
  expect(() => evaluate('file("unmarked.txt")')).toThrow(/unmarked.txt.*save it as UTF-8/);
});

test('decodes a file according to its byte order mark, and removes the mark', () => {
  expect(evaluate('[file("marked.txt"), file("utf16.txt"), file("utf16be.txt")]')).toEqual(Array(3).fill('é\r\n'));
  expect(evaluate('filebase64("marked.txt")')).toBe(Buffer.from('\ufeffé\r\n').toString('base64'));
});

test('resolves paths from the working directory and the home directory', () => {
  expect(evaluate('[abspath("a/../b"), pathexpand("~"), pathexpand("a~")]')).toEqual([
    join(directory, 'b'),
    join(directory, 'home'),
    'a~',
  ]);
});

test.each([
  ['file("conf")', 'conf is not a regular file, but "d'],
  ['fileexists("conf")', 'conf is not a regular file, but "d'],
  ['file("none")', 'no file exists at none'],
  ['file("conf/a.toml")', 'contents of conf/a.toml are not valid UTF-8'],
  ['file("utf32.txt")', 'contents of utf32.txt are not valid UTF-8'],
  ['file("~root/x")', '~ can only refer to the home directory of this user'],
  ['file("a\\u0000b")', 'failed to read'],
])('rejects %s', (expression, message) => expect(() => evaluate(expression)).toThrow(message));

test('has no access to files on a server', () => {
  for (const call of ['file("note.txt")', 'basename("a")', 'fileset("a", "b")']) {
    expect(() => evaluateText(call, { functions: disabledFileFunctions() })).toThrow('filesystem function disabled.');
  }
});
