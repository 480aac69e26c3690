import { expect, test } from '@jest/globals';
import { TagCache } from './tag-cache.js';

const SERVICE = { name: 'web', tags: ['traefik.enable=true'], isApp: false };
const SCOPE = { namespace: 'a', trust: [], qualify: (namespace: string, name: string) => `${namespace}-${name}` };

test('keeps tags for as long as each catalog has them', () => {
  const cache = new TagCache();
  const first = cache.confine(SERVICE, SCOPE);
  cache.sweep();
  expect(cache.confine(structuredClone(SERVICE), SCOPE)).toBe(first);
  cache.sweep();
  cache.sweep();
  expect(cache.confine(SERVICE, SCOPE)).not.toBe(first);
});

test.each([
  [{ tags: [] }, {}],
  [{ name: 'other' }, {}],
  [{ isApp: true }, {}],
  [{}, { namespace: 'b' }],
  [{}, { trust: ['all'] }],
])('confines the tags again for the service %j and the scope %j', (service, scope) => {
  const cache = new TagCache();
  const first = cache.confine(SERVICE, SCOPE);
  cache.sweep();
  expect(cache.confine({ ...SERVICE, ...service }, { ...SCOPE, ...scope })).not.toBe(first);
});
