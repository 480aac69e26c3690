import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import type { Layer } from '@steppe/config';
import { eventually } from '@steppe/testing';
import { SPEC_TOKENS, startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';
import { sampleJob, startSchedulingAgent, type SchedulingAgent } from './scheduling-agent.js';

interface Listed {
  readonly server_id: string;
  readonly schedulers: readonly {
    readonly id: string;
    readonly enabled_schedulers: readonly string[];
    readonly started: string;
  }[];
}
interface Config {
  readonly server_id: string;
  readonly num_schedulers: number;
  readonly enabled_schedulers: readonly string[];
}

const LIST = '/v1/agent/schedulers';
const CONFIG = '/v1/agent/schedulers/config';
const CPU_COUNT = 4;
const FOUR: Layer = { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 4 } };
const ALL = ['_core', 'batch', 'service', 'sysbatch', 'system'];
const body = (num_schedulers: number, enabled_schedulers: readonly string[] = ALL): string =>
  JSON.stringify({ num_schedulers, enabled_schedulers });
const INVALID = body(-1);

/** Reads and changes the scheduler workers of a server. */
function schedulersOf(agent: TestAgent) {
  const read = async <T>(path: string, token?: string): Promise<T> => {
    const reply = await agent.request(path, token === undefined ? {} : { token });
    expect(reply.status).toBe(200);
    return reply.json();
  };
  const list = (token?: string) => read<Listed>(LIST, token);
  return {
    list,
    ids: async (token?: string) => (await list(token)).schedulers.map(({ id }) => id),
    config: (token?: string) => read<Config>(CONFIG, token),
    put: (content: string | undefined, token?: string) =>
      agent.request(CONFIG, {
        method: 'PUT',
        ...(content === undefined ? {} : { body: content }),
        ...(token === undefined ? {} : { token }),
      }),
  };
}

test('an agent without a server role says so, whatever the token and body', async () => {
  const worker = await startWorkerAgent({ tokens: {} });
  for (const path of [LIST, CONFIG]) {
    for (const token of [undefined, 'unknown', 'garbage']) {
      for (const [method, content] of [
        ['GET', undefined],
        ['PUT', body(1)],
        ['PUT', '{'],
        ['POST', undefined],
        ['POST', INVALID],
      ] as const) {
        const reply = await worker.request(path, {
          method,
          ...(content === undefined ? {} : { body: content }),
          ...(token === undefined ? {} : { token }),
        });
        expect(reply).toMatchObject({ status: 400, text: 'Server only endpoint' });
      }
    }
  }
  await worker.stop();
});

describe('a server with four workers', () => {
  let agent: TestAgent;
  let schedulers: ReturnType<typeof schedulersOf>;
  beforeAll(async () => {
    agent = await startServerAgent({ settings: FOUR, cpuCount: CPU_COUNT });
    schedulers = schedulersOf(agent);
  });
  beforeEach(async () => expect((await schedulers.put(body(4))).status).toBe(200));
  afterAll(() => agent.stop());

  test('lists them with their ids and start times', async () => {
    const { server_id, schedulers: workers } = await schedulers.list();
    expect(server_id).not.toBe('');
    expect(workers).toHaveLength(4);
    expect(new Set(workers.map(({ id }) => id)).size).toBe(4);
    for (const { started } of workers) {
      expect(started).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d*[1-9])?Z$/);
      expect(Math.abs(Date.now() - Date.parse(started))).toBeLessThan(60_000);
    }
  });

  test.each([
    ['POST', LIST],
    ['PUT', LIST],
    ['DELETE', CONFIG],
  ])('rejects %s %s', async (method, path) => {
    expect(await agent.request(path, { method })).toMatchObject({ status: 405, text: 'Invalid method' });
  });

  test.each([
    [body(-1)],
    [body(CPU_COUNT + 1)],
    [body(1).replace('1', '9223372036854775807')],
    [body(1, ['batch', 'service'])],
    [body(1, ['_core', 'cron'])],
  ])('rejects %s and changes nothing', async (content) => {
    const before = [await schedulers.config(), await schedulers.ids()];
    for (const method of ['PUT', 'POST']) {
      const reply = await agent.request(CONFIG, { method, body: content });
      expect(reply).toMatchObject({ status: 400, text: 'Invalid request' });
    }
    expect([await schedulers.config(), await schedulers.ids()]).toEqual(before);
  });

  test.each([[`{num_schedulers:-1}`], [undefined]])('explains invalid JSON: %j', async (content) => {
    const reply = await schedulers.put(content);
    expect(reply.status).toBe(400);
    expect(reply.text).toMatch(/^Invalid request: ./);
  });

  test('accepts its own reply as a request without changing anything', async () => {
    const before = await schedulers.config();
    const ids = await schedulers.ids();
    expect(before).toEqual({
      server_id: expect.stringMatching(/./),
      hash: expect.any(String),
      num_schedulers: 4,
      enabled_schedulers: ALL,
    });
    const reply = await schedulers.put(JSON.stringify(before));
    expect([reply.status, reply.json()]).toEqual([200, before]);
    expect([await schedulers.config(), await schedulers.ids()]).toEqual([before, ids]);
  });

  test.each([body(3), body(4, ['_core'])])('refuses a write with the hash from before %s', async (other) => {
    const { hash } = (await schedulers.put(body(4))).json() as { readonly hash: string };
    const write = (content: string) => agent.request(`${CONFIG}?hash=${hash}`, { method: 'PUT', body: content });
    const changed = (await write(other)).json();
    expect(await write(body(1))).toMatchObject({ status: 409, text: 'the setting has changed since it was read' });
    expect(await schedulers.config()).toEqual(changed);
  });

  test('a new number of workers replaces the pool immediately', async () => {
    const before = await schedulers.ids();
    const reply = await schedulers.put(body(2));
    expect([reply.status, reply.json()]).toMatchObject([200, { num_schedulers: 2 }]);
    const ids = await schedulers.ids();
    expect([ids.length, ids.filter((id) => before.includes(id))]).toEqual([2, []]);
  });

  test.each([
    [['_core', 'batch']],
    // The last one in alphabetical order.
    [ALL.slice(0, -1)],
  ])('a new list of schedulers applies to all workers of the new pool: %j', async (types) => {
    const before = await schedulers.ids();
    const reply = await schedulers.put(body(4, types));
    expect([reply.status, reply.json()]).toMatchObject([200, { num_schedulers: 4, enabled_schedulers: types }]);
    const { schedulers: workers } = await schedulers.list();
    expect(workers.map(({ enabled_schedulers }) => enabled_schedulers)).toEqual([types, types, types, types]);
    expect(workers.filter(({ id }) => before.includes(id))).toEqual([]);
  });
});

