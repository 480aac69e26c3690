import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleProgram, runEsbuild, runNode } from '../testing/bundle-program.js';

const SUBJECT = `interface Unused {
  shiftsTheLines: true;
}
const kept: unknown[] = [];
function spinForever(): void { for (;;); }
function keepArrays(): void { for (let i = 0; i < 200; i += 1) kept.push(new Array(8_000).fill(i)); }
function run(): void {
  keepArrays();
  setInterval(() => { for (const end = Date.now() + 20; Date.now() < end; ); }, 1);
}
Object.assign(globalThis, { subject: { run, spin: spinForever, kept } });
`;

let directory: string;
let program: string;

beforeAll(async () => {
  directory = createTempDirectory();
  writeFileSync(join(directory, 'subject.ts'), SUBJECT);
  program = await bundleProgram('format-program', directory);
});

async function framesOf(script: string): Promise<Record<string, string[]>> {
  // V8 attributes a loop that it has compiled before a capture to its caller.
  return JSON.parse(await runNode('--max-opt=0', program, join(directory, script))) as Record<string, string[]>;
}

const EXPECTED = {
  cpu: expect.arrayContaining(['spinForever subject.ts:5', '(anonymous subject.ts:9) subject.ts:9']),
  heap: expect.arrayContaining(['keepArrays subject.ts:6']),
  goroutine: expect.arrayContaining(['spinForever subject.ts:5', 'run subject.ts:9']),
};

test.each([
  ['an ES module with a map beside it', 'beside.mjs', ['--format=esm', '--sourcemap']],
  ['CommonJS with an inline map', 'inline.cjs', ['--format=cjs', '--sourcemap=inline']],
  ['a minified bundle', 'minified.cjs', ['--bundle', '--minify', '--sourcemap']],
])('each kind of profile names the sources of %s', async (_, script, options) => {
  await runEsbuild(join(directory, 'subject.ts'), join(directory, script), options);
  expect(await framesOf(script)).toEqual(EXPECTED);
});

if (Reflect.get(process.features, 'typescript')) {
  test('each kind of profile names TypeScript that Node.js strips itself', async () => {
    expect(await framesOf('subject.ts')).toEqual(EXPECTED);
  });
}
