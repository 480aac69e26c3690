import { expect, test } from '@jest/globals';
import type { Item } from './item.js';
import { groupsOf, isAddressPrefix } from './rank.js';

const jobs = (...titles: readonly string[]): readonly Item[] => titles.map((title) => ({ kind: 'Jobs', title }));
const found = (items: readonly Item[], text: string): readonly string[] =>
  groupsOf(items, text).flatMap((group) => group.items.map(({ title }) => title));

test('exact matches come first, then prefixes, words and parts', () => {
  const all = jobs('cobweb', 'the-web', 'webhook', 'Web', 'worker-db', 'mail');
  expect(found(all, 'web')).toEqual(['Web', 'webhook', 'the-web', 'cobweb']);
});

test('letters with gaps match if nothing else does, but never an action', () => {
  const promote: Item = { kind: 'This page', title: 'Promote', run: () => undefined };
  expect(found(jobs('storefront', 'search'), 'stfr')).toEqual(['storefront']);
  expect(found([promote], 'pmt')).toEqual([]);
  expect(found([{ ...promote, title: 'Run a job' }], 'job run')).toEqual(['Run a job']);
});

test('the group with the best match comes first', () => {
  expect(found([...jobs('web-api'), { kind: 'Nodes', title: 'web' }], 'web')).toEqual(['web', 'web-api']);
});

test('running allocations come before newer ones that are over', () => {
  const of = (title: string, at: number, isPast: boolean): Item => ({ kind: 'Allocations', title, at, isPast });
  expect(found([of('a1', 1, true), of('a2', 3, true), of('a3', 2, false)], 'a')).toEqual(['a3', 'a2', 'a1']);
});

test('IDs and addresses match from their beginning', () => {
  const node: Item = { kind: 'Nodes', title: 'n', ids: ['abcdef12', '10.0.0.1'] };
  expect(['ABCD', 'ab', 'cdef', '10.0', '0.0.1'].map((text) => found([node], text).length)).toEqual([1, 0, 0, 1, 0]);
  expect(['10.', '10.0.0.1:80', 'fd00::', '[::1]:80'].every(isAddressPrefix)).toBe(true);
  expect(['10', 'web.app', 'host:80'].some(isAddressPrefix)).toBe(false);
});

test('groups are bounded, and have no duplicates', () => {
  const many = jobs(...Array.from({ length: 10_000 }, (_, n) => `job-${n}`));
  expect(groupsOf(many, 'job')).toMatchObject([{ items: { length: 12 }, hasMore: true }]);
  expect(found(jobs('web', 'web'), 'web')).toEqual(['web']);
});