describe('a server with ACLs on', () => {
  let agent: TestAgent;
  let schedulers: ReturnType<typeof schedulersOf>;
  beforeAll(async () => {
    agent = await startServerAgent({ settings: FOUR, cpuCount: CPU_COUNT, tokens: SPEC_TOKENS });
    schedulers = schedulersOf(agent);
  });
  afterAll(() => agent.stop());

  test.each([
    [undefined, 403],
    ['unknown', 403],
    ['agent-read', 200],
    ['agent-write', 200],
    ['root', 200],
  ])('reading the workers as "%s" gives %i', async (token, status) => {
    for (const path of [LIST, CONFIG]) {
      expect((await agent.request(path, token === undefined ? {} : { token })).status).toBe(status);
    }
  });

  test('callers with only the right to read cannot change the workers', async () => {
    const before = [await schedulers.config('root'), await schedulers.ids('root')];
    expect(await schedulers.put(body(1), 'agent-read')).toMatchObject({ status: 403, text: 'Permission denied' });
    expect([await schedulers.config('root'), await schedulers.ids('root')]).toEqual(before);
  });

  test.each([
    [undefined, 403, 'Permission denied'],
    ['unknown', 403, 'Permission denied'],
    ['agent-read', 403, 'Permission denied'],
    ['agent-write', 400, 'Invalid request'],
    ['root', 400, 'Invalid request'],
  ])('an invalid value as "%s" gives %i', async (token, status, text) => {
    expect(await schedulers.put(INVALID, token)).toMatchObject({ status, text });
  });
});

test('without workers, evaluations stay ready until workers are added', async () => {
  const agent: SchedulingAgent = await startSchedulingAgent({
    settings: { ...FOUR, telemetry: { prometheusMetrics: true } },
    cpuCount: CPU_COUNT,
  });
  const { list, put } = schedulersOf(agent);
  expect((await put(body(2))).status).toBe(200);
  expect((await put(body(0))).json()).toMatchObject({ num_schedulers: 0, enabled_schedulers: ALL });
  expect((await list()).schedulers).toEqual([]);
  const evaluations: string[] = [];
  for (const id of ['one', 'two']) {
    const { EvalID } = (await agent.put('/v1/jobs', { Job: sampleJob(id) })).json() as { readonly EvalID: string };
    evaluations.push(EvalID);
  }
  const statuses = () =>
    Promise.all(
      evaluations.map(async (id) => (await agent.get<{ readonly Status: string }>(`/v1/evaluation/${id}`)).Status),
    );
  await eventually(async () => {
    expect((await agent.request('/v1/metrics?format=prometheus')).text).toMatch(/^\w*broker_total_ready\S* 2$/m);
  });
  expect(await statuses()).toEqual(['pending', 'pending']);
  expect((await put(body(2))).status).toBe(200);
  await eventually(async () => expect(await statuses()).toEqual(['complete', 'complete']));
  await agent.stop();
});

test('the health of a server warns about the setting that keeps jobs from being scheduled', async () => {
  const agent = await startSchedulingAgent({ settings: FOUR, cpuCount: CPU_COUNT });
  const { put } = schedulersOf(agent);
  const expectMessage = async (pattern: RegExp): Promise<void> => {
    const reply = await agent.request('/v1/agent/health?type=server');
    expect([reply.status, reply.json()]).toEqual([
      200,
      { server: { ok: true, message: expect.stringMatching(pattern) } },
    ]);
  };
  try {
    await put(body(0));
    await expectMessage(/num_schedulers is 0/);
    await put(body(1, ['_core', 'service', 'system']));
    await expectMessage(/batch, sysbatch are not scheduled: enabled_schedulers/);
    await put(body(1));
    await expectMessage(/^ok$/);
    await agent.put('/v1/operator/scheduler/configuration', { PauseEvalBroker: true });
    await expectMessage(/PauseEvalBroker/);
  } finally {
    await agent.stop();
  }
});
