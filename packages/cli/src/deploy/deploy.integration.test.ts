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

test('the job has the setting run only on request, and then avoids the nodes that refuse it', async () => {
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
