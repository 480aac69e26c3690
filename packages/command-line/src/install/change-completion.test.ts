import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { changeCompletion } from './change-completion.js';

let home: string;
beforeEach(() => {
  home = createTempDirectory();
});

const path = (name: string): string => join(home, name);
const change = (flag: string, command = '/usr/bin/steppe') =>
  changeCompletion([flag], { name: 'steppe', command: [command] }, { home });
const LINE = 'complete -C /usr/bin/steppe steppe # steppe -autocomplete-install';

test.each([
  ['an empty file', '', `${LINE}\n`],
  ['a file with a line end', 'alias x=y\n', `alias x=y\n${LINE}\n`],
  ['a file without a last line end', 'alias x=y', `alias x=y\n${LINE}`],
  ['Windows line ends', 'alias x=y\r\n', `alias x=y\r\n${LINE}\r\n`],
  ['an old encoding', 'echo gr\xFC\xDFe\n', `echo gr\xFC\xDFe\n${LINE}\n`],
])('%s gets one line, and is the same again without it', (_, before, after) => {
  const file = path('.bashrc');
  writeFileSync(file, before, 'latin1');
  chmodSync(file, 0o640);
  expect(change('-autocomplete-install')).toEqual({
    code: 0,
    out: `installed in ${file}; takes effect in new shells\n`,
    error: '',
  });
  expect(readFileSync(file, 'latin1')).toBe(after);
  expect(change('-autocomplete-install')).toEqual({ code: 0, out: `already installed in ${file}\n`, error: '' });
  expect(readFileSync(file, 'latin1')).toBe(after);
  expect(change('-autocomplete-uninstall')).toEqual({ code: 0, out: `removed from ${file}\n`, error: '' });
  expect(readFileSync(file, 'latin1')).toBe(before);
  expect(statSync(file).mode & 0o777).toBe(0o640);
  expect(change('-autocomplete-uninstall')).toEqual({ code: 0, out: `not installed in ${file}\n`, error: '' });
});

test('keeps what has been added after its line', () => {
  writeFileSync(path('.bashrc'), 'a\n');
  change('-autocomplete-install');
  writeFileSync(path('.bashrc'), 'b\n# complete -C x # steppe -autocomplete-install\n', { flag: 'a' });
  change('-autocomplete-uninstall');
  expect(readFileSync(path('.bashrc'), 'utf8')).toBe('a\nb\n# complete -C x # steppe -autocomplete-install\n');
});

test('a linked file stays a link', () => {
  writeFileSync(path('dotfiles'), 'a\n');
  symlinkSync('dotfiles', path('.zshrc'));
  change('-autocomplete-install');
  expect(readFileSync(path('dotfiles'), 'utf8')).toMatch(/^a\n.*compdef _steppe steppe # .*\n$/);
  change('-autocomplete-uninstall');
  expect([readFileSync(path('dotfiles'), 'utf8'), lstatSync(path('.zshrc')).isSymbolicLink()]).toEqual(['a\n', true]);
});

test('fish gets a file of its own', () => {
  mkdirSync(path('.config/fish'), { recursive: true });
  const file = path('.config/fish/completions/steppe.fish');
  change('-autocomplete-install');
  expect(readFileSync(file, 'utf8')).toMatch(/^complete -c steppe .*\n$/);
  change('-autocomplete-uninstall');
  expect(existsSync(file)).toBe(false);
});

test('a program that has moved replaces its line, and quotes its path', () => {
  writeFileSync(path('.bashrc'), '');
  change('-autocomplete-install');
  change('-autocomplete-install', "/my programs/steppe's");
  const word = String.raw`''\''/my programs/steppe'\''\'\'''\''s'\'''`;
  expect(readFileSync(path('.bashrc'), 'utf8')).toBe(`complete -C ${word} steppe # steppe -autocomplete-install\n`);
});

test('without a startup file there is nothing to change', () => {
  const error = `found no startup file for bash, zsh, fish in ${home}\n`;
  expect(change('-autocomplete-install')).toEqual({ code: 1, out: '', error });
});

test('a file that cannot be changed is named, and the others are still changed', () => {
  mkdirSync(path('.bashrc'));
  writeFileSync(path('.zshrc'), '');
  expect(change('-autocomplete-install')).toEqual({
    code: 1,
    out: `installed in ${path('.zshrc')}; takes effect in new shells\n`,
    error: expect.stringMatching(/^bash: EISDIR/),
  });
});

test('takes nothing else', () => {
  const program = { name: 'steppe', command: ['steppe'] };
  expect(changeCompletion(['-autocomplete-install', '-autocomplete-uninstall'], program, { home })).toMatchObject({
    code: 1,
    error: '-autocomplete-install takes no arguments, got -autocomplete-uninstall\n',
  });
});

const testAsRoot = skipUnless(test, process.getuid?.() === 0, 'needs root');

testAsRoot("root creates nothing among another user's files", () => {
  mkdirSync(path('.config/fish'), { recursive: true });
  chownSync(path('.config/fish'), 1234, 1234);
  expect(change('-autocomplete-install').out).toContain('run this command as that user');
  expect(readdirSync(path('.config/fish'))).toEqual([]);
});
