import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { SourceMapFiles } from './source-map-files.js';

const MAP = JSON.stringify({ version: 3, sources: ['a.ts'], mappings: 'AAEA' });

test.each([
  ['inline', `data:application/json;base64,${btoa(MAP)}`, true],
  ['under another name', 'other.map', true],
  ['malformed', 'data:,x', false],
])('a linked map that is %s', (_title, link, isFound) => {
  const script = pathToFileURL(`${createTempDirectory()}/a.js`);
  writeFileSync(new URL('other.map', script), MAP);
  writeFileSync(script, `run();\n//# sourceMappingURL=${link}\n`);
  const entry = { generatedLine: 0, originalSource: new URL('a.ts', script).href, originalLine: 2 };
  expect(new SourceMapFiles().find(script.href)?.findEntry(0, 0)).toEqual(isFound ? entry : undefined);
});
