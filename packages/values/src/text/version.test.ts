import { expect, test } from '@jest/globals';
import { compareVersionTexts, parseVersion, parseVersionRange } from './version.js';

test('versions are ordered by their numbers, and a prerelease comes before its release', () => {
  const ordered = ['main', '0.3.0', '0.4.0-dev', '0.4.0-rc.9', '0.4.0-rc.10', '0.4.0', '0.9.0', '0.10.0-dev', '0.10.0'];
  for (const [i, a] of ordered.entries()) {
    expect([a, ordered.map((b) => Math.sign(compareVersionTexts(a, b)))]).toEqual([
      a,
      ordered.map((_, k) => Math.sign(i - k)),
    ]);
  }
});

test.each([true, false])('a dash in build metadata does not make a prerelease (strict: %s)', (strict) => {
  const version = parseVersion('2.0.6+steppe.0.4.0-dev', { strict });
  expect(version).toEqual({ segments: [2, 0, 6], prerelease: [] });
  expect(version && parseVersionRange('>= 2.0.6', { strict })?.(version)).toBe(true);
});
