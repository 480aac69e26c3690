import { expect, test } from '@jest/globals';
import { runInNewContext } from 'node:vm';
import { chooseSeeds } from './choose-seeds.js';
import { findFaults, withFaults } from './faults.js';

const SOURCE = `const EARLY = 1 < 2;
  (used, limit, isOpen) => isOpen && used + 1 <= limit`;

test('each fault acts only while it is switched on, also inside of another', () => {
  const faults = findFaults('fits.ts', SOURCE);
  const planted = withFaults(SOURCE, [...faults.entries()]).replaceAll(': any', '');
  const answersWith = (active: number) => {
    const fits = runInNewContext(planted, {
      plant: (id: number, ...values: unknown[]) => values[Number(id === active)],
    });
    return [fits(1, 2, true), fits(2, 2, true), fits(1, 2, false)].map(Number).join('');
  };
  expect(answersWith(-1)).toBe('100');
  expect(faults.map(({ description, line }, id) => [line, description, answersWith(id)])).toEqual([
    [2, 'isOpen  →  true', '101'],
    [2, 'used + 1 <= limit  →  true', '110'],
    [2, 'used + 1 <= limit  →  its opposite', '010'],
    [2, 'used + 1 <= limit  →  <', '000'],
    [2, 'used + 1  →  used', '110'],
  ]);
});

test('the chosen seeds are the cheap ones that add the most', () => {
  const candidates = [
    { seed: 1, commits: 5_000, covers: [1, 2, 3] },
    { seed: 2, commits: 50, covers: [1, 2, 3] },
    { seed: 3, commits: 50, covers: [1, 2] },
    { seed: 4, commits: 50, covers: [4, 5] },
  ];
  expect(chooseSeeds(candidates, 400)).toEqual([2, 4]);
});
