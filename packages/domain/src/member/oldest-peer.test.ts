import { expect, test } from '@jest/globals';
import { steppeVersionIn, versionRefusal } from './oldest-peer.js';

test.each([
  ['2.0.6+steppe.0.1.0', true],
  ['2.0.6+steppe.0.5.0', true],
  ['2.0.6+steppe.0.6.0-dev', true],
  ['2.0.6+steppe.0.6.0', false],
  ['2.0.6+steppe.0.7.0-dev', false],
  ['2.0.6+steppe.0.10.0', false],
  ['0.5.0', false],
  ['1.9.7+ent', false],
  [undefined, false],
])('an agent with the build %s is refused: %s', (build, isRefused) => {
  expect(versionRefusal('It', steppeVersionIn(build))?.endsWith('upgrade it to 0.6.0 first') ?? false).toBe(isRefused);
});
