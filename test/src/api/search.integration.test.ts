import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { DEPLOYMENT_WIRE, DYNAMIC_VOLUME_WIRE, SCALING_WIRE, SERVICE_REGISTRATION_WIRE } from '@steppe/domain/internal';
import {
  DEPLOYMENTS,
  HOST_VOLUMES,
  NODES,
  SCALING_POLICIES,
  SERVICE_INSTANCES,
  SERVICES,
} from '@steppe/state/internal';
import { nodeOf, sampleJob, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

const TOKENS = {
  reader: 'namespace "default" { policy = "read" }',
  team: 'namespace "team" { capabilities = ["read-job"] }',
  lister: 'namespace "team" { capabilities = ["list-jobs"] }',
  volumes: 'namespace "team" { capabilities = ["host-volume-read"] }',
  nodes: 'node { policy = "read" }',
  pools: 'node_pool "gpu*" { policy = "read" }',
};
type Token = keyof typeof TOKENS | 'root' | '';

interface Match {
  readonly ID: string;
  readonly Scope?: readonly string[];
}
interface Reply<M> {
  readonly Index: number;
  readonly KnownLeader: boolean;
  readonly LastContact: number;
  readonly NextToken: string;
  readonly Matches: Readonly<Record<string, readonly M[] | null>>;
  readonly Truncations: Readonly<Record<string, boolean>>;
}

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({
    tokens: TOKENS,
    settings: { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 0 } },
  });
  for (const name of ['team', 'test']) await agent.put('/v1/namespace', { Name: name }, 'root');
  for (const name of ['gpu1', 'tiny']) await agent.put('/v1/node/pools', { Name: name }, 'root');
  const put = async (job: object): Promise<void> => {
    expect((await agent.put('/v1/jobs', { Job: job }, 'root')).status).toBe(200);
  };
  await put(sampleJob('web'));
  await put(sampleJob('webhook', { Name: 'hooks of the web' }));
  await put(sampleJob('web', { Namespace: 'team' }));
  for (let i = 0; i < 21; i += 1) await put(sampleJob(`many-${`${i}`.padStart(2, '0')}`));
  const alloc = { jobId: 'web', nodeId: uuidOf(9), clientStatus: 'running' as const };
  await agent.placeAllocation({ ...alloc, id: uuidOf(1), name: 'web.front[0]' });
  await agent.placeAllocation({ ...alloc, id: uuidOf(2), name: 'web.front[0]', namespace: 'team' });
  await agent.state.transact((tx) => {
    tx.put(NODES, nodeOf(uuidOf(9), { name: 'Webber', nodeClass: 'webby' }));
    for (const [n, namespace] of ['default', 'team'].entries()) {
      const id = uuidOf(n + 1);
      tx.put(DEPLOYMENTS, { ...DEPLOYMENT_WIRE.empty, id, namespace, jobId: 'web' });
      tx.put(SCALING_POLICIES, { ...SCALING_WIRE.empty, id, target: { Namespace: namespace, Job: 'web' } });
      const service = { namespace, serviceName: 'web-http' };
      const instance = { ...SERVICE_REGISTRATION_WIRE.empty, ...service, allocId: id, port: 80 };
      tx.put(SERVICES, { ...service, instances: 1 });
      tx.put(SERVICE_INSTANCES, { ...instance, id, address: n === 0 ? '10.0.0.1' : 'fd00::1', isDeleted: false });
      tx.put(SERVICE_INSTANCES, { ...instance, id: `gone-${n}`, address: '10.0.0.2', isDeleted: true });
      tx.put(HOST_VOLUMES, {
        ...DYNAMIC_VOLUME_WIRE.empty,
        id,
        namespace,
        name: 'web-data',
        nodeId: uuidOf(9),
        step: 'create',
        problem: '',
      });
    }
  });
});
afterAll(() => agent.stop());

const send = (path: string, body: object, token: Token = 'root', method = 'PUT') =>
  agent.request(path, { method, body: JSON.stringify(body), ...(token === '' ? {} : { token }) });
