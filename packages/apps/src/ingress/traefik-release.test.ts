import { expect, test } from '@jest/globals';
import { replacementFor, SAFE_TRAEFIK, versionIn } from './traefik-release.js';
import { installAdvice } from './traefik-update.js';

test.each(SAFE_TRAEFIK)('%s replaces the earlier releases of its line', (safe) => {
  const withPatch = (patch: number) => safe.replace(/\d+$/, `${patch}`);
  expect([withPatch(0), `${safe}-rc.1`, safe, withPatch(100)].map(replacementFor)).toEqual([
    safe,
    safe,
    undefined,
    undefined,
  ]);
});

test('an older line is replaced, and a newer one is not', () => {
  expect(['2.11.99', '3.100.0'].map(replacementFor)).toEqual([SAFE_TRAEFIK[0], undefined]);
});

test('a build from source has no version', () => {
  expect(['3.7.1', 'dev'].map((each) => versionIn(`Version:      ${each}\nCodename: x`))).toEqual(['3.7.1', undefined]);
});

test('the advice to update enables no further namespace', () => {
  const settings = { driver: 'exec', source: 'traefik', namespaces: ['shop'] };
  expect(installAdvice(settings as never, '3.7.9')).toContain('-namespace=shop -update');
});
