import { expect, test } from '@jest/globals';
import { build, stop as stopEsbuild } from 'esbuild';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

const PROGRAM = `
  import { checkJob, parseJobFile } from '@steppe/domain';
  const source = \`job "a" {
    meta {
      yaml    = yamldecode("a: b").a
      hash    = substr(bcrypt("a", 4), 0, 7)
      pattern = regex_replace("x1", "[0-9]", "y")
      address = cidrhost("fd00::/64", 5)
    }
    task "t" {
      driver = "exec"
      config { command = "true" }
    }
  }\`;
  console.log(JSON.stringify([checkJob(source).errors, parseJobFile(source).job?.Meta, 'require' in globalThis]));
`;

test('libraries that are loaded on first use work in a bundle of ES modules, which has no require', async () => {
  const stdin = { contents: PROGRAM, resolveDir: join(root, 'test') };
  const { outputFiles } = await build({ stdin, bundle: true, platform: 'node', format: 'esm', write: false });
  await stopEsbuild();
  // A program on the standard input or behind `--eval` can have a global `require`.
  const input = `delete globalThis.require;\n${outputFiles[0]?.text}`;
  const output = execFileSync(process.execPath, ['--input-type=module'], { input, encoding: 'utf8' });
  expect(JSON.parse(output)).toEqual([[], { yaml: 'b', hash: '$2a$04$', pattern: 'xy', address: 'fd00::5' }, false]);
});
