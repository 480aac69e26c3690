import { expect, test } from '@jest/globals';
import { flameGraphPage } from '@steppe/profiling/internal';
import { Readable } from 'node:stream';
import { decodeCapture } from './decode-capture.js';

const SCRIPT = 'file:///task/local/main.js';
const END = { type: 'end', durationMs: 1_000, root: '/task' };
const FRAME = { functionName: 'hot', scriptId: '1', url: SCRIPT, lineNumber: 0, columnNumber: 0 };
const node = (id: number, ...children: number[]) => ({ id, callFrame: FRAME, hitCount: 1, children });
const cpu = (...nodes: object[]) => ({ type: 'cpu', nodes });
const mapPart = (text: string) => ({ type: 'map', script: SCRIPT, url: `${SCRIPT}.map`, base64: btoa(text) });
const mapTo = (source: string): string => JSON.stringify({ version: 3, sources: [source], mappings: 'AAIA' });
const heapTree = (depth: number): object => ({
  ...node(depth),
  selfSize: 1,
  children: depth === 0 ? [] : [heapTree(depth - 1)],
});

function decode(...records: object[]) {
  const lines = records.map((record) => Buffer.from(`${JSON.stringify(record)}\n`));
  return decodeCapture(Readable.from(lines), { kind: 'cpu', timeMs: 0 });
}

test('adds up slices, and applies a source map that follows in parts', async () => {
  const map = mapTo('src/main.ts');
  const { samples } = await decode(cpu(node(1)), cpu(node(1)), mapPart(map.slice(0, 7)), mapPart(map.slice(7)), END);
  expect(samples).toMatchObject([{ stack: [{ file: '/local/src/main.ts', line: 5 }], values: [2, 20_000_000] }]);
});

test('a script with an invalid source map keeps its own lines', async () => {
  const { samples } = await decode(cpu(node(1)), mapPart('null'), END);
  expect(samples).toMatchObject([{ stack: [{ file: '/local/main.js', line: 1 }] }]);
});

test('names are short, and have no effect on terminals and pages', async () => {
  const callFrame = { ...FRAME, functionName: '\u001B[2J</script><img>'.padEnd(9_999, 'x') };
  const profile = await decode(cpu({ ...node(1), callFrame }), mapPart(mapTo('%1B%0A%E2%80%AE.ts')), END);
  expect(profile.samples[0]?.stack).toEqual([
    { functionName: '?[2J</script><img>'.padEnd(512, 'x'), file: '/local/???.ts', line: 5 },
  ]);
  expect(flameGraphPage(profile, 'cpu')).not.toContain('<img');
});

test.each([
  ['a cycle', cpu(node(1, 2), node(2, 1)), 'not a tree'],
  ['a cycle beside the root', cpu(node(1), node(2, 2)), 'not a tree'],
  ['a deep CPU tree', cpu(...Array.from({ length: 1_100 }, (_, id) => node(id, id + 1))), 'too deep'],
  ['a deep heap tree', { type: 'heap', profile: { head: heapTree(300), samples: [] } }, 'too deep'],
  ['a negative count', cpu({ ...node(1), hitCount: -1 }), 'nodes.0.hitCount is not valid'],
  ['an endless duration', { ...END, durationMs: 1e300 }, 'durationMs is not valid'],
  ['an error, without its escapes', { type: 'error', message: 'no\u001B[2J' }, 'no?[2J'],
  ['a reply without an end', cpu(node(1)), 'during the capture'],
])('rejects %s', async (_, record, message) => {
  await expect(decode(record)).rejects.toThrow(message);
});
