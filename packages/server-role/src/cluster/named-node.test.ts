import { expect, test } from '@jest/globals';
import { namedNodeId } from './named-node.js';

const NODES = [
  { id: 'aa11', name: 'web', status: 'down' },
  { id: 'aa22', name: 'web', status: 'ready' },
  { id: 'db33', name: 'old', status: 'down' },
  { id: 'cc44', name: 'db', status: 'ready' },
  { id: 'ee55', name: 'twin', status: 'ready' },
  { id: 'ee66', name: 'twin', status: 'disconnected' },
] as const;

test.each([
  ['a prefix, in any case', 'AA1', 'aa11'],
  ['a name that a dead node had too', 'web', 'aa22'],
  ['the name of a dead node', 'old', 'db33'],
  ['an ID before a name', 'db', 'db33'],
])('finds a node by %s', (_, text, id) => {
  expect(namedNodeId(NODES, text)).toBe(id);
});

test.each([
  ['aa', '"aa" matches 2 nodes: aa11, aa22'],
  ['twin', '"twin" matches 2 nodes: ee55, ee66'],
  ['we', 'Unknown node "we"'],
  ['c', 'Unknown node "c"'],
])('refuses %s', (text, message) => {
  expect(() => namedNodeId(NODES, text)).toThrow(message);
});
