import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** Bundles a program of this directory into one file. @returns its path */
export function bundleProgram(name: string): string {
  // Within the package, so that the native module is found.
  const file = join(process.cwd(), `.cache/crash/${name}.mjs`);
  const { status, stderr } = spawnSync(
    join(process.cwd(), '../../node_modules/.bin/esbuild'),
    [
      `src/engine/lmdb/crash/${name}.ts`,
      `--outfile=${file}`,
      '--bundle',
      '--platform=node',
      '--format=esm',
      '--conditions=@steppe/source',
      '--external:#lmdb',
    ],
    { encoding: 'utf8' },
  );
  assert.equal(status, 0, stderr);
  return file;
}
