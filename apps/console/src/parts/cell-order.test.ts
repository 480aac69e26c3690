import { expect, test } from '@jest/globals';
import { compareCells, versionOrder } from './cell-order.js';

test('the builds of agents are sorted from the oldest to the newest', () => {
  const builds = ['0.3.0', '0.4.0-dev', '0.4.0', '0.9.0', '0.10.0'].map((version) => `2.0.6+steppe.${version}`);
  expect(builds.toReversed().toSorted((a, b) => compareCells(versionOrder(a), versionOrder(b)))).toEqual(builds);
});
