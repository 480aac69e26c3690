import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { isTaskFunction } from '@steppe/template';
import { readFileSync, writeFileSync } from 'node:fs';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { isPlaceholder, MISSING_FUNCTIONS, missingTables } from './missing.js';

const FILE = new URL('../../../docs/reference/missing.md', import.meta.url);
const TABLE = /^\|.*(?:\n\|.*)+/gm;

let started: TestAgent;
beforeAll(async () => {
  started = await startDevAgent({ tokens: {} });
});
afterAll(() => started.stop());

/** `UPDATE_DOCS=1` writes the tables before it compares them. */
test('docs/reference/missing.md has the unsupported settings, template functions and routes', () => {
  const tables = missingTables(started.agent.routes);
  if (process.env['UPDATE_DOCS'] === '1') {
    const left = [...tables];
    writeFileSync(
      FILE,
      readFileSync(FILE, 'utf8').replace(TABLE, () => left.shift() ?? ''),
    );
  }
  expect(readFileSync(FILE, 'utf8').match(TABLE)).toEqual(tables);
});

test('no template function that is listed as missing exists', () => {
  expect(Object.values(MISSING_FUNCTIONS).flat().filter(isTaskFunction)).toEqual([]);
});

test('no other route answers that it is not supported', async () => {
  const others = started.agent.routes.filter((route) => route.describes?.isRefused === true && !isPlaceholder(route));
  expect(others).not.toEqual([]);
  for (const { path, methods } of others) {
    const method = methods === 'any' ? 'GET' : (methods[0] ?? 'GET');
    const { status } = await started.request(path.replace(/:\w+\+?|\*/g, 'x'), { method, token: 'root' });
    expect([path, status]).not.toEqual([path, 501]);
  }
});
