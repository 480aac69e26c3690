import { expect, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import { requireFreeDomains } from './domain-check.js';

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
