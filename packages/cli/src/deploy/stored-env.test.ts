import { expect, test } from '@jest/globals';
import { mergeItems } from './stored-env.js';

test('a changed value gets a new item; only old items that no version uses are dropped', () => {
  const nowMs = Date.UTC(2026, 0);
  const old = nowMs - 86_400_000;
  const kept = { [`A-${old}`]: 'used', [`B-${old}`]: 'same', [`C-${nowMs - 1}`]: 'recent', own: 'not ours' };
  const values = new Map(Object.entries({ A: 'changed', B: 'same' }));
  expect(mergeItems({ ...kept, [`D-${old}`]: 'unused' }, values, { used: new Set([`A-${old}`]), nowMs })).toEqual({
    items: { ...kept, [`A-${nowMs}`]: 'changed' },
    keys: { A: `A-${nowMs}`, B: `B-${old}` },
  });
});
