import { expect, test } from '@jest/globals';
import { parseJobFile } from '@steppe/domain';
import { closedPort, createTempDirectory, writeFiles } from '@steppe/testing';
import { readdirSync } from 'node:fs';
import { runInMemory, startScriptedAgent, type Script } from '../testing/scripted-agent.js';

const project = writeFiles(createTempDirectory(), {
  'package.json': JSON.stringify({
    name: 'shop',
    cpu: ['arm64'],
    engines: { node: '>=24' },
    scripts: { start: "node a.js '${a} %{b}'" },
  }),
  'a.js': '',
});
const DENIED = () => ({ status: 403, body: 'Permission denied' });

async function output(script: Script, ...flags: readonly string[]) {
  const agent = await startScriptedAgent({ 'GET /v1/nodes': DENIED, ...script });
  const result = await agent.run('deploy', ['-output', ...flags, project], 'A=sesame');
  await agent.stop();
  return result;
}

test.each([
  '-count=0',
  '-memory=10',
  '-port=70000',
  '-check-path=up',
  '-isolation=thread',
  '-healthy-deadline=5s',
  '-name=a_b',
  '-heartbeat=1ms',
  '-detach',
  '-run=script',
])('%s is refused', async (flag) => {
  expect(await output({}, flag)).toMatchObject({ code: 1, error: expect.stringContaining(flag.split('=')[0] ?? '') });
});

test('-output needs no agent, and has the values of the flags', async () => {
  const flags = [
    '-output',
    '-namespace=team',
    '-count=3',
    '-cpu=50',
    '-heartbeat=1m',
    '-tag=a',
    '-tag=b,c',
    '-port=8080',
    '-check-path=/up',
  ];
  const { out } = await runInMemory(['deploy', `-address=http://${await closedPort()}`, ...flags, project]);
  const group = {
    Count: 3,
    Networks: [{ ReservedPorts: [{ Value: 8_080 }] }],
    Services: [{ Tags: ['a', 'b,c'], Checks: [{ Type: 'http', Path: '/up' }] }],
    Tasks: [{ Config: { isolation: 'sandbox', heartbeat: '1m', args: ['${a} %{b}'] }, Resources: { CPU: 50 } }],
  };
  expect(parseJobFile(out, { name: 'job' }).job).toMatchObject({ Namespace: 'team', TaskGroups: [group] });
  expect(out).not.toContain('canary');
});

test('a job is constrained to the nodes that can load its native modules', async () => {
  const Drivers = { node: { Attributes: { 'driver.node.isolation': 'sandbox', 'driver.node.version': '20.20.2' } } };
  const { out, error } = await output({
    'GET /v1/nodes': ['a', 'b'].map((ID) => ({ ID, Status: 'ready', SchedulingEligibility: 'eligible', Drivers })),
    'GET /v1/node/a': { Attributes: { 'kernel.name': 'linux', 'cpu.arch': 'amd64' } },
    'GET /v1/node/b': { Attributes: { 'kernel.name': 'linux', 'cpu.arch': 'arm64' } },
  });
  expect(error).toContain('shop is built for */arm64, and will not load on nodes with linux/amd64');
  expect(error).toContain('asks for Node.js >=24, but nodes run 20.20.2');
  expect(out).toMatch(/cpu\.arch.*\n.*\n.*"arm64"/);
});

const nodeWith = (Name: string, node?: object) => ({
  ID: Name,
  Name,
  Status: 'ready',
  SchedulingEligibility: 'eligible',
  Drivers: { node },
});

test('each node has its own reason for lacking the sandbox', async () => {
  const nodes = [nodeWith('denied'), nodeWith('old', { Detected: true, Attributes: {} })];
  expect(await output({ 'GET /v1/nodes': nodes })).toMatchObject({
    code: 1,
    error: expect.stringMatching(/On denied: .*driver\.denylist.*On old: the agent is older than the sandbox/),
  });
});

