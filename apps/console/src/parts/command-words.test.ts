import { expect, test } from '@jest/globals';
import { commandWords } from './command-words.js';

test.each([
  ['/bin/sh', ['/bin/sh']],
  ['  ls  -l ', ['ls', '-l']],
  [`sh -c 'echo "two words"'`, ['sh', '-c', 'echo "two words"']],
  [`echo a"b c"d ''`, ['echo', 'ab cd', '']],
  ['', []],
])('splits %j into words', (command, words) => expect(commandWords(command)).toEqual(words));

test.each([`echo "open`, `it's`])('refuses %j, which has no second quote', (command) =>
  expect(() => commandWords(command)).toThrow(/The command has an unclosed ["']/),
);
