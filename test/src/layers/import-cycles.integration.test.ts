import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

/** Ways in which a module imports `index.ts`, which imports the module. */
const CYCLES = {
  'value.ts': "import { a } from './index.js';",
  'type.ts': "import type { A } from './index.js';",
  'export.ts': "export * from './index.js';",
  'dynamic.tsx': "await import('./index.js');",
  'inline.ts': "type A = import('./index.js').A;",
  'required.cts': "require('./index.js');",
  'assigned.cts': "import type a = require('./index.js');",
  'entry.ts': "import '@steppe/a';",
  'private.ts': "import '#self';",
};

const importOf = (file: string): string => `import './${file.replace(/tsx?$/, 'js')}';`;
const FILES = {
  ...CYCLES,
  'index.ts': [...Object.keys(CYCLES), 'quoted.ts'].map(importOf).join('\n'),
  'quoted.ts': `// import './index.js';\nconst text = "import('./index.js')";`,
  'broken.ts': "import './quoted.js'; import './gone.js';",
  '../package.json': JSON.stringify({
    name: '@steppe/a',
    exports: { '.': { '@steppe/source': './src/index.ts' } },
    imports: { '#self': '@steppe/a' },
  }),
};

let result: SpawnSyncReturns<string>;
beforeAll(() => {
  const cwd = createTempDirectory();
  mkdirSync(join(cwd, 'apps'));
  for (const [name, text] of Object.entries(FILES)) {
    const file = join(cwd, 'packages/a/src', name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  result = spawnSync(process.execPath, [join(root, 'tooling/import-cycles.mjs')], { cwd, encoding: 'utf8' });
});

test.each(Object.entries(CYCLES))('lint reports the cycle through %s: %s', (file) => {
  expect(result.stdout).toMatch(new RegExp(`^Import cycle: .*/${file}`, 'm'));
});

test('lint reports the import of a missing file, and nothing else', () => {
  const others = result.stdout.split('\n').filter((line) => !line.startsWith('Import cycle') || /quoted/.test(line));
  expect(others).toEqual(['packages/a/src/broken.ts imports ./gone.js, which does not exist', '']);
  expect(result.status).toBe(1);
});
