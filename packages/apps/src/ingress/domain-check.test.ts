import { expect, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import { requireFreeDomains } from './domain-check.js';
import { routeTags } from './routes.js';

const SETTINGS = { namespaces: ['default'], driver: 'exec', source: 'traefik', email: '', server: '', ca: '' };

test.each([
  ['runs', 1, []],
  ['has failed', 0, [expect.stringContaining('the ingress is not running')]],
  ['is hidden from the token', undefined, []],
])('the warnings about a domain whose ingress %s', async (_, Running, expected) => {
  const replies: Record<string, unknown> = {
    '/v1/services': [],
    ...(Running !== undefined && {
      '/v1/job/{id}': { Stop: false, Meta: { steppe_ingress: JSON.stringify(SETTINGS) } },
      '/v1/job/{id}/summary': { Summary: { proxy: { Running } } },
    }),
  };
  const client = { get: async (path: string) => replies[path] ?? Promise.reject(new Error('Permission denied')) };
  const warnings: string[] = [];
  const route = { namespace: 'default', name: 'shop', domains: ['shop.example.com'] };
  await requireFreeDomains(client as unknown as ApiClient, route, (text) => warnings.push(text));
  expect(warnings).toEqual(expected);
});

test.each([
  ['itself', 'default', 'shop', ['default'], false],
  ['another app of its namespace', 'default', 'blog', ['other'], true],
  ['a served namespace', 'other', 'shop', ['default', 'other'], true],
  ['a namespace that is not served', 'other', 'shop', ['default'], false],
  ['a namespace that may be served', 'other', 'shop', undefined, true],
])('whether an app loses its domain to %s', async (_, namespace, name, namespaces, isRefused) => {
  const domains = ['shop.example.com'];
  const replies: Record<string, unknown> = {
    '/v1/services': [
      { Namespace: namespace, Services: [{ ServiceName: name, Tags: routeTags({ namespace, name, domains }) }] },
    ],
    '/v1/job/{id}': namespaces && {
      Stop: false,
      Meta: { steppe_ingress: JSON.stringify({ ...SETTINGS, namespaces }) },
    },
  };
  const client = { get: async (path: string) => replies[path] ?? Promise.reject(new Error('Permission denied')) };
  const checked = requireFreeDomains(
    client as unknown as ApiClient,
    { namespace: 'default', name: 'shop', domains },
    () => undefined,
  );
  expect(await checked.catch(String)).toEqual(isRefused ? expect.stringContaining('belongs to the app') : undefined);
});
