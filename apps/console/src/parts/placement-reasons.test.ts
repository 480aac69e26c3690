import { expect, test } from '@jest/globals';
import { causesOf, countsOf, mainReasonOf } from './placement-reasons.js';

const COUNTS = {
  NodesEvaluated: 6,
  NodesExhausted: 2,
  DimensionExhausted: { memory: 1, 'network: port collision': 1 },
  ConstraintFiltered: { 'computed class ineligible': 3, 'missing drivers': 1 },
};

test('prefers the cause that excludes the most nodes', () => {
  const Causes = [
    { Kind: 'cpu', Message: 'Not enough CPU', Nodes: 1 },
    { Kind: 'driver', Message: 'Driver "dokcer" is not available', Nodes: 4 },
    { Kind: 'nodes', Message: 'Not considered: 9 nodes are down', Nodes: 9 },
  ];
  expect(mainReasonOf({ ...COUNTS, Causes })).toBe('Driver "dokcer" is not available');
  expect(mainReasonOf(COUNTS)).toBe('1 node does not have enough memory.');
});

test('explains the counts', () => {
  expect(countsOf(COUNTS).slice(1)).toEqual([
    'Exhausted on 1 node: network: port collision.',
    '1 node filtered: missing drivers.',
    '3 nodes filtered: same attributes as a node that failed a constraint.',
  ]);
  expect(countsOf({ NodesInPool: 0, NodePool: 'gpu' })).toEqual([
    'No node in the node pool "gpu" is ready and eligible.',
  ]);
});

test('bounds what comes from jobs', () => {
  const Causes = Array.from({ length: 50 }, () => ({ Kind: 'constraint', Message: 'x'.repeat(9_000), Nodes: 1 }));
  expect(causesOf({ Causes }).map(({ length }) => length)).toEqual(Array(8).fill(400));
});
