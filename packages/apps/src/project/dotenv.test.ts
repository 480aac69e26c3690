import { expect, test } from '@jest/globals';
import { parseDotenv } from './dotenv.js';

test.each([
  ['# note\r\n\r\n export A = b c # note\r\n', 'b c'],
  ['A=#p#ss$B=\\n', '#p#ss$B=\\n'],
  ['A= # note', ''],
  ['A={"b": "c"}', '{"b": "c"}'],
  ['A="b\\n\\"c\\" \\\\n \\d # e" # note', 'b\n"c" \\n \\d # e'],
  ["A=' b \r\n\r\nC=\\n'", ' b \n\nC=\\n'],
  ['A=`\'"`', '\'"'],
  ['A=1\nA=2', '2'],
])('%j has the value %j', (text, value) => {
  expect([...parseDotenv(text)]).toEqual([['A', value]]);
});

test.each([
  ['A="1\n2"\nsecret', 'line 3: expected NAME=value'],
  ['A="secret', 'line 1: the value of A has no closing quote'],
  ['A="sec"ret', 'line 1: the value of A has text after its closing quote'],
])('%j is refused without its content', (text, message) => {
  expect(() => parseDotenv(text)).toThrow(new Error(message));
});
