import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { HealthCheck, HttpRouteContribution } from '@steppe/agent/di';
import type { AllocHookContext } from '@steppe/client';
import { AllocationHook, TaskDriver } from '@steppe/client/di';
import { startTestAgent, type TestAgent } from '@steppe/server';
import { defineTable, type RowIndexes } from '@steppe/state';
import { StateStore, StateTable } from '@steppe/state/di';
import { eventually } from '@steppe/testing';
import { ContainerModule } from 'inversify';

interface Note extends RowIndexes {
  readonly id: string;
  readonly value?: unknown;
}
const NOTES = defineTable<Note>({ name: 'notes', key: ({ id }) => id });

const REPLIES: Readonly<Record<string, () => unknown>> = {
  object: () => ({ Teams: ['red'] }),
  nothing: () => undefined,
  later: async () => 'text',
  body: () => ({ kind: 'bytes', status: 200, body: {} }),
};
const EXIT = { exitCode: 0, signal: 0, oomKilled: false, reason: '' };
const nothing = (): undefined => undefined;
const running = (exit: unknown): object => ({
  handle: {},
  exit: Promise.resolve(exit),
  signal: nothing,
  stop: nothing,
  detach: nothing,
  usage: () => ({ memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] }),
});
/** Its note makes the agent ask for secrets to redact. */
function untilStopped(): object {
  let stop = nothing as () => void;
  const exit = new Promise((resolve) => (stop = () => resolve(EXIT)));
  return { ...running(exit), notes: ['Started'], stop };
}
/** What the driver and the hook return, by the ID of the job. */
const STARTS: Readonly<Record<string, unknown>> = { start: { pid: 1 }, exit: running(0), secrets: untilStopped() };
const HOOKS: Readonly<Record<string, (allocation: AllocHookContext) => unknown>> = {
  attach: async () => ({}),
  task: () => ({ forTask: () => 1 }),
  variables: () => ({ forTask: () => ({ prepare: () => ({ PORT: 80 }) }) }),
  memory: (allocation) => ({ setUp: () => allocation.remember({ since: new Date() }) }),
  secrets: () => ({ forTask: () => ({ secretValues: () => 'hunter2' }) }),
  references: () => ({ forTask: () => ({ references: nothing }) }),
  report: () => ({ report: () => 'fine' }),
};

let agent: TestAgent;
let state: StateStore;
let health: unknown = { ok: true, message: 'ok' };

beforeAll(async () => {
  const module = new ContainerModule(({ bind, onActivation }) => {
    const routes = Object.entries(REPLIES).map(([name, handle]) => ({
      path: `/v1/acme/${name}`,
      methods: ['GET'],
      acl: undefined,
      handle,
    }));
    bind<unknown>(HttpRouteContribution).toConstantValue({ routes });
    bind<unknown>(HealthCheck).toConstantValue({ name: 'disk', role: 'server', check: () => health });
    bind<unknown>(TaskDriver).toConstantValue({
      name: 'acme',
      fingerprint: () => ({ attributes: {}, detected: true, healthy: true, healthDescription: '' }),
      start: ({ env }: { readonly env: Record<string, string> }) => STARTS[env['NOMAD_JOB_ID'] ?? ''] ?? running(EXIT),
      abilitiesFor: ({ job }: { readonly job?: string }) => (job === 'abilities' ? 'all' : undefined),
      recover: nothing,
    });
    bind<unknown>(AllocationHook).toConstantValue({
      name: 'acme',
      attach: (allocation: AllocHookContext) => HOOKS[allocation.current().job.id]?.(allocation),
    });
    bind(StateTable).toConstantValue(NOTES);
    onActivation(StateStore, (_, store) => (state = store));
  });
  agent = await startTestAgent({ extensions: [{ name: 'acme', extension: () => module }] });
});
afterAll(() => agent.stop());

test.each(Object.keys(REPLIES))('a route that returns no reply gets status 500 and a log line: %s', async (name) => {
  const message = `HttpRouteContribution: route /v1/acme/${name}: handle()`;
  expect(await agent.request(`/v1/acme/${name}`)).toMatchObject({
    status: 500,
    body: expect.stringContaining(`extension "acme": ${message}`),
  });
  expect(agent.log.join('')).toContain(message);
});