const search = async (body: object, token: Token = 'root', query = ''): Promise<Reply<string>> => {
  const reply = await send(`/v1/search${query}`, body, token);
  expect([reply.status, reply.text]).toEqual([200, reply.text]);
  return reply.json();
};
const fuzzy = async (body: object, token: Token = 'root', query = ''): Promise<Reply<Match>> => {
  const reply = await send(`/v1/search/fuzzy${query}`, body, token);
  expect([reply.status, reply.text]).toEqual([200, reply.text]);
  return reply.json();
};

describe('search', () => {
  test('finds objects by prefix, of all kinds or of one', async () => {
    const all = await search({ Prefix: 'te', Context: 'all' });
    expect(all).toMatchObject({
      KnownLeader: true,
      LastContact: expect.any(Number) as unknown,
      NextToken: '',
      Matches: {
        jobs: null,
        namespaces: ['team', 'test'],
        node_pools: null,
        nodes: null,
        allocs: null,
        deployment: null,
        evals: null,
        scaling_policy: null,
      },
      Truncations: { jobs: false, namespaces: false },
    });
    expect(all.Index).toBeGreaterThan(0);
    expect((await search({ Prefix: 'web', Context: 'jobs' })).Matches).toEqual({ jobs: ['web', 'webhook'] });
    expect((await search({ Prefix: 'web' })).Matches['jobs']).toEqual(['web', 'webhook']);
    expect((await search({ Prefix: 't', Context: 'node_pools' })).Matches).toEqual({ node_pools: ['tiny'] });
    const id = uuidOf(9).toUpperCase();
    expect((await search({ Prefix: id.slice(0, 35), Context: 'nodes' })).Matches).toEqual({ nodes: [uuidOf(9)] });
  });

  test('accepts POST like PUT, but not GET', async () => {
    expect((await send('/v1/search', { Prefix: 'web', Context: 'jobs' }, 'root', 'POST')).json()).toMatchObject({
      Matches: { jobs: ['web', 'webhook'] },
    });
    expect((await agent.request('/v1/search', { token: 'root' })).status).toBe(405);
  });

  test('returns up to twenty matches per kind and marks truncated lists', async () => {
    const { Matches, Truncations } = await search({ Prefix: 'many-', Context: 'jobs' });
    expect([Matches['jobs']?.length, Matches['jobs']?.at(-1), Truncations]).toEqual([20, 'many-19', { jobs: true }]);
  });

  test('uses the namespace of the query, of the body, or the default', async () => {
    const found = async (body: object, query = '') =>
      (await search({ Prefix: uuidOf(0).slice(0, 8), Context: 'allocs', ...body }, 'root', query)).Matches['allocs'];
    expect(await found({})).toEqual([uuidOf(1)]);
    expect(await found({ Namespace: 'team' })).toEqual([uuidOf(2)]);
    expect(await found({ Namespace: 'test' }, '?namespace=team')).toEqual([uuidOf(2)]);
    expect(await found({ Namespace: '*' })).toEqual([uuidOf(1), uuidOf(2)]);
  });

  test('finds deployments and scaling policies in the namespaces of the caller', async () => {
    const found = async (Context: string, Namespace: string, token: Token) =>
      (await search({ Prefix: uuidOf(0).slice(0, 8), Context, Namespace }, token)).Matches[Context];
    for (const context of ['deployment', 'scaling_policy']) {
      expect(await found(context, '*', 'root')).toEqual([uuidOf(1), uuidOf(2)]);
      expect(await found(context, '*', 'reader')).toEqual([uuidOf(1)]);
      expect(await found(context, 'default', 'reader')).toEqual([uuidOf(1)]);
    }
    expect(await found('deployment', 'team', 'team')).toEqual([uuidOf(2)]);
  });

  test.each([
    ['', 'Request body is empty'],
    ['{"Prefix": "a", "Context": "pods"}', 'got "pods"'],
    ['{"Prefix": 7}', 'Search.Prefix'],
  ])('rejects %j', async (body, message) => {
    const reply = await agent.request('/v1/search', { method: 'PUT', token: 'root', body });
    expect([reply.status, reply.text]).toEqual([400, expect.stringContaining(message)]);
  });
});

