import { expect, test } from '@jest/globals';
import { checkedByHandler } from '../access/acl-rule.js';
import { checkedLater, plainPermission } from '../access/permission.js';
import type { RouteAccess } from '../access/route-access.js';
import { listOf, objectOf, TEXT } from '../openapi/json-schema.js';
import { empty, json, type Reply } from '../reply/reply.js';
import type { AnyHttpRoute } from '../routing/route.js';
import { assertChecked } from './checked-reply.js';

const ITEMS = { describes: { reply: objectOf({ Items: listOf(TEXT) }) } };

function answerUnchecked(reply: Reply, more: Partial<AnyHttpRoute> = {}, method = 'GET'): Reply {
  const route = {
    path: '/v1/a',
    methods: 'any',
    summary: '',
    acl: checkedByHandler('view'),
    handle: () => reply,
  } as const;
  return assertChecked(reply, { ...route, ...more }, { isCheckPending: true } as RouteAccess, method);
}

test.each([[[]], [{}], [{ Items: [] }]])('a read needs no check to answer %j', (value) => {
  expect(answerUnchecked(json(value), ITEMS)).toEqual(json(value));
});

test.each<[string, Reply, Partial<AnyHttpRoute>?, string?]>([
  ['a row', json([{}])],
  ['a row in a described field', json({ Items: ['a'] }), ITEMS],
  ['a key that may be data', json({ billing: [] }), ITEMS],
  ['a number', json({ Items: 0 }), ITEMS],
  ['null', json(null)],
  ['an object that encodes itself', json(new Date(0))],
  ['an instance', json(new Map([['a', 1]]))],
  ['a header', json([], { 'X-Total': '3' })],
  ['no body', empty()],
  ['a write', json([]), {}, 'PUT'],
  ['a read that changes something', json([]), { mutates: true }],
  ['a built-in route', json([]), { acl: checkedLater(plainPermission('Mgmt')) }],
])('%s still needs one', (...[, reply, more, method]) => {
  expect(() => answerUnchecked(reply, more, method)).toThrow('without checking');
});
