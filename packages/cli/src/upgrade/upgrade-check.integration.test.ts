import { expect, test } from '@jest/globals';
import { PRIVATE_PORTS_ATTRIBUTE } from '@steppe/domain/internal';
import { createTempDirectory, jobSpec, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { runInMemory, startScriptedAgent, type Script } from '../testing/scripted-agent.js';

interface Given {
  jobs?: readonly { ID: string }[];
  script?: Script;
  config?: string;
  environment?: Record<string, string>;
  /** Files in the agent's data directory. */
  files?: Record<string, string>;
}

async function check(
  args: readonly string[],
  { jobs = [], script, config = CLIENT, environment = {}, files }: Given = {},
) {
  const agent = await startScriptedAgent({
    'GET /v1/jobs': ({ query }) => ({
      body: query['namespace'] === '*' ? jobs.map((job) => ({ ...job, Namespace: 'team' })) : [],
    }),
    ...Object.fromEntries(jobs.map((job) => [`GET /v1/job/${job.ID}`, job])),
    ...script,
  });
  const directory = createTempDirectory();
  const common = `data_dir = "${directory}"\nbind_addr = "127.0.0.1"\nports { http = ${new URL(agent.address).port} }
    advertise { http = "127.0.0.1" rpc = "127.0.0.1" serf = "127.0.0.1" }\n`;
  const file = join(writeFiles(directory, { ...files, 'agent.hcl': common + config }), 'agent.hcl');
  const result = await agent.run('upgrade', ['-check', `-config=${file}`, ...args], '', { environment });
  await agent.stop();
  expect(agent.requests.filter(({ method }) => method !== 'GET')).toEqual([]);
  return { ...result, seen: agent.seen() };
}

const CLIENT = 'client { enabled = true }\n';
const denied = () => ({ status: 403, body: 'Permission denied' });

test.each([
  [['-from=latest'], '-from must be a version'],
  [['-config=a', '-check'], '-config cannot be used with -dir'],
  [['-check', '-force'], '-force cannot be used with -check'],
  [['-check', '-timeout=1s'], '-timeout cannot be used with -check'],
  [['-from=0.5.0'], 'upgrade it to 0.6.0 first'],
  [['-timeout=0'], '-timeout'],
  [['-force'], 'has no agent from `steppe init`'],
])('%j is refused', async (args, reason) => {
  const result = await runInMemory(['upgrade', `-dir=${createTempDirectory()}`, ...args]);
  expect(result).toMatchObject({ code: 1, error: expect.stringContaining(reason) });
});

test('-config restarts nothing', async () => {
  expect((await runInMemory(['upgrade', '-config=a'])).error).toContain('-config needs -check');
});

test.each([
  ['0.6.0', '0.6.1'],
  ['0.6.1', '0.6.0'],
])('the oldest version that runs counts, of a server with %s and a node with %s', async (ofServer, ofNode) => {
  const agent = (Status: string, version: string) => ({
    ID: 'n',
    Name: 'n',
    Status,
    Version: `2+steppe.${version}`,
    Tags: { build: `2+steppe.${version}` },
  });
  const script = {
    'GET /v1/agent/members': { Members: [agent('left', '0.1.0'), agent('alive', ofServer)] },
    'GET /v1/nodes': [agent('down', '0.2.0'), agent('ready', ofNode)],
  };
  expect((await check([], { script })).out).toMatch(/^Upgrade from 0\.6\.0 /);
  expect((await check(['-from=0.6.1'], { script })).out).toMatch(/^Upgrade from 0\.6\.1 /);
});

test.each([
  ['0.6.0', { isIssuer: true }, 'sandbox', []],
  ['0.6.0', {}, 'sandbox', ['upgrade -jobs']],
  ['0.7.0', {}, 'sandbox', []],
  ['0.6.0', undefined, 'sandbox', ['upgrade -jobs']],
  ['0.6.0', undefined, 'process', ['ingress enable -node', 'upgrade -jobs']],
])(
  'from %s, an ingress with the controller %j on a node with %s has the steps %j',
  async (from, fields, modes, steps) => {
    const controller = fields && { source: 'upload::x', module: 'main.mjs', ...fields };
    const settings = { namespaces: [], driver: 'exec', source: 'traefik', email: '', server: '', ca: '', controller };
    const Meta = { steppe_ingress: JSON.stringify(settings) };
    const job = { ...jobSpec('steppe-ingress'), Namespace: 'steppe-ingress', Meta };
    const script = {
      'GET /v1/jobs': [job],
      'GET /v1/job/steppe-ingress': job,
      'GET /v1/job/steppe-ingress/allocations': [{ NodeID: 'n', DesiredStatus: 'run' }],
      'GET /v1/nodes': [{ ID: 'n', Name: 'n', Status: 'ready' }],
      'GET /v1/node/n': { ID: 'n', Attributes: { 'driver.node.isolation': modes } },
    };
    const { out, code } = await check([`-from=${from}`], { script });
    expect([code, out.match(/upgrade -jobs|ingress enable -node/g) ?? []]).toEqual([0, steps]);
  },
);

test('a node that is too old fails the check', async () => {
  const script = { 'GET /v1/nodes': [{ ID: 'n', Name: 'elm', Status: 'initializing', Version: '2+steppe.0.5.0' }] };
  const error = expect.stringContaining(
    'The client elm runs Steppe 0.5.0, which is too old: upgrade it to 0.6.0 first',
  );
  expect(await check([], { script })).toMatchObject({ code: 1, error });
});

test('stopped jobs and children are left out, and unreadable ones are counted', async () => {
  const changes = { a: {}, stopped: { Stop: true }, child: { ParentID: 'a' }, secret: {} };
  const jobs = Object.entries(changes).map(([id, job]) => jobSpec(id, { job }));
  const { out, seen } = await check([], { jobs, script: { 'GET /v1/job/secret': denied } });
  expect(out).toMatch(/Jobs checked: 1\. The token may not read 1 more\./);
  expect(seen).toContain('GET /v1/job/a?namespace=team');
});

test.each([
  ['/v1/nodes', 'nodes'],
  ['/v1/acl/policies', 'ACL policies'],
])('a token that may not read %s is told that notes may be missing', async (path, kind) => {
  const { out } = await check([], { jobs: [jobSpec('a')], script: { [`GET ${path}`]: denied } });
  expect(out.match(/^The token may not read .*, so/gm)).toEqual([`The token may not read ${kind}, so`]);
});

test.each<[Script, string]>([
  [{ 'GET /v1/jobs': ({ query }) => (query['namespace'] === '*' ? { body: [] } : denied()) }, 'needs a token'],
  [{ 'GET /v1/job/a': () => ({ status: 400, body: 'broken' }) }, 'broken'],
  [{ 'GET /v1/nodes': () => ({ status: 400, body: 'broken' }) }, 'broken'],
])('jobs that cannot be read do not pass for checked (%#)', async (script, reason) => {
  expect((await check([], { jobs: [jobSpec('a')], script })).out).toMatch(new RegExp(`were not checked: .*${reason}`));
});

test('a configuration that does not load fails the check', async () => {
  const result = await check([], { config: 'client {', script: { 'GET /v1/jobs': denied } });
  expect(result).toMatchObject({ code: 1, out: expect.stringMatching(/would not start[^]*Nothing was checked/) });
});

test('a configuration or a TLS file in UTF-16 without a byte order mark fails the check', async () => {
  const unmarked = (text: string): string => Buffer.from(text, 'utf16le').toString();
  const ca = join(writeFiles(createTempDirectory(), { 'ca.pem': unmarked('-----BEGIN') }), 'ca.pem');
  const configs = { 'agent.hcl': unmarked(CLIENT), 'ca.pem': `${CLIENT}vault { enabled = true ca_file = "${ca}" }` };
  for (const [file, config] of Object.entries(configs)) {
    const out = expect.stringMatching(new RegExp(`would not start[^]*${file}: line .* save it as UTF-8`));
    expect(await check([], { config })).toMatchObject({ code: 1, out });
  }
});

const record = (id: string, config: object, clientStatus = 'running') => {
  const taskGroups = [{ name: 'g', tasks: [{ name: 't', driver: 'node', config }] }];
  const allocation = { id, namespace: 'team', jobId: id, taskGroup: 'g', desiredStatus: 'run', clientStatus };
  const job = { id, namespace: 'team', type: 'service', taskGroups };
  return { [`client/allocs/${id}.json`]: JSON.stringify({ format: 1, tasks: {}, acknowledged: '', allocation, job }) };
};
const RECORDS = {
  ...record('open', { isolation: 'process' }),
  ...record('safe', { isolation: 'sandbox' }),
  ...record('ended', {}, 'complete'),
};

test('running tasks that a new default refuses fail the check without a token, until the operator has chosen', async () => {
  const given = { files: RECORDS, script: { 'GET /v1/jobs': denied } };
  expect(await check(['-from=0.6.0'], given)).toMatchObject({
    code: 1,
    out: expect.stringMatching(/Running work would fail:\n.*\n +Tasks of team\/open can fail.*allowed_isolation/),
  });
  const config = `${CLIENT}plugin "node" { config { allowed_isolation = ["process"] } }`;
  expect(await check(['-from=0.6.0'], { ...given, config })).toMatchObject({ code: 0 });
  expect((await check(['-from=0.7.0'], given)).out).not.toContain('team/open');
  expect(await check([], given)).toMatchObject({ code: 0, out: expect.stringContaining('team/open') });
});

test('a record that cannot be read does not pass for checked', async () => {
  const out = expect.stringContaining('Its tasks cannot be checked');
  expect(await check(['-from=0.6.0'], { files: { 'client/allocs/a.json': '{' } })).toMatchObject({ code: 1, out });
});

test.each([
  [3, '', 1, 1],
  [3, 'insecure = false', 1, 1],
  [3, 'insecure = true', 1, 0],
  [1, '', 1, 0],
  [1, '', 2, 1],
  [1, 'insecure = true', 2, 0],
])(
  'one of %i servers without a key, with %j and %i regions, gets the exit code %i',
  async (count, line, regions, code) => {
    const config = `${line}\nserver { enabled = true bootstrap_expect = ${count} }`;
    const script = { 'GET /v1/regions': ['a', 'b'].slice(0, regions) };
    const result = await check(['-from=0.6.0'], { config, script });
    expect([result.code, result.out.includes('insecure = true')]).toEqual([code, line !== 'insecure = true']);
  },
);

test('a periodic job fails the check of a node that could get it, and is named no more once that has the line', async () => {
  const TaskGroups = [{ Name: 'g', Tasks: [{ Name: 't', Driver: 'node', Config: { run: 'program' } }] }];
  const jobs = [{ ID: 'nightly', Namespace: 'team', Periodic: { Spec: '@daily' }, TaskGroups }];
  const node = { ID: 'n', Name: 'own', Status: 'ready', Attributes: { 'driver.node.isolation': 'process' } };
  const script = { 'GET /v1/nodes': [node], 'GET /v1/node/n': node };
  const config = `name = "own"\n${CLIENT}`;
  const out = expect.stringContaining('Tasks of team/nightly can fail');
  expect(await check(['-from=0.6.0'], { jobs, script, config })).toMatchObject({ code: 1, out });
  const chosen = `${config}plugin "node" { config { allowed_isolation = ["process"] } }`;
  expect((await check(['-from=0.6.0'], { jobs, script, config: chosen })).out).not.toContain('nightly');
});

test.each([
  ['process,thread,sandbox', true],
  ['sandbox', false],
])('a job outside of the sandbox is named beside a node with %s: %s', async (modes, isNamed) => {
  const TaskGroups = [{ Name: 'g', Tasks: [{ Name: 't', Driver: 'node', Config: { run: 'program' } }] }];
  const script = {
    'GET /v1/nodes': [{ ID: 'n', Name: 'n', Status: 'ready' }],
    'GET /v1/node/n': { ID: 'n', Attributes: { 'driver.node.isolation': modes } },
  };
  const { out } = await check(['-from=0.6.0'], { jobs: [{ ID: 'web', TaskGroups } as never], script });
  expect(/job team\/web .*\n.*allowed_isolation/.test(out)).toBe(isNamed);
});

test.each([
  ['its agent does not run as root', '10.0.0.1', 1],
  ['its agent does not run as root', '127.0.0.1', 0],
  ['nft: Not a regular file', '10.0.0.1', 0],
])('a private port on a node that reports %j, at %s, gives the exit code %i', async (problem, HostIP, code) => {
  const group = { Name: 'g', Meta: { steppe_private_ports: 'http' } };
  const AllocatedResources = { Shared: { Ports: [{ HostIP }] } };
  const script = {
    'GET /v1/nodes': [{ ID: 'n', Name: 'n', Status: 'ready' }],
    'GET /v1/node/n': { ID: 'n', Attributes: { [PRIVATE_PORTS_ATTRIBUTE]: problem } },
    'GET /v1/node/n/allocations': [{ Namespace: 'team', JobID: 'web', ClientStatus: 'running', AllocatedResources }],
  };
  const jobs = [{ ID: 'web', Namespace: 'team', TaskGroups: [group] }];
  expect(await check(['-from=0.6.0'], { jobs, script })).toMatchObject({ code });
});