/** What a caller with the right to read jobs can also search. */
const NO_WORK = { allocs: null, deployment: null, evals: null };

describe('permissions', () => {
  test.each<[Token, object, object]>([
    ['reader', { Context: 'all' }, { ...NO_WORK, jobs: ['web', 'webhook'], namespaces: null, scaling_policy: null }],
    ['team', { Context: 'all', Namespace: 'team' }, { ...NO_WORK, jobs: ['web'], namespaces: null }],
    ['team', { Context: 'jobs', Namespace: '*' }, { jobs: ['web'] }],
    ['nodes', { Context: 'all' }, { nodes: null }],
    ['pools', { Context: 'all' }, { node_pools: null }],
    ['', { Context: 'all' }, {}],
    ['team', { Context: 'all' }, {}],
  ])('%s searching for %j finds %j', async (token, body, matches) => {
    expect((await search({ Prefix: 'web', ...body }, token)).Matches).toEqual(matches);
  });

  test('callers find only their own namespaces and node pools', async () => {
    for (const Namespace of ['team', '*']) {
      const { Matches } = await search({ Prefix: 't', Context: 'namespaces', Namespace }, 'team');
      expect(Matches).toEqual({ namespaces: ['team'] });
    }
    expect((await search({ Prefix: '', Context: 'node_pools' }, 'pools')).Matches).toEqual({ node_pools: ['gpu1'] });
  });

  test.each<[Token, object]>([
    ['', { Context: 'jobs' }],
    ['reader', { Context: 'nodes' }],
    ['team', { Context: 'namespaces' }],
    ['reader', { Context: 'jobs', Namespace: 'team' }],
    ['team', { Context: 'scaling_policy', Namespace: 'team' }],
    ['lister', { Context: 'deployment', Namespace: 'team' }],
    ['lister', { Context: 'jobs', Namespace: 'team' }],
    ['nodes', { Context: 'jobs' }],
    ['nodes', { Context: 'services' }],
    ['nodes', { Context: 'service_addresses' }],
    ['team', { Context: 'host_volumes', Namespace: 'team' }],
    ['nodes', { Context: 'node_pools' }],
  ])('%j may not search for %j', async (token, body) => {
    for (const path of ['/v1/search', '/v1/search/fuzzy']) {
      const reply = await send(path, { Prefix: 'web', Text: 'web', ...body }, token);
      expect([reply.status, reply.text]).toEqual([403, 'Permission denied']);
    }
  });
});

test('services, their addresses and host volumes are found only if the request names them', async () => {
  const ids = async (Context: string, Prefix: string, token: Token) =>
    (await search({ Prefix, Context, Namespace: '*' }, token)).Matches[Context];
  const names = async (Context: string, token: Token) =>
    (await fuzzy({ Text: 'EB-', Context, Namespace: '*' }, token)).Matches[Context];
  expect(await ids('services', 'web', 'reader')).toEqual(['web-http']);
  expect(await names('services', 'team')).toEqual([{ ID: 'web-http', Scope: ['team'] }]);
  expect(await ids('service_addresses', '10.0.', 'root')).toEqual(['10.0.0.1:80/default/web-http']);
  expect(await ids('service_addresses', 'fd00:', 'team')).toEqual(['[fd00::1]:80/team/web-http']);
  expect(await ids('service_addresses', '10.0.', 'team')).toBeNull();
  expect(await ids('host_volumes', '', 'volumes')).toEqual([uuidOf(2)]);
  expect(await names('host_volumes', 'volumes')).toEqual([{ ID: 'web-data', Scope: ['team', uuidOf(2)] }]);
  const { Matches } = await search({ Prefix: '', Context: 'all' });
  expect(Object.keys(Matches).filter((name) => /service|volume/.test(name))).toEqual([]);
});

