import { afterAll, describe, expect, test } from '@jest/globals';
import { defineJob } from '@steppe/domain';
import { createTempDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { steppePath } from '../kit/programs.js';
import { root } from '../workspace/workspace-dirs.js';

type Files = Readonly<Record<string, string | Uint8Array>>;

/** Creates a directory without packages. @returns a function that runs `steppe` in it. */
function createProject(files: Files, env: NodeJS.ProcessEnv = {}) {
  const cwd = join(createTempDirectory(), 'my jobs');
  mkdirSync(cwd);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(cwd, name), content);
  const run = (command: string, input = '') =>
    spawnSync(process.execPath, [steppePath, ...command.split(' ')], {
      cwd,
      input,
      env: { HOME: cwd, ...env },
      encoding: 'utf8',
      // Jest cannot interrupt a synchronous call.
      timeout: 60_000,
    });
  return run;
}

const IMPORT = "import { defineJob } from '@steppe/domain';\n";
const JOB = `{ ID: id, TaskGroups: [{ Name: 'g', Count: 0, Tasks: [{ Name: 't', Driver: 'exec', Config: { command: 'a' }, KillTimeout: '10s' }] }] }`;
const esm = (code: string): string => `${IMPORT}${code}\nexport default defineJob(${JOB});`;
const COMMONJS = `const { id } = require('./id');\nmodule.exports = require('@steppe/domain').defineJob(${JOB});`;
const ID_FILE = "export type Id = string;\nenum Ids { Web = 'web' }\nexport const id: Id = Ids.Web;";
const EXPECTED = { Job: { ID: 'web', TaskGroups: [{ Tasks: [{ KillTimeout: 10_000_000_000 }] }] } };
const utf16 = (text: string): Uint8Array => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');

test.each<[string, string, string | Uint8Array, Files?]>([
  ['job.ts', 'module', esm("import { id, Id } from './id.js';")],
  ['job.ts', 'commonjs', esm("import { id } from './id'; await Promise.resolve(__dirname);")],
  ['job.mts', 'commonjs', esm("import { id } from './id.ts'; const __dirname = new URL(import.meta.url);")],
  ['job.cts', 'module', COMMONJS.replace('module.exports', 'export')],
  ['job.cjs', 'module', COMMONJS],
  ['job.js', 'commonjs', COMMONJS],
  ['job.js', 'module', `#!/usr/bin/env node\n${esm("import { id } from './id.ts';")}`],
  ['job.mjs', 'module', "export { default } from './other.mjs';", { 'other.mjs': esm("const id = 'web';") }],
  [
    'plain.ts',
    'module',
    `import pkg from './name.json' with { type: 'json' }; const { id } = pkg;\nexport default ${JOB};`,
    { 'name.json': '{"id":"web"}' },
  ],
  ['promise.ts', 'module', `${IMPORT}export default import('./id').then(({ id }) => defineJob(${JOB}));`],
  ['provided.ts', 'module', esm("import * as v from 'valibot'; const id = v.parse(v.string(), 'web');")],
  ['UTF16.TS', 'module', utf16(esm("import { id, type Id } from './id';")), { 'id.ts': utf16(ID_FILE) }],
  [
    'paths.ts',
    'module',
    esm("import { id } from '@/id';"),
    { 'tsconfig.json': '{"compilerOptions":{"paths":{"@/*":["./*"]}}}' },
  ],
])('reads %s in a project of the type %s', (...[name, type, source, others]) => {
  const run = createProject({ 'package.json': JSON.stringify({ type }), 'id.ts': ID_FILE, [name]: source, ...others });
  const { stdout, stderr } = run(`job run -output ${name}`);
  expect(stderr).toBe('');
  expect(JSON.parse(stdout)).toMatchObject(EXPECTED);
});

test('output, timers and a broken tsconfig.json do not disturb the command', () => {
  const code = `const id = process.env.ID; console.log('a'); require('node:fs').writeSync(1, 'b'); setInterval(() => {}, 9);`;
  const run = createProject({ 'job.ts': esm(code), 'tsconfig.json': '{"extends":"absent"}' }, { ID: 'web' });
  const { status, stdout, stderr } = run('job run -output job.ts');
  expect(stderr).toMatch(/^The paths of tsconfig.json are ignored: .*\na\nb$/);
  expect([status, JSON.parse(stdout)]).toMatchObject([0, EXPECTED]);
});

