import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { sampleJob, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

/** Routes that only Nomad's web interface uses. */
let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({
    tokens: {
      reader: 'namespace "default" { capabilities = ["read-job"] }',
      lister: 'namespace "default" { capabilities = ["list-jobs"] }',
    },
  });
  for (const id of ['first', 'second', 'third']) {
    expect((await agent.put('/v1/jobs', { Job: sampleJob(id) }, 'root')).status).toBe(200);
  }
});
afterAll(() => agent.stop());

const STATUSES = '/v1/jobs/statuses';

describe('the statuses of jobs', () => {
  const idsOf = async (query: string) =>
    (await agent.get<readonly { readonly ID: string }[]>(`${STATUSES}?${query}`, 'reader')).map(({ ID }) => ID);

  test('contain their allocations, the latest change first', async () => {
    await agent.placeAllocation({
      id: uuidOf(1),
      jobId: 'second',
      nodeId: uuidOf(2),
      taskGroup: 'front',
      clientStatus: 'running',
    });
    const [, second] = await agent.get<readonly object[]>(STATUSES, 'reader');
    expect(second).toMatchObject({
      ID: 'second',
      Namespace: 'default',
      Type: 'service',
      Status: 'pending',
      GroupCountSum: 2,
      ChildStatuses: null,
      LatestDeployment: null,
      IsPack: false,
      Allocs: [{ ID: uuidOf(1), Group: 'front', ClientStatus: 'running', NodeID: uuidOf(2), HasPausedTask: false }],
    });
    expect(await idsOf('')).toEqual(['third', 'second', 'first']);
    expect(await idsOf('reverse=true')).toEqual(['first', 'second', 'third']);
    expect(await idsOf(`filter=${encodeURIComponent('ID != "second"')}`)).toEqual(['third', 'first']);
  });

  test('come in pages', async () => {
    const first = await agent.request(`${STATUSES}?per_page=2`, { token: 'reader' });
    const next = first.headers.get('x-nomad-nexttoken') ?? '';
    expect(first.json()).toHaveLength(2);
    expect(await idsOf(`per_page=2&next_token=${next}`)).toEqual(['first']);
  });

  test('can be requested for some jobs', async () => {
    const ask = (body: string, token = 'reader') => agent.request(STATUSES, { method: 'POST', body, token });
    const jobs = [
      { id: 'first', namespace: 'default' },
      { id: 'none', namespace: 'default' },
      { id: 'first', namespace: 'other' },
    ];
    expect((await ask(JSON.stringify({ jobs }))).json()).toMatchObject([{ ID: 'first' }]);
    expect(await ask('{}')).toMatchObject({ status: 400, text: 'no jobs in request' });
    expect((await ask(JSON.stringify({ jobs }), 'lister')).status).toBe(403);
  });

  test('require the permission to read jobs', async () => {
    expect((await agent.request(STATUSES, { token: 'lister' })).status).toBe(403);
  });
});

test('a port has a target only if it is mapped', async () => {
  const port = { label: 'http', value: 20_000, to: 0, hostIp: '127.0.0.1' };
  const ports = [port, { ...port, label: 'admin', to: 8_080 }];
  await agent.placeAllocation({
    id: uuidOf(3),
    jobId: 'third',
    allocatedResources: { tasks: {}, shared: { diskMb: 0, networks: [], ports } },
  });
  expect(await agent.get(`/v1/allocation/${uuidOf(3)}`, 'root')).toMatchObject({
    AllocatedResources: {
      Shared: {
        Ports: [
          { HostIP: '127.0.0.1', Label: 'http', Value: 20_000 },
          { HostIP: '127.0.0.1', Label: 'admin', To: 8_080, Value: 20_000 },
        ],
      },
    },
  });
  const { text } = await agent.request(`/v1/allocation/${uuidOf(3)}`, { token: 'root' });
  expect(text).not.toContain('"To":0');
});
