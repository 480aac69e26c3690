import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, jobSpec, writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { README_EXAMPLES } from '../docs/readme-examples.js';
import { Cluster } from '../kit/cluster.js';
import { finished, runProgram, steppePath, type CommandResult } from '../kit/programs.js';
import { startSingleNode } from '../kit/single-node.js';
import { root } from '../workspace/workspace-dirs.js';

const cluster = new Cluster();
const agent = cluster.add();
const WITHOUT_SANDBOX = 'plugin "node" { config { allowed_isolation = ["process"] } }';
const PATH = `${join(root, 'node_modules/.bin')}:${process.env['PATH']}`;

beforeAll(async () => {
  await startSingleNode(agent, WITHOUT_SANDBOX);
  await agent.waitForNodes(1);
});
afterAll(() => cluster.stop());

const server = (answer: string): string => `
  if (process.env.BROKEN) require('a-missing-package');
  require('node:http').createServer((_, response) => response.end(JSON.stringify(${answer}))).listen(process.env.PORT);`;

const createProject = (name: string, files: Record<string, string> = {}): string =>
  writeFiles(createTempDirectory(), {
    'package.json': JSON.stringify({ name }),
    'server.js': server(`{ env: process.env, files: require('node:fs').readdirSync('.') }`),
    ...files,
  });

const run = (cwd: string, ...args: readonly string[]) =>
  runProgram(steppePath, args, { cwd, environment: { STEPPE_ADDR: agent.url, PATH } });
const deploy = (cwd: string, ...flags: readonly string[]): Promise<CommandResult> =>
  finished(run(cwd, 'deploy', '-isolation=process', '-healthy-deadline=4m', ...flags));
const ending = (code: number, text: RegExp) => ({ code, text: expect.stringMatching(text) });

/** The answer at the address that a command has ended with. */
async function ask({ text }: CommandResult): Promise<unknown> {
  expect(text).toContain('is running at:');
  return (await fetch(/running at:\s+(\S+)/.exec(text)?.[1] ?? '')).json();
}

test.concurrent('values reach the process exactly, outlast later deployments, and are reverted like code', async () => {
  const env = { ODD: 'a "b" #c $d ${NOMAD_JOB_ID} {{ e }}\n\\n ü ', EMPTY: '', 'a.b': 'open#sesame' };
  const project = createProject('values', { 'secrets.txt': `ODD='${env.ODD}'\nEMPTY=\na.b=open#sesame\nPORT=3000` });
  const expected = { env, files: ['.steppeignore', 'package.json', 'server.js'] };
  expect(await ask(await deploy(project, '-env-file=secrets.txt', '-memory=128', '-tag=public'))).toMatchObject(
    expected,
  );
  for (const path of ['', '/submission?version=0'])
    expect((await agent.request(`/v1/job/values${path}`)).text).not.toContain('sesame');
  expect(await deploy(project, '-verbose')).toEqual(ending(0, /Skipping app[^]*Version 0 is deployed/));

  writeFiles(project, { 'secrets.txt': 'ODD=changed\nBROKEN=1' });
  expect(await deploy(project, '-env-file=secrets.txt', '-replace-values')).toEqual(
    ending(
      1,
      /loses .*EMPTY[^]*Cannot find module 'a-missing-package'[^]*whole output.\n\n.*was reverted to version 0/,
    ),
  );
  expect((await agent.command('job scale', 'values', '2')).code).toBe(0);
  const { text } = await deploy(project);
  const urls = text.match(/http:\S+/g) ?? [];
  expect(await Promise.all(urls.map(async (url) => (await fetch(url)).json()))).toMatchObject([expected, expected]);
  expect(await agent.json('/v1/job/values')).toMatchObject({
    TaskGroups: [{ Services: [{ Tags: ['public'] }], Tasks: [{ Resources: { MemoryMB: 128 } }] }],
  });
});

test.concurrent.each(['npm', 'pnpm'])('a package in a workspace of %s runs with its dependencies', async (manager) => {
  const local = manager === 'npm' ? '*' : 'workspace:*';
  const workspace = writeFiles(createTempDirectory(), {
    'package.json': JSON.stringify({ workspaces: ['apps/*'] }),
    'pnpm-workspace.yaml': 'packages: ["apps/*"]\nstoreDir: .store',
    'package/package.json': JSON.stringify({ name: 'tax', version: '1.0.0' }),
    'package/index.js': 'module.exports = 19',
    'apps/prices/package.json': JSON.stringify({
      name: '@acme/prices',
      version: '1.0.0',
      scripts: { build: 'cp source.js index.js' },
      dependencies: { tax: 'file:../../tax.tgz' },
    }),
    'apps/prices/source.js': `module.exports = 100 + require('tax')`,
    'apps/web/package.json': JSON.stringify({
      name: `@acme/${manager}`,
      scripts: { start: 'UNIT=EUR node -r ./setup.js main.js "a b"' },
      dependencies: { '@acme/prices': local },
    }),
    'apps/web/setup.js': 'globalThis.isSetUp = true',
    'apps/web/main.js': server(`[require('@acme/prices'), process.env.UNIT, isSetUp, process.argv[2]]`),
  });
  execFileSync('tar', ['czf', 'tax.tgz', 'package'], { cwd: workspace });
  const install = runProgram(manager, ['install', '--offline'], { runner: [], cwd: workspace, environment: { PATH } });
  expect(await finished(install)).toEqual(ending(0, /./));
  expect(await ask(await deploy(workspace, 'apps/web'))).toEqual([119, 'EUR', true, 'a b']);
});

