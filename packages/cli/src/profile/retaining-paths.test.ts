import { expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import { heapSnapshotText, type FakeObject } from '../testing/heap-snapshot-text.js';
import { HeapGraph } from './heap-graph.js';
import { retainingPaths } from './retaining-paths.js';

/** Reads in pieces that end within numbers and strings. */
function graphOf(text: string): HeapGraph {
  const file = Buffer.from(text);
  let position = 0;
  return new HeapGraph((buffer) => {
    const count = file.copy(buffer, 0, position, position + 61);
    position += count;
    return count;
  });
}

const pathsOf = (objects: readonly FakeObject[]) => retainingPaths(graphOf(heapSnapshotText(objects)));

const HEAP: readonly FakeObject[] = [
  {
    edges: [
      ['cache', 3, 'weak'],
      ['store', 1],
      ['a"]\\', 5],
    ],
  },
  { size: 1, edges: [['sessions', 2]] },
  {
    name: 'Array',
    size: 1,
    edges: [
      [0, 3],
      [1, 4],
    ],
  },
  { name: 'Session', size: 600, edges: [['owner', 1]] },
  { name: 'Session', size: 400 },
  { name: 'hunter2', type: 'string', size: 500 },
];

test('adds up the elements of a collection, ignores weak references, and shows no content of strings', () => {
  expect(pathsOf(HEAP)).toEqual([
    { bytes: 1_000, isLowerBound: false, count: 2, className: 'Session', path: '.store.sessions[Session]' },
    { bytes: 500, isLowerBound: false, count: 1, className: '(string)', path: '.a\\"]\\\\' },
  ]);
});

test.each<[string, (index: number, size: number) => NonNullable<FakeObject['edges']>]>([
  ['a linked list', (index, size) => [['next', (index + 1) % size]]],
  ['a chain of different keys', (index, size) => [[`k${index}`, (index + 1) % size]]],
  ['a dictionary', (index, size) => Array.from({ length: index === 0 ? size : 0 }, (_, i) => [`k${i}`, i])],
])('%s is one row, and takes linear time', (_, edgesOf) => {
  const [first] = inLinearTime(30_000, (size) =>
    pathsOf(Array.from({ length: size }, (_item, index) => ({ size: 1, edges: edgesOf(index, size) }))),
  );
  expect(first?.bytes).toBeGreaterThan(28_000);
});

const TEXT = heapSnapshotText(HEAP);

test.each([
  ['an empty file', '', 'ends too early'],
  ['another kind of file', '{"nodes":[{"id":1}]}', 'not a heap snapshot'],
  ['a head without end', `{"snapshot":${' '.repeat(70_000)}`, 'not a heap snapshot'],
  ['a truncated file', TEXT.slice(0, -9), 'ends too early'],
  ['a missing field', TEXT.replace('self_size', 'other'), 'self_size'],
  ['a huge count', TEXT.replace('"node_count":6', '"node_count":1e15'), 'node_count'],
  ['a wrong count', TEXT.replace('"node_count":6', '"node_count":7'), 'does not match its head'],
  ['references that are missing', TEXT.replace('"nodes":[0,1,0,0,3', '"nodes":[0,1,0,0,99'), 'do not match'],
  ['a reference to nothing', heapSnapshotText([{ edges: [['a', 1]] }]), 'do not match'],
])('%s is refused', (_, text, reason) => {
  expect(() => graphOf(text)).toThrow(reason);
});

test('a long string outside the heap counts as the least that it can be, unless it is the source of a module', () => {
  const external = { type: 'string', name: 'x'.repeat(1_024), size: 24 };
  const root = {
    edges: [
      ['texts', 1],
      ['source', 2, 'internal'],
    ],
  } as const;
  expect(pathsOf([root, external, external])).toEqual([
    { bytes: 1_031_937, isLowerBound: true, count: 1, className: '(string)', path: '.texts' },
  ]);
});