test('beside nodes that refuse the setting run, a job has it only on request, and avoids them', async () => {
  const Attributes = { 'driver.node.isolation': 'sandbox' };
  const old = nodeWith('old', { Attributes });
  const script = {
    'GET /v1/nodes': [old, nodeWith('new', { Attributes: { ...Attributes, 'driver.node.run': 'program,function' } })],
    'GET /v1/node/old': { Attributes: {} },
    'GET /v1/node/new': { Attributes: {} },
  };
  expect(await output(script)).toMatchObject({ code: 0, out: expect.not.stringMatching(/\brun\b *[=}]/) });
  expect((await output(script, '-run=program')).out).toMatch(/attr\.driver\.node\.run.*run += "program"/s);
  expect((await output({ ...script, 'GET /v1/nodes': [old] }, '-run=program')).error).toContain('needs Steppe 0.4.0');
});

test('a conflict on the variable shows no values', async () => {
  const script: Script = { 'PUT /v1/var/nomad/jobs/shop/web/app': ({ body }) => ({ status: 409, body }) };
  const { error } = await output(script, '-env-file=-');
  expect(error).toContain('has just been changed');
  expect(error).not.toContain('sesame');
});

test('a file that -env-file has named stays out of later releases', async () => {
  writeFiles(project, { 'my [keys].txt': 'A=sesame', '.steppeignore': 'data', data: '' });
  await output({ 'PUT /v1/var/nomad/jobs/shop/web/app': {} }, `-env-file=${project}/my [keys].txt`);
  expect(await output({})).toMatchObject({ code: 0 });
  expect(readdirSync(`${project}/.steppe-release/app`)).toEqual(['.steppeignore', 'a.js', 'package.json']);
});

const createProject = (manifest: object, files: Record<string, string | Uint8Array> = {}): string =>
  writeFiles(createTempDirectory(), {
    'package.json': JSON.stringify({ name: 'shop', ...manifest }),
    'server.js': '',
    ...files,
  });

async function outputOf(directory: string, script: Script, flags: readonly string[] = [], input = '') {
  const agent = await startScriptedAgent({ 'GET /v1/nodes': DENIED, ...script });
  const result = await agent.run('deploy', ['-output', ...flags, directory], input, {
    environment: { PATH: process.env['PATH'] },
  });
  await agent.stop();
  return { ...result, requests: agent.requests };
}

test('the settings of package.json reach the jobs', async () => {
  const cron = { sums: { at: '0 3 * * *', run: 'node server.js', timeZone: 'Asia/Tokyo' } };
  const steppe = { namespace: 'team', checkPath: '/up', tags: ['a'], cron };
  const { out } = await outputOf(createProject({ steppe }), {});
  for (const line of [
    'namespace += "team"',
    'path += "/up"',
    'tags += \\["a"]',
    'time_zone += "Asia/Tokyo"',
    'canary += 1',
  ])
    expect(out).toMatch(new RegExp(line));
  expect((await outputOf(createProject({ steppe: { canary: false } }), {})).out).not.toMatch(/canary +=/);
});

const VARIABLE = '/v1/var/nomad/jobs/shop/web/app';
const withEnv = (Env: object) => ({
  ID: 'shop',
  Type: 'service',
  Meta: { steppe_deploy: 'true' },
  TaskGroups: [{ Name: 'web', Tasks: [{ Env }] }],
});

test('a value stays while any job of the app names it anywhere', async () => {
  const Items = { 'A-1700000000000': 'template', 'B-1700000000000': 'cron', 'C-1700000000000': 'unused' };
  const script = {
    [`GET ${VARIABLE}`]: { Items },
    [`PUT ${VARIABLE}`]: {},
    'GET /v1/jobs': [{ ID: 'shop/cron-a', ParentID: '', Meta: { steppe_deploy_app: 'shop' } }],
    'GET /v1/job/shop/versions': {
      Versions: [{ TaskGroups: [{}, { Tasks: [{ Templates: [{ EmbeddedTmpl: 'x A-1700000000000' }] }] }] }],
    },
    'GET /v1/job/shop/cron-a/versions': { Versions: [withEnv({ B: '${secret.env.B-1700000000000}' })] },
  };
  const { requests } = await outputOf(createProject({}), script, ['-env-file=-'], 'D=new');
  const body = JSON.stringify(requests.find(({ method }) => method === 'PUT')?.body);
  expect(body.match(/template|cron|unused|new/g)).toEqual(['template', 'cron', 'new']);
});

