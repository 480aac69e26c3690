import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { SourceMapFiles } from './source-map-files.js';
import { loadSourceMaps, SourcePositions } from './source-positions.js';

const MAP = JSON.stringify({ version: 3, sources: ['a.ts'], mappings: 'AAEA' });

test.each([
  ['inline', `data:application/json;base64,${btoa(MAP)}`, true],
  ['inline without base64', `data:application/json,${encodeURIComponent(MAP)}`, true],
  ['followed by a comment', 'other.map\n//# debugId=1', true],
  ['followed by code', 'other.map\nrun();', false],
  ['under another name', 'other.map', true],
  ['malformed', 'data:,x', false],
])('a linked map that is %s', (_title, link, isFound) => {
  const script = pathToFileURL(`${createTempDirectory()}/a.js`);
  writeFileSync(new URL('other.map', script), MAP);
  writeFileSync(script, `run();\n//# sourceMappingURL=${link}\n`);
  const entry = { generatedLine: 0, generatedColumn: 0, originalSource: new URL('a.ts', script).href, originalLine: 2 };
  expect(new SourceMapFiles().find(script.href)?.findEntry(0, 0)).toEqual(isFound ? entry : undefined);
});

test('finds the map of a script that is named by its path, or with a query, and honours its source root', () => {
  const script = pathToFileURL(`${createTempDirectory()}/a b.cjs`);
  writeFileSync(new URL(`${script.href}.map`), JSON.stringify({ ...JSON.parse(MAP), sourceRoot: 'src' }));
  for (const name of [fileURLToPath(script), `${script.href}?v=2`]) {
    const originalSource = new URL('src/a.ts', script).href;
    expect(new SourceMapFiles().find(name)?.findEntry(0, 0)).toMatchObject({ originalSource });
  }
});

test('loads a large map of one line while the event loop runs, and keeps it', async () => {
  const url = `${createTempDirectory()}/a.js`;
  writeFileSync(`${url}.map`, JSON.stringify({ ...JSON.parse(MAP), mappings: `AAAA${',CACA'.repeat(500_000)}` }));
  let hasTurned = false;
  setImmediate(() => (hasTurned = true));
  await loadSourceMaps([{ url }]);
  rmSync(`${url}.map`);
  const { line } = new SourcePositions().frameOf({ functionName: 'f', url, lineNumber: 0, columnNumber: 400_000 });
  expect([hasTurned, line]).toEqual([true, 400_001]);
});