test('a health check that returns a boolean fails', async () => {
  health = true;
  const { status, body } = await agent.request('/v1/agent/health');
  health = { ok: true, message: 'ok' };
  expect(status).toBe(500);
  expect(JSON.parse(String(body))).toMatchObject({
    server: { message: 'extension "acme": HealthCheck "disk": check() must be an object, but is a boolean' },
  });
});

async function runJob(ID: string): Promise<string> {
  const group = {
    Name: 'g',
    RestartPolicy: { Attempts: 0, Mode: 'fail' },
    ReschedulePolicy: { Attempts: 0, Unlimited: false },
    Tasks: [{ Name: 't', Driver: 'acme', Config: { job: ID } }],
  };
  await agent.request('/v1/jobs', { method: 'PUT', body: { Job: { ID, Type: 'batch', TaskGroups: [group] } } });
  return eventually(async () => {
    const { body } = await agent.request(`/v1/job/${ID}/allocations`);
    expect(body).toMatchObject([{ ClientStatus: expect.stringMatching(/failed|complete/) }]);
    return JSON.stringify(body).replaceAll('\\"', '"');
  });
}

test.each([
  ['start', 'TaskDriver "acme": start().handle must be an object'],
  ['exit', 'TaskDriver "acme": start().exit must be an object, but is a number'],
  ['attach', 'AllocationHook "acme": attach() returned a promise'],
  ['task', 'AllocationHook "acme": attach().forTask() must be an object'],
  ['variables', 'AllocationHook "acme": attach().forTask().prepare().PORT must be a string'],
  ['secrets', 'AllocationHook "acme": attach().forTask().secretValues() must be an array'],
  ['references', 'AllocationHook "acme": attach().forTask().references() must be an object'],
  ['abilities', 'TaskDriver "acme": abilitiesFor() must be an object'],
  ['memory', 'AllocationHook "acme": remember(value).since cannot be stored as JSON'],
])('a mistake of a driver or hook fails the task: %s', async (job, message) => {
  const allocations = await runJob(job);
  expect(allocations).toContain('"ClientStatus":"failed"');
  expect(allocations).toContain(`extension "acme": ${message}`);
});

test('a wrong report of a hook is logged, and its allocation is still reported', async () => {
  await runJob('report');
  expect(agent.log.join('')).toContain('attach().report() must be an object');
});

const circular: Record<string, unknown> = {};
circular['self'] = circular;

test.each([
  [new Date(0), 'row.value cannot be stored as JSON, because it is an instance of Date'],
  [{ teams: new Map() }, 'row.value.teams cannot be stored as JSON, because it is an instance of Map'],
  [Buffer.of(1), 'row.value cannot be stored as JSON, because it is an instance of Buffer'],
  [new URL('https://example.com'), 'row.value cannot be stored as JSON, because it is an instance of URL'],
  [[1, undefined], 'row.value[1] cannot be stored as JSON, because it is undefined'],
  [Number.NaN, 'row.value cannot be stored as JSON, because it is NaN'],
  [{ bytes: 1n }, 'row.value.bytes cannot be stored as JSON, because it is a bigint'],
  [nothing, 'row.value cannot be stored as JSON, because it is a function'],
  [circular, 'row.value.self cannot be stored as JSON, because it is a circular reference'],
])('a table refuses what it would change: %#', async (value, message) => {
  await expect(state.transact((tx) => tx.put(NOTES, { id: 'a', value }))).rejects.toThrow(
    `extension "acme": StateTable "notes": ${message}`,
  );
  expect(state.snapshot().get(NOTES, 'a')).toBeUndefined();
});

test.each([undefined, 7, '\ud800'])('a table refuses the key %j', async (id) => {
  await expect(state.transact((tx) => tx.put(NOTES, { id: id as string }))).rejects.toThrow(
    'extension "acme": StateTable "notes": key() must be a well-formed string',
  );
});

test('a row is a frozen copy, without its undefined fields', async () => {
  const value = { teams: ['red'], owner: undefined };
  await state.transact((tx) => tx.put(NOTES, { id: 'b', value }));
  value.teams.push('blue');
  const stored = state.snapshot().get(NOTES, 'b')?.value as typeof value;
  expect(stored).toEqual({ teams: ['red'] });
  expect(() => stored.teams.push('green')).toThrow('not extensible');
});