test.each([
  [
    'node_register_module_v115',
    {},
    'is built for Node.js 20, and will not load on nodes with Node.js 24. Switch to Node.js 24',
  ],
  [
    'GLIBC_2.17\0GLIBC_2.38',
    { 'driver.node.libc': 'glibc 2.36' },
    'needs glibc 2.38, and will not load on nodes with glibc 2.36',
  ],
  ['libc.musl-x86_64.so.1', {}, 'needs musl, and will not load on nodes with glibc'],
  ['node_register_module_v137\0GLIBC_2.17', { 'driver.node.libc': 'glibc 2.36' }, undefined],
])('an addon with %j on a node with %j is judged before the upload', async (symbols, attributes, problem) => {
  const addon = Buffer.concat([Buffer.from(`7f454c460201${'00'.repeat(12)}3e00`, 'hex'), Buffer.from(`${symbols}\0`)]);
  const { error } = await outputOf(createProject({}, { 'a.node': addon }), {
    'GET /v1/nodes': [nodeWith('a', { Attributes: { 'driver.node.isolation': 'sandbox' } })],
    'GET /v1/node/a': {
      Attributes: { 'kernel.name': 'linux', 'cpu.arch': 'amd64', 'driver.node.version': '24.1.0', ...attributes },
    },
  });
  expect(/native module shop (.*)/.exec(error)?.[1]).toEqual(problem && expect.stringContaining(problem));
});

test('an app that 0.3.0 has deployed keeps its database until it opts in', async () => {
  const directory = createProject({}, { 'app.db': 'SQLite format 3\0' });
  const script = { 'GET /v1/job/shop': withEnv({}) };
  expect((await outputOf(directory, script)).error).toMatch(/each release replaces .*app\.db[^]*-legacy=false/);
  expect(readdirSync(`${directory}/.steppe-release/app`)).toContain('app.db');
  expect((await outputOf(directory, script, ['-legacy=false'])).error).toMatch(/leaves out .*app\.db/);
  expect(readdirSync(`${directory}/.steppe-release/app`)).not.toContain('app.db');
});

test('-output prints every job and volume of an app, and flags override its settings', async () => {
  const steppe = {
    web: false,
    memory: 512,
    cpu: 50,
    release: 'a',
    processes: { mail: 'node server.js' },
    cron: { b: { at: '@daily', run: 'b $X' } },
    volumes: { data: '/data' },
  };
  const { out } = await outputOf(createProject({ steppe }), {}, ['-cpu=70']);
  const [service = '', volume, ...others] = out.split(/^# A.* file.*\n/m);
  expect(volume).toContain('"steppe-shop--data"');
  const tasks = [{ Resources: { CPU: 70 }, VolumeMounts: [{ Destination: '/data' }] }];
  expect([service, ...others].map((text) => parseJobFile(text, { name: 'job' }).job)).toMatchObject([
    { ID: 'shop', TaskGroups: [{ Name: 'mail', Tasks: [{ Resources: { MemoryMB: 512 } }] }] },
    { ID: 'shop/release', TaskGroups: [{ Tasks: tasks }] },
    { ID: 'shop/cron-b', Periodic: { ProhibitOverlap: true }, TaskGroups: [{ Tasks: tasks }] },
  ]);
});

test('the schema for editors describes the settings', async () => {
  expect(JSON.parse((await runInMemory(['app', 'schema'])).out)).toMatchObject({
    properties: {
      steppe: { additionalProperties: false, properties: { memory: { minimum: 64, description: expect.any(String) } } },
    },
  });
});
