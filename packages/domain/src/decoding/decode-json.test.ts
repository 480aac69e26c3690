import { expect, test } from '@jest/globals';
import * as v from 'valibot';
import { decodeJson, tryDecodeJson } from './decode-json.js';
import { jsonMap, jsonObject, lenient } from './json-schemas.js';

const REPLY = jsonObject({ ports: jsonMap(v.array(v.number())), format: v.optional(v.literal(1, 'unknown format')) });

test.each([
  ['{"secret', 'the reply is not JSON'],
  ['[]', 'the reply is malformed: the body is not valid'],
  ['{}', 'the reply is malformed: ports is missing'],
  ['{"ports":[]}', 'the reply is malformed: ports is not valid'],
  ['{"ports":{"http":["secret"]}}', 'the reply is malformed: ports.http.0 must be number'],
  ['{"ports":{},"format":2}', 'unknown format'],
])('the error for %s names the cause, and quotes no value', (text, message) => {
  expect(() => decodeJson(REPLY, text, { subject: 'the reply' })).toThrow(new Error(message));
  expect(tryDecodeJson(REPLY, text)).toBeUndefined();
});

test('a caller can word the error', () => {
  const describe = (keys: readonly string[]): string => `invalid ${keys.join('/')}`;
  expect(() => decodeJson(REPLY, '{"ports":{"http":[null]}}', { describe })).toThrow(new Error('invalid ports/http'));
});

test('a map keeps keys that are special in JavaScript', () => {
  const text = '{"__proto__":"a","constructor":"b","prototype":"c"}';
  expect(JSON.stringify(decodeJson(jsonMap(v.string()), text))).toBe(text);
});

const STATE = lenient.object({
  id: lenient.text,
  names: lenient.list(v.string()),
  labels: lenient.map(lenient.text),
  exit: lenient.object({ code: lenient.number, signal: lenient.optional(v.number()) }),
});

test.each([
  'null',
  '{"unknown":1}',
  '{"id":null,"names":null,"labels":null,"exit":null}',
  '{"id":1,"names":{},"labels":["a"],"exit":{"code":"1","signal":"9"}}',
])('lenient schemas read zero values from %s', (text) => {
  expect(decodeJson(STATE, text)).toEqual({ id: '', names: [], labels: {}, exit: { code: 0 } });
});

test('a lenient list keeps the items that match', () => {
  expect(decodeJson(STATE, '{"names":["a",1,null,"b"]}').names).toEqual(['a', 'b']);
});