test('the example is the job of web.hcl', () => {
  const names = ['web.ts', 'web.hcl'];
  const run = createProject(
    Object.fromEntries(names.map((name) => [name, readFileSync(join(root, 'examples', name))])),
  );
  const [typescript, hcl] = names.map((name): unknown => JSON.parse(run(`job run -output ${name}`).stdout));
  expect(typescript).toEqual(hcl);
});

test.each<[string, string, Files?]>([
  ['job.ts:3: Job.ID must be a string, got 1', esm('const id = 1;')],
  ['job.ts: Job.TaskGroups is required', "export default { ID: 'a' };"],
  ['job.ts:2: Unexpected token', esm('const = 1;')],
  ['bad.ts:2: Unexpected token', esm("import './bad';"), { 'bad.ts': '\nconst = 1;' }],
  ['bad.ts:4: no tag', esm("import './bad';"), { 'bad.ts': "interface A {\na: 1\n}\nthrow new Error('no tag');" }],
  ["job.ts:2: Cannot find module './absent'", esm("import './absent';")],
  ['job.ts:2: late', esm("await new Promise(() => setImmediate(() => { throw new Error('late'); }));")],
  ['job.ts must export one job', 'export const job = 1;'],
  ['job.ts must export one job', 'export default () => 1;'],
  ['job.ts must export one job', ''],
  ['job.ts ended with exit code 0 before it exported a job', 'process.exit(0);'],
  ['job.ts awaits a promise that never settles', 'await new Promise(() => {});'],
])('reports: %s', (...[message, source, others]) => {
  const { status, stdout, stderr } = createProject({ 'job.ts': source, ...others })('job run -output job.ts');
  expect({ status, stdout, stderr }).toEqual({ status: 1, stdout: '', stderr: expect.stringContaining(message) });
});

describe('a file with an effect', () => {
  const trace = join(createTempDirectory(), 'ran');
  const source = esm(`const id = 'web'; require('node:fs').appendFileSync(${JSON.stringify(trace)}, 'x');`);
  const countRuns = (): number => (existsSync(trace) ? readFileSync(trace).length : 0);
  const cluster = new Cluster({ hasAcl: true });
  afterAll(() => cluster.stop());

  test.each([
    ['job run -output -', 'run only from files'],
    ['job run -output job.hcl', 'run only from files'],
    ['job run -output https://jobs.invalid/job.ts', 'Jobs are read from files'],
    ['job run -output -json job.ts', '-json is for JSON files'],
    ['job run -output -var=a=1 job.ts', '-var is for HCL files'],
    ['job run -output -var-file=a job.ts', '-var-file is for HCL files'],
    ['fmt job.ts', 'only .nomad and .hcl files'],
  ])('is not run by %s', (command, message) => {
    expect(createProject({ 'job.ts': source, 'job.hcl': source })(command, source).stderr).toContain(message);
    expect(countRuns()).toBe(0);
  });

  test('runs once for validate, plan and run, and never from a server', async () => {
    const server = cluster.addServer({ name: 'server' });
    await cluster.start();
    const run = createProject({ 'job.ts': source }, { NOMAD_ADDR: server.url, NOMAD_TOKEN: server.token });
    expect(run('job validate job.ts').stdout).toBe('Job validation successful\n');
    expect(run('job plan job.ts').stdout).toContain('+ Job: "web"');
    expect(run('job run -detach job.ts').status).toBe(0);
    expect(JSON.parse(run('job inspect -hcl web').stdout)).toMatchObject(EXPECTED);

    const Job = defineJob({
      ID: 'other',
      TaskGroups: [{ Name: 'g', Count: 0, Tasks: [{ Name: 't', Driver: 'exec', Config: { command: 'a' } }] }],
    });
    const put = (path: string, body: unknown) =>
      fetch(server.url + path, {
        method: 'PUT',
        headers: { 'X-Nomad-Token': server.token },
        body: JSON.stringify(body),
      });
    expect((await put('/v1/jobs/parse', { JobHCL: source })).status).toBe(400);
    expect((await put('/v1/jobs', { Job, Submission: { Source: source, Format: 'hcl2' } })).status).toBe(200);
    expect(run('job inspect -hcl other').stdout).toContain(source);
    expect(run('job stop -detach other').status).toBe(0);
    expect(run('job start -detach other').status).toBe(0);
    expect(countRuns()).toBe(3);
  });
});