describe('fuzzy search', () => {
  test('finds names that contain the text, and returns their scope', async () => {
    const { Matches } = await fuzzy({ Text: 'WEB', Context: 'all' });
    expect(Matches).toEqual({
      allocs: [{ ID: 'web.front[0]', Scope: ['default', uuidOf(1)] }],
      classes: [{ ID: 'webby', Scope: [uuidOf(9)] }],
      deployment: [],
      evals: [],
      jobs: [
        { ID: 'web', Scope: ['default', 'web'] },
        { ID: 'hooks of the web', Scope: ['default', 'webhook'] },
      ],
      nodes: [{ ID: 'Webber', Scope: [uuidOf(9)] }],
      scaling_policy: [],
    });
  });

  test('finds groups, tasks and commands in jobs', async () => {
    const { Matches } = await fuzzy({ Text: 'ront', Context: 'jobs', Namespace: 'team' });
    expect(Matches).toEqual({ groups: [{ ID: 'front', Scope: ['team', 'web'] }] });
    expect((await fuzzy({ Text: 'main', Context: 'jobs', Namespace: 'team' })).Matches).toEqual({
      tasks: [{ ID: 'main', Scope: ['team', 'web', 'front'] }],
    });
    expect((await fuzzy({ Text: 'lee', Context: 'jobs', Namespace: 'team' })).Matches).toEqual({
      commands: [{ ID: 'sleep', Scope: ['team', 'web', 'front', 'main'] }],
    });
  });

  test('finds namespaces and node pools by part of their name', async () => {
    expect((await fuzzy({ Text: 'eam', Context: 'namespaces' })).Matches).toEqual({ namespaces: [{ ID: 'team' }] });
    expect((await fuzzy({ Text: 'pu', Context: 'node_pools' })).Matches).toEqual({ node_pools: [{ ID: 'gpu1' }] });
  });

  test('stops at the configured limits', async () => {
    const { Matches, Truncations } = await fuzzy({ Text: 'many', Context: 'jobs' });
    expect([Matches['jobs']?.length, Truncations['jobs']]).toEqual([20, true]);
    expect((await fuzzy({ Text: 'ook', Context: 'jobs' })).Truncations).toEqual({ jobs: false });
  });

  test.each([
    [{ Text: 'a' }, 'fuzzy search query must be at least 2 characters, got 1: "a"'],
    [{ Text: 'ab', Context: 'pods' }, 'got "pods"'],
  ])('rejects %j', async (body, message) => {
    const reply = await send('/v1/search/fuzzy', body);
    expect([reply.status, reply.text]).toEqual([400, expect.stringContaining(message)]);
  });
});

test('fuzzy search has configurable limits and can be disabled', async () => {
  const server = { enabled: true, bootstrapExpect: 1, numSchedulers: 0 };
  const limited = await startSchedulingAgent({
    settings: {
      server: { ...server, search: { fuzzyEnabled: true, limitQuery: 2, limitResults: 1, minTermLength: 3 } },
    },
  });
  try {
    for (const id of ['web-a', 'web-b', 'web-c']) await limited.put('/v1/jobs', { Job: sampleJob(id) });
    const found = await limited.put('/v1/search/fuzzy', { Text: 'web', Context: 'jobs' });
    expect(found.json()).toMatchObject({
      Matches: { jobs: [{ ID: 'web-a', Scope: ['default', 'web-a'] }] },
      Truncations: { jobs: true },
    });
    const short = await limited.put('/v1/search/fuzzy', { Text: 'we', Context: 'jobs' });
    expect([short.status, short.text]).toEqual([400, 'fuzzy search query must be at least 3 characters, got 2: "we"']);
  } finally {
    await limited.stop();
  }
  const without = await startSchedulingAgent({
    settings: {
      server: { ...server, search: { fuzzyEnabled: false, limitQuery: 2, limitResults: 1, minTermLength: 3 } },
    },
  });
  try {
    const reply = await without.put('/v1/search/fuzzy', { Text: 'web' });
    expect([reply.status, reply.text]).toEqual([400, 'fuzzy search is not enabled']);
    expect((await without.put('/v1/search', { Prefix: 'web' })).status).toBe(200);
  } finally {
    await without.stop();
  }
});