test.concurrent('job run runs the output, with more files than a node unpacks from a download', async () => {
  const many = Object.fromEntries(Array.from({ length: 4_100 }, (_, n) => [`data/${n}`, '']));
  const main = server(`[require('node:fs').readdirSync('data').length, process.env.PASSWORD]`);
  const project = createProject('printed', { ...many, 'server.js': main, '.env': 'PASSWORD=sesame' });
  const printed = run(
    project,
    'deploy',
    '-output',
    '-isolation=process',
    '-env-file=.env',
    '-check-path=/up',
    '-healthy-deadline=4m',
  );
  expect(await finished(printed)).toEqual({ code: 0, text: expect.not.stringContaining('sesame') });
  writeFiles(project, { 'job.hcl': printed.stdout });
  expect(await agent.command('job run', join(project, 'job.hcl'))).toEqual(ending(0, /Uploading app\.tar\.gz/));
  const [instance] = await agent.json<{ Address: string; Port: number }[]>('/v1/service/printed');
  expect(await (await fetch(`http://${instance?.Address}:${instance?.Port}`)).json()).toEqual([4_100, 'sesame']);
  expect((await agent.command('job plan', join(project, 'job.hcl'))).code).toBe(0);
  expect(await deploy(project)).toEqual(ending(1, /did not create it/));
});

test.concurrent('a first release that never listens fails, and claims no revert', async () => {
  const project = createProject('deaf', { 'server.js': 'setInterval(() => {}, 1000)' });
  expect(await deploy(project, '-healthy-deadline=20s')).toEqual(
    ending(1, /must listen on process.env.PORT[^]*was not reverted.*\ndeaf has no healthy/),
  );
});

test.concurrent('nothing is registered after a failed build, without room, or without a sandbox', async () => {
  const manifest = JSON.stringify({ name: 'refused', scripts: { build: 'exit 3' } });
  const project = createProject('refused', { 'package.json': manifest, 'addon.node': 'MZ' });
  expect(await deploy(project)).toEqual(ending(1, /build failed with exit code 3/));
  expect(await deploy(project, '-skip-build', '-memory=9999999')).toEqual(
    ending(1, /native module refused is built for windows[^]*cannot be placed[^]*memory/),
  );
  expect(await finished(run(project, 'deploy'))).toEqual(ending(1, /No node has the sandbox.*-isolation=process/));
  expect((await agent.request('/v1/job/refused')).status).toBe(404);
});

test.concurrent('-force replaces another job', async () => {
  await agent.put('/v1/jobs', { Job: jobSpec('taken', { group: { Count: 0 } }) });
  expect(await deploy(createProject('other'), '-name=taken', '-force', '-detach')).toEqual(ending(0, /Evaluation ID/));
  await eventually(async () => expect(await agent.json('/v1/service/taken?healthy=true')).toHaveLength(1));
});

test.concurrent('a development agent needs no sandbox', async () => {
  const dev = await cluster.add({ isDev: true, config: WITHOUT_SANDBOX }).start();
  await dev.waitForNodes(1);
  const result = await dev.command('deploy', createProject('local'));
  expect(result).toEqual(ending(0, /without isolation/));
  expect(await ask(result)).toMatchObject({ env: { NODE_ENV: 'production' } });
});

test.concurrent('no instance starts without a stored value; -entry lasts, and files have the time of unpacking', async () => {
  const main = server(`[process.env.KEY, require('node:fs').statSync(__filename).mtimeMs > ${Date.now()}]`);
  const project = createProject('lost', { 'other.js': main, '.env': 'KEY=old' });
  expect(await ask(await deploy(project, '-env-file=.env', '-entry=other.js'))).toEqual(['old', true]);
  await agent.put('/v1/var/nomad/jobs/lost/web/app', { Items: { KEY: 'by hand' } });
  expect(await deploy(project)).toEqual(ending(1, /has lost the stored KEY/));
  const [first] = await agent.json<{ ID: string }[]>('/v1/job/lost/allocations');
  await agent.put(`/v1/allocation/${first?.ID}/stop`);
  await eventually(async () =>
    expect((await agent.request('/v1/job/lost/allocations')).text).toContain('it has no key'),
  );
  await eventually(async () => expect((await agent.command('job status', 'lost')).text).toContain('deploy -env-file'));
  writeFiles(project, { '.env': 'KEY=new' });
  expect(await ask(await deploy(project, '-env-file=.env'))).toEqual(['new', true]);
});

test.concurrent('an exhausted heap is named, with the flag that raises it', async () => {
  const start = 'NODE_OPTIONS=--max-old-space-size=32 node server.js';
  const project = createProject('greedy', {
    'package.json': JSON.stringify({ name: 'greedy', scripts: { start } }),
    'server.js': 'const all = []; for (;;) all.push(new Array(1e5).fill(1.1));',
  });
  expect(await deploy(project, '-heartbeat=2m')).toEqual(ending(1, /heap out of memory[^]*-memory raises/));
});

test.concurrent('the program in the README of @steppe/apps deploys', async () => {
  const { program, output } = README_EXAMPLES.find(({ name }) => name === 'apps')!;
  const cwd = writeFiles(createTempDirectory(), {
    'main.mjs': program.replace('http://127.0.0.1:4646', agent.url),
    'shop/package.json': JSON.stringify({ steppe: { isolation: 'process', healthyDeadline: '4m' } }),
    'shop/server.js': server('1'),
  });
  symlinkSync(join(root, 'test/node_modules'), join(cwd, 'node_modules'));
  const environment = { FORCE_COLOR: undefined };
  expect(await finished(runProgram('main.mjs', [], { cwd, environment }))).toMatchObject({
    code: 0,
    text: expect.stringContaining(output.trim()),
  });
});
