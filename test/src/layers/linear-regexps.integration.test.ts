import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

/** Runs the check on a file, and returns the lines that it reports. */
function check(lines: readonly string[]): { readonly status: number | null; readonly reported: readonly unknown[] } {
  const cwd = createTempDirectory();
  writeFileSync(join(cwd, 'sample.ts'), lines.join('\n'));
  const args = [join(root, 'tooling/linear-regexps.mjs'), 'sample.ts'];
  const { status, stdout } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  const reported = Array.from(stdout.matchAll(/^sample\.ts:(\d+):/gm), ([, line]) => lines[Number(line) - 1]);
  return { status, reported };
}

test('lint reports super-linear regular expressions and needless exceptions', () => {
  const lines = [
    String.raw`const USER_INFO = /\b([a-z][a-z0-9+.-]*:\/\/)([^\s/?#@]*)@/gi;`,
    String.raw`const SLASHES = /^\/+|\/+$/g;`,
    'const NESTED = /^(a+)+$/;',
    "const PART = '[a-z]+'; const BUILT = new RegExp(`^${PART}-?${PART}$`);",
    '// super-linear: nothing follows.',
  ];
  expect(check(lines)).toEqual({ status: 1, reported: lines });
});

test('lint accepts linear regular expressions and exceptions with a reason', () => {
  const lines = [
    'const ZEROS = /(?<!0)0+$/;',
    'const STICKY = /a+b/y;',
    '// super-linear: the text is a constant.',
    'const EXCEPTED = /0+$/;',
  ];
  expect(check(lines)).toEqual({ status: 0, reported: [] });
});
