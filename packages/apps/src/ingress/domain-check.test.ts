import { expect, test } from '@jest/globals';
import { routeWarnings } from './domain-check.js';

const domains = ['shop.example.com'];

async function check(replies: Record<string, unknown>) {
  const client = { get: async (path: string) => replies[path] } as never;
  return (await routeWarnings(client, { namespace: 'default', name: 'shop', domains })).join();
}

test.each([
  [{}, /^$/],
  [{ Address: '' }, /the ingress is not running/],
  [{ Namespaces: [] }, /no ingress serves/],
  [{ Domains: [{ Name: domains[0], Namespace: 'default', App: 'shop', Taken: true }] }, /belongs to another app/],
])('the warnings about a domain whose ingress has %j', async (changes, expected) => {
  expect(
    await check({ '/v1/steppe/ingress': { Address: '192.0.2.1', Namespaces: ['default'], Domains: [], ...changes } }),
  ).toMatch(expected);
});
