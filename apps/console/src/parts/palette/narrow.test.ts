import { expect, test } from '@jest/globals';
import { narrow } from './narrow.js';

/** Searches names like a server with pages of two rows. */
async function search(names: readonly string[], text: string) {
  let requests = 0;
  const rows = await narrow(text, { names: ['Name'], ids: ['ID'] }, (filter) => {
    requests += 1;
    const pattern = JSON.parse(filter.replace('Name matches ', '').replace('(?i)', '')) as string;
    const all = names.filter((name) => new RegExp(pattern, 'i').test(name));
    return Promise.resolve({ value: all.slice(0, 2), ...(all.length > 2 ? { nextToken: 'more' } : {}) });
  });
  return { first: rows[0], requests };
}

test('a short list takes one request', async () => {
  expect(await search(['mail', 'storefront'], 'stfr')).toEqual({ first: 'storefront', requests: 1 });
});

test('the exact match is found behind any number of others', async () => {
  const names = ['w-e-b', 'a-web', 'b-web', 'web-1', 'web-2', 'web-3', 'web'];
  expect(await search(names, 'web')).toEqual({ first: 'web', requests: 4 });
});

test('special characters match themselves', async () => {
  expect((await search(['ab0', 'a.b[0]"\\'], '.b[0]"\\')).first).toBe('a.b[0]"\\');
});
