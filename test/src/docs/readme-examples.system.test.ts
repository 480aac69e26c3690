import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, Program } from '@steppe/testing';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { DOCUMENTS } from './documents.js';
import { README_EXAMPLES, RUNNABLE_EXAMPLES, withoutTimes, type ReadmeExample } from './readme-examples.js';

const COMPILER_OPTIONS = { strict: true, skipLibCheck: true, target: 'ES2023', module: 'NodeNext', types: ['node'] };

const project = createTempDirectory();
const programs: Program[] = [];
let compiler: Program;

beforeAll(async () => {
  mkdirSync(join(project, 'node_modules/@steppe'), { recursive: true });
  for (const name of ['inversify', '@types']) {
    symlinkSync(join(root, 'node_modules', name), join(project, 'node_modules', name));
  }
  for (const { name, directory, program } of README_EXAMPLES) {
    symlinkSync(join(root, directory), join(project, 'node_modules/@steppe', name));
    writeFileSync(join(project, `${name}.mts`), program);
  }
  const samples = DOCUMENTS.find(({ path }) => path === 'README.md')?.samples ?? [];
  for (const [n, { text }] of samples.filter(({ language }) => language === 'ts').entries()) {
    writeFileSync(join(project, `root-${n}.mts`), text);
  }
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions: COMPILER_OPTIONS }));
  compiler = new Program(join(root, 'node_modules/.bin/tsc'), ['-p', project], { runner: [] });
  programs.push(compiler);
  await compiler.exit;
});

afterAll(() => {
  for (const program of programs) program.kill('SIGKILL');
});

async function expectOutput({ name, output }: ReadmeExample): Promise<void> {
  // No example may reach the container engine of the machine.
  const environment = { DOCKER_HOST: `unix://${project}/no-engine.sock`, FORCE_COLOR: undefined };
  const program = new Program(`${name}.mjs`, [], { cwd: project, environment });
  programs.push(program);
  expect([await program.exit, program.stderr]).toEqual([0, '']);
  expect(output).not.toBe('');
  expect(withoutTimes(program.stdout)).toBe(withoutTimes(output));
}

test('the examples of all READMEs compile in strict mode', async () => {
  expect([await compiler.exit, compiler.output]).toEqual([0, '']);
});

test.each(RUNNABLE_EXAMPLES)('the example of $name prints what its README shows', expectOutput);
