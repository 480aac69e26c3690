import { expect, test } from '@jest/globals';
import { requireFreeDomains } from './domain-check.js';
import { routeTags } from './routes.js';

const SETTINGS = { driver: 'exec', source: 'traefik', email: '', server: '', ca: '' };
const domains = ['shop.example.com'];

async function check(replies: Record<string, unknown>) {
  const warnings: string[] = [];
  await requireFreeDomains(
    { get: async (path: string) => replies[path] } as never,
    { namespace: 'default', name: 'shop', domains },
    (text) => warnings.push(text),
  );
  return warnings.join();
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

test.each([
  ['itself', 'default', 'shop', ['default'], false],
  ['another app of its namespace', 'default', 'blog', ['other'], true],
  ['a served namespace', 'other', 'shop', ['default', 'other'], true],
  ['a namespace that is not served', 'other', 'shop', ['default'], false],
  ['a namespace that may be served', 'other', 'shop', undefined, true],
])(
  'on servers that record no owners, whether an app loses its domain to %s',
  async (_, namespace, name, namespaces, isRefused) => {
    const outcome = await check({
      '/v1/services': [
        { Namespace: namespace, Services: [{ ServiceName: name, Tags: routeTags({ namespace, name, domains }) }] },
      ],
      '/v1/job/{id}': namespaces && {
        Stop: false,
        Meta: { steppe_ingress: JSON.stringify({ ...SETTINGS, namespaces }) },
      },
    }).catch(String);
    expect(outcome.includes('belongs to the app')).toBe(isRefused);
  },
);
