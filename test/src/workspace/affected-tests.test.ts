import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { root } from './workspace-dirs.js';

type Paths = readonly string[];

const { ImportGraph } = (await import(join(root, 'tooling/import-graph.mjs'))) as {
  ImportGraph: new (root: string) => object;
};
const { selectAffectedTests } = (await import(join(root, 'scripts/affected-tests.mjs'))) as {
  selectAffectedTests: (graph: object, changes: Paths, readOld: (path: string) => string | undefined) => Paths;
};

const manifest = (name: string, fields = {}): string => JSON.stringify({ name: `@steppe/${name}`, ...fields });
const BARREL = `export { add } from './add.js'; export { sub as minus } from './sub.js'; export * from './more.js';`;
const FILES: Readonly<Record<string, string>> = {
  'docs/empty.txt': '',
  'examples/README.md': '',
  'apps/server/package.json': manifest('server'),
  'apps/server/src/main.ts': `import { mul } from '@steppe/math/internal';`,
  'packages/math/package.json': manifest('math', { exports: { './internal': { '@steppe/source': './src/index.ts' } } }),
  'packages/math/src/index.ts': BARREL,
  'packages/math/src/add.ts': 'export const add = 1; export type Sum = number;',
  'packages/math/src/sub.ts': `export const sub = read('table.txt');`,
  'packages/math/src/more.ts': `export { mul } from './mul.js';`,
  'packages/math/src/mul.ts': 'export const mul = 3;',
  'packages/math/src/sum.test.ts': `import { add } from './add.js';`,
  'packages/bank/package.json': manifest('bank', { imports: { '#math': '@steppe/math/internal' } }),
  'packages/bank/src/debit.ts': `import { minus } from '#math'; export const debit = minus;`,
  'packages/bank/src/add.test.ts': `import { add } from '@steppe/math/internal';`,
  'packages/bank/src/add.system.test.ts': `import { add } from '@steppe/math/internal';`,
  'packages/bank/src/lazy.test.ts': `await import('./debit.js');`,
  'packages/bank/src/types.test.ts': `import type { Sum } from '../../math/src/add.js';`,
  'packages/bank/src/mocked.test.ts': `import type * as original from './debit.js';`,
  'test/package.json': manifest('test'),
  'test/src/docs/links.test.ts': '',
  'test/src/program.integration.test.ts': `start('apps/server/dist/bundle/main.mjs');`,
};
const USERS_OF_DEBIT = ['packages/bank/src/lazy.test.ts', 'packages/bank/src/mocked.test.ts'];
const graph = new ImportGraph(writeFiles(createTempDirectory(), FILES));
const select = (path: string, oldText = FILES[path]): Paths => selectAffectedTests(graph, [path], () => oldText);

test('a module selects the fast tests that import its values, the nearest first, and no others behind its barrel', () => {
  expect(select('packages/math/src/add.ts')).toEqual([
    'packages/math/src/sum.test.ts',
    'packages/bank/src/add.test.ts',
  ]);
});

test('renamed exports, private specifiers and lazy imports are followed', () => {
  expect(select('packages/math/src/sub.ts')).toEqual(USERS_OF_DEBIT);
});

test('code in a bundled app selects the tests that start it', () => {
  expect(select('packages/math/src/mul.ts')).toEqual(['test/src/program.integration.test.ts']);
});

test('an edit of a barrel selects the users of the names that it has redirected', () => {
  const selected = select('packages/math/src/index.ts', BARREL.replace('./sub.js', './old.js'));
  expect(selected).toContain('packages/bank/src/lazy.test.ts');
  expect(selected).not.toContain('packages/bank/src/add.test.ts');
});

test('other files select their readers', () => {
  expect(select('packages/math/src/table.txt')).toEqual(USERS_OF_DEBIT);
  expect(select('packages/math/NOTES.md')).toEqual(['test/src/docs/links.test.ts']);
  expect(select('packages/bank/package.json')).toHaveLength(4);
  expect(select('pnpm-lock.yaml')).toHaveLength(7);
});
