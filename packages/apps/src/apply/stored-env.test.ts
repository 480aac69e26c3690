import { expect, test } from '@jest/globals';
import { Secret } from '@steppe/values';
import { absentApp } from '../record/app-state.js';
import { assignItems } from '../record/stored-values.js';
import { withoutUnused } from './stored-env.js';

test('a changed value gets a new item; only items of an hour ago that no version uses are dropped', () => {
  const nowMs = Date.UTC(2026, 0);
  const old = nowMs - 3_600_000;
  const kept = { [`A-${old}`]: 'used', [`B-${old}`]: 'same', [`C-${old + 1}`]: 'recent', own: 'not ours' };
  const values = new Map(Object.entries({ A: 'changed', B: 'same' }));
  const items = Object.fromEntries(Object.entries(kept).map(([key, value]) => [key, new Secret(value)]));
  expect(
    assignItems({ ...absentApp('default', { name: 'shop', caller: 'command' }), items, readAtMs: nowMs }, values).keys,
  ).toEqual({
    A: `A-${nowMs}`,
    B: `B-${old}`,
  });
  expect(withoutUnused({ ...kept, [`D-${old}`]: 'unused' }, new Set([`A-${old}`, `B-${old}`]), nowMs)).toEqual(kept);
});
