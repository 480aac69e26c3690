import { expect, test } from '@jest/globals';
import { NumberLiteral, parseExactJson } from './exact-json.js';

test.each(['9007199254740993', '1.0', '1e21', '-0', '1e999'])(
  'keeps the digits of %s, and leaves strings alone',
  (text) => {
    const value = parseExactJson(String.raw`{"__proto__":["\"${text}\\",${text},1.5,null],"1":"${text}"}`);
    expect(Object.entries(value ?? {})).toEqual([
      ['1', text],
      ['__proto__', [`"${text}\\`, new NumberLiteral(text), 1.5, null]],
    ]);
  },
);

test.each(['01', '{1.0:1}', '1.e'])('refuses %s, which quotes would make valid', (text) => {
  expect(() => parseExactJson(text)).toThrow('JSON');
});
