import { expect, test } from '@jest/globals';
import type { AppRelease } from '../generated/paths.js';
import { describeRelease } from './release-text.js';

test('a release is described by what it has changed, and an automatic revert by the release that was serving', () => {
  const all = [
    { Version: 11, Kind: 'revert', Origin: 3, Automatic: true },
    { Version: 10, Kind: 'code', Origin: 10, Outcome: 'failed' },
    { Version: 5, Kind: 'revert', Origin: 3 },
    { Version: 4, Kind: 'values', Origin: 4, ChangesValues: true },
    { Version: 3, Kind: 'code', Origin: 3, ChangesValues: true },
  ].map((each) => ({ Outcome: 'deployed', Automatic: false, ...each }) as AppRelease);
  expect(all.map((each) => describeRelease(each, all, 'v'))).toEqual([
    'automatic revert to v5',
    'code',
    'revert to v3',
    'values',
    'code and values',
  ]);
});
