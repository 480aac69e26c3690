import { expect, test } from '@jest/globals';
import { jsonSyntaxProblem } from './json-syntax.js';

test.each([
  ['{\n  "a": 1\n  "b": 2\n}', `line 3, column 3: expected ',' or '}'`],
  ['{\n  "a": 1,\n}', `line 3, column 1: JSON allows no comma before '}'`],
  ['{"a": ["é😀", ]}', expect.stringContaining(`no comma before ']'`)],
  ['{"a": ["😀😀",]}', expect.stringContaining(`no comma before ']'`)],
  ['{"a": ]}', 'line 1, column 7: expected a value'],
  ['{\r\n  "a": secret\r\n}', 'line 2, column 8: expected a value'],
  ['{\n  "a": [1,\n', 'line 3, column 1: expected a value, got: EOF'],
  ['{}\n}', 'line 2, column 1: expected end of text'],
  ['\njob "web" {}', 'line 2, column 1: expected a value'],
  ['{"a": [1, {}]}', undefined],
])('locates the error in %j without quoting it', (text, problem) => {
  expect(jsonSyntaxProblem(text)).toEqual(problem);
});
