import { beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, Program } from '@steppe/testing';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { checkHclSample } from '../docs/hcl-samples.js';
import { withoutTimes } from '../docs/readme-examples.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { root } from '../workspace/workspace-dirs.js';
import { isAnnounced, readRecords, type Example } from './release-record.js';
import type { Surface } from './surface.js';

const CHANGELOG = readFileSync(join(root, 'CHANGELOG.md'), 'utf8');
const COMPILER_OPTIONS = {
  strict: true,
  skipLibCheck: true,
  experimentalDecorators: true,
  target: 'ES2023',
  module: 'NodeNext',
  types: ['node'],
};
/** A sample on a page may leave out the definitions of its own variables. */
const UNDEFINED_IN_SAMPLE = /-\d+\.ts\(\d+,\d+\): error TS(?:2304|18004|7006|7031):/;

async function runTool(name: string, args: readonly string[]): Promise<unknown> {
  const program = new Program(join(root, `test/dist/compatibility/${name}.js`), args);
  expect([await program.exit, program.stderr]).toEqual([0, '']);
  return JSON.parse(program.stdout);
}

/** Lists each name as the words with which the changelog would announce its removal. */
const namesOf = ({ exports, routes, flags, settings }: Surface): readonly (readonly string[])[] => [
  ...Object.entries(exports).flatMap(([entry, names]) => names.map((name) => [entry, name])),
  ...flags.map((flag) => `steppe ${flag}`.split(/ (?=-)/)),
  ...[...routes, ...settings].map((name) => [name]),
];

describe.each(readRecords())('the docs of %s', (version, record) => {
  const examples = record.examples.filter(({ name }) => !isAnnounced(CHANGELOG, version, [name]));
  const project = createTempDirectory();
  const fileOf = ({ name }: Example): string => join(project, 'src', name.replace(/\.md#(\d+)$/, '-$1.ts'));
  const compiled = (example: Example): string => fileOf(example).replace(/\.ts$/, '.js');
  let compiler: Program;

  beforeAll(async () => {
    for (const example of examples.filter(({ name, language }) => language === 'ts' || !name.includes('#'))) {
      mkdirSync(dirname(fileOf(example)), { recursive: true });
      writeFileSync(fileOf(example), example.text);
    }
    // Between them, these two directories link all packages and libraries.
    symlinkSync(join(root, 'node_modules'), join(project, 'node_modules'));
    symlinkSync(join(root, 'node_modules/.pnpm/node_modules'), join(project, 'src/node_modules'));
    writeFileSync(join(project, 'package.json'), JSON.stringify({ type: 'module' }));
    writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions: COMPILER_OPTIONS }));
    compiler = new Program(join(root, 'node_modules/.bin/tsc'), ['-p', project], { runner: [] });
    await compiler.exit;
  });

  test('show only exports, routes, commands, flags and settings that still exist', async () => {
    const today = new Set(namesOf((await runTool('print-surface', [root])) as Surface).map(String));
    const missing = namesOf(record).filter((words) => !today.has(String(words)));
    expect(missing.filter((words) => !isAnnounced(CHANGELOG, version, words))).toEqual([]);
  });

  test('have programs that compile', () => {
    const errors = compiler.output.split(/\n(?! )/).filter((error) => error !== '' && !UNDEFINED_IN_SAMPLE.test(error));
    expect(errors).toEqual([]);
  });

  test.each(examples.filter(({ output }) => output !== undefined))('say what $name prints', async (example) => {
    const program = new Program(compiled(example), [], { cwd: project, environment: { FORCE_COLOR: undefined } });
    expect([await program.exit, program.stderr]).toEqual([0, '']);
    expect(withoutTimes(program.stdout)).toBe(withoutTimes(example.output ?? ''));
  });

  test('have extensions with which an agent starts', async () => {
    // The programs of those examples are agents themselves, and run until they are stopped.
    const files = examples.filter(({ name }) => /^docs\/extending\/src\/(?!your-own-(?:program|worker))/.test(name));
    expect(await runTool('start-extensions', files.map(compiled))).toContain('/v1/acme/greeting');
  });

  test.each(examples.filter(({ language }) => language === 'hcl'))('have valid HCL in $name', ({ text }) => {
    expect(checkHclSample(text)).toEqual([]);
  });

  test('have jobs that run', async () => {
    const agent = await startBuiltAgent(`-meta=examples=${join(project, 'src/examples')}`);
    try {
      for (const job of examples.filter(({ name }) => /^examples\/.*\.hcl$/.test(name)))
        expect(await agent.command('job run', '-detach', fileOf(job))).toMatchObject({ code: 0 });
      await eventually(async () => {
        const all = await agent.json<{ JobID: string; ClientStatus: string }[]>('/v1/allocations');
        const states = new Set(all.map(({ JobID, ClientStatus }) => `${JobID} ${ClientStatus}`));
        expect(states).toEqual(new Set(['sums complete', 'web running', 'watch running']));
      });
      await eventually(async () => expect((await agent.command('job logs', 'web')).text).toContain('listening'));
    } finally {
      await agent.stop();
    }
  });
});
