import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, Program } from '@steppe/testing';
import { build, stop as stopEsbuild } from 'esbuild';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../', import.meta.url));
let directory = '';
beforeAll(async () => {
  // Inside the package, so that the program finds the installed packages.
  directory = createTempDirectory(join(root, 'dist'));
  await build({
    entryPoints: { server: '@steppe/server' },
    absWorkingDir: root,
    outdir: directory,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    external: ['lmdb'],
    logLevel: 'error',
    banner: {
      js: "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);",
    },
  });
  await stopEsbuild();
});

test('modules that import installed packages work in an agent that is bundled with its own copies', async () => {
  const program = new Program(fileURLToPath(new URL('../../dist/copies/modules-of-another-copy.js', import.meta.url)), [
    join(directory, 'server.mjs'),
  ]);
  expect([await program.exit, program.stderr]).toEqual([0, '']);
  expect(JSON.parse(program.stdout)).toEqual({
    snapshot: '200 {"nodes":0,"secret":"<redacted>"}',
    refusal: '403 Permission denied',
    reloaded: '["server.encrypt"]',
  });
});
