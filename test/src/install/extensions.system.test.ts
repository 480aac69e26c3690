// @needs registry
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createExtendedCluster } from '../extensions/extended-cluster.js';
import { root } from '../workspace/workspace-dirs.js';
import { EXAMPLE_SETTINGS } from './example-settings.js';
import { INSTALL_TIMEOUT_MS, Project, tarballs } from './project.js';

const SOURCES = join(root, 'docs/extending/src');
const MAX_LINES = 40;

const readSource = (name: string): string => readFileSync(join(SOURCES, `${name}.ts`), 'utf8');
const examples = readdirSync(SOURCES)
  .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))
  .map((file) => basename(file, '.ts'))
  .filter((name) => /^export default /m.test(readSource(name)));

const project = new Project();
const cluster = createExtendedCluster({
  examples: Object.fromEntries(examples.map((name) => [name, EXAMPLE_SETTINGS[name] ?? ''])),
  withAcls: true,
  installedIn: project.directory,
});
const server = cluster.agent('server');

beforeAll(async () => {
  await project.run('npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', ...tarballs('server', 'worker'));
  await cluster.start();
}, 2 * INSTALL_TIMEOUT_MS);

afterAll(async () => {
  await cluster.stop();
  await project.delete();
});

test('all settings belong to an example, and no example is long', () => {
  expect(examples).toEqual(expect.arrayContaining(Object.keys(EXAMPLE_SETTINGS)));
  expect(examples.filter((name) => readSource(name).trimEnd().split('\n').length > MAX_LINES)).toEqual([]);
});

test.each(['server', 'worker'] as const)('the %s from its tarball runs every example of an extension', async (via) => {
  const self = await cluster
    .agent(via)
    .json<{ readonly extensions: readonly { readonly Name: string }[] }>('/v1/agent/self');
  expect(self.extensions.map(({ Name }) => Name)).toEqual(examples);
  expect(await cluster.agent(via).json('/v1/acme/hello')).toEqual({ Greeting: 'Servus' });
  expect(cluster.agent(via).program.output).not.toMatch(/\[ERROR\].*extension/);
});

test('the worker forwards the routes that use a table and read jobs', async () => {
  const worker = cluster.agent('worker');
  await worker.request('/v1/acme/note/a', { method: 'PUT', body: { Text: 'kept' } });
  expect(await worker.json('/v1/acme/notes')).toEqual({ a: 'kept' });
  expect(await worker.json('/v1/acme/cpu')).toEqual([]);
});

test('a job that is sent to the worker passes admission, placement and a template function', async () => {
  const submit = (task: object) =>
    cluster.agent('worker').request('/v1/jobs', {
      method: 'PUT',
      body: {
        Job: {
          ID: 'keys',
          Meta: { budget: '8' },
          Type: 'batch',
          TaskGroups: [{ Name: 'g', Tasks: [{ Name: 't', ...task }] }],
        },
      },
    });
  const refused = await submit({ Driver: 'docker', Config: { image: 'nginx:1' } });
  expect([refused.status, refused.text]).toEqual([400, expect.stringContaining('registry-policy')]);
  const admitted = await submit({
    Driver: 'raw_exec',
    Config: { command: '/bin/sh', args: ['-c', 'test -s local/key'] },
    Templates: [{ DestPath: 'local/key', EmbeddedTmpl: '{{ derivedKey "sessions" }}' }],
  });
  expect(admitted.status).toBe(200);
  await eventually(async () => {
    const [first] = await server.json<readonly { readonly ID: string }[]>('/v1/job/keys/allocations');
    expect(await server.json(`/v1/allocation/${first?.ID}`)).toMatchObject({
      ClientStatus: 'complete',
      Job: { Meta: { policy: 'registries' } },
      Metrics: { ScoreMetaData: [{ Scores: { price: expect.any(Number) } }] },
    });
  });
});

test('the quota holds for 50 concurrent submissions through both agents, and after a restart', async () => {
  await server.put('/v1/namespace/team', { Name: 'team', Meta: { quota_mb: '250' } });
  const Tasks = [{ Name: 't', Driver: 'raw_exec', Config: { command: '/bin/true' }, Resources: { MemoryMB: 100 } }];
  const submit = async (at: number) => {
    const Job = { ID: `job-${at}`, Namespace: 'team', Datacenters: ['nowhere'], TaskGroups: [{ Name: 'g', Tasks }] };
    const agent = cluster.agent(at % 2 === 0 ? 'server' : 'worker');
    const { status, text } = await agent.request('/v1/jobs', { method: 'PUT', body: { Job } });
    return status === 200 ? 'admitted' : text;
  };
  const refused = expect.stringContaining('300 MB would exceed the quota of 250 MB');
  const outcomes = await Promise.all(Array.from({ length: 50 }, (_, at) => submit(at)));
  expect(outcomes.filter((outcome) => outcome !== 'admitted')).toEqual(Array(48).fill(refused));
  await server.restart();
  await eventually(async () => expect(await submit(50)).toEqual(refused));
  await server.request(`/v1/job/job-${outcomes.indexOf('admitted')}?namespace=team`, { method: 'DELETE' });
  expect(await submit(50)).toBe('admitted');
});
