import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Allocation, Node } from '@steppe/domain';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { eventually } from '@steppe/testing';
import { nodeOf, startSchedulingAgent, uuidOf, type SchedulingAgent } from '../api/scheduling-agent.js';
import { block, JobApi, jobFile, type Alloc, type Evaluation, type JobParts } from './job-api.js';

const MINUTE_MS = 60_000;

/** The tests play the part of the nodes by writing their reports into the state. */
let agent: SchedulingAgent;
const api = new JobApi(() => agent.url);
beforeAll(async () => {
  agent = await startSchedulingAgent({ settings: { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 1 } } });
  await addNode('dc1');
});
afterAll(() => agent.stop());

let nodes = 0;
async function addNode(datacenter: string): Promise<string> {
  nodes += 1;
  const node = nodeOf(uuidOf(nodes), { datacenter });
  await agent.state.transact((tx) => tx.put(NODES, { ...node, resources: { ...node.resources, diskMb: 1e6 } }));
  return node.id;
}

const setStatus = (id: string, status: Node['status']) =>
  agent.state.transact((tx) => tx.put(NODES, { ...(tx.get(NODES, id) as Node), status }));

const report = (allocs: readonly Alloc[], changes: Partial<Allocation>) =>
  agent.state.transact((tx) => {
    for (const { ID } of allocs) tx.put(ALLOCATIONS, { ...(tx.get(ALLOCATIONS, ID) as Allocation), ...changes });
  });

const HEALTHY = {
  clientStatus: 'running',
  deploymentStatus: { healthy: true, timestampMs: 1, canary: false, modifyIndex: 0 },
};
const NO_DEPLOYMENT = block('update', 'max_parallel = 0');

describe.each(['job', 'group'] as const)('in a %s', (scope) => {
  const scoped = (lines: string, group = '', job = ''): JobParts =>
    scope === 'job' ? { job: `${job}\n${lines}`, group } : { job, group: `${group}\n${lines}` };

  /** Fails an allocation whose predecessor waited a minute. @returns the minutes until its replacement, if it gets one */
  async function delayOf(...lines: readonly string[]): Promise<number | undefined> {
    const id = await api.run(scoped(block('reschedule', ...lines), NO_DEPLOYMENT));
    const nowMs = Date.now();
    const event = { rescheduleTimeMs: nowMs - 30_000, previousAllocId: '', previousNodeId: '', delayMs: MINUTE_MS };
    const t = { state: 'dead', failed: true, restarts: 0, lastRestartMs: 0, startedAtMs: 0, events: [] };
    await report(await api.allocs(id), {
      clientStatus: 'failed',
      taskStates: { t: { ...t, finishedAtMs: nowMs } },
      rescheduleTracker: { events: [event], lastReschedule: 'ok' },
    });
    await api.evaluate(id);
    const [failed, ...replacements] = await api.allocs(id);
    if (failed?.FollowupEvalID === '' || failed === undefined) return replacements.length > 0 ? 0 : undefined;
    const { WaitUntil } = await api.get<Evaluation>(`evaluation/${failed.FollowupEvalID}`);
    return (Date.parse(WaitUntil) - nowMs) / MINUTE_MS;
  }

  test('reschedule decides whether and when a failed allocation is replaced', async () => {
    const constant = 'delay_function = "constant"';
    const limited = (attempts: number, interval: string, delay: string) =>
      delayOf(
        'unlimited = false',
        `attempts = ${attempts}`,
        `interval = "${interval}"`,
        `delay = "${delay}"`,
        constant,
      );
    expect(await delayOf('delay = "5m"', constant)).toBe(5);
    expect(await delayOf('delay = "1m"', 'delay_function = "exponential"')).toBe(2);
    expect(await delayOf('delay = "1m"', 'delay_function = "exponential"', 'max_delay = "90s"')).toBe(1.5);
    expect(await limited(2, '1h', '5m')).toBe(5);
    expect(await limited(1, '1h', '5m')).toBeUndefined();
    expect(await limited(1, '20s', '15s')).toBeDefined();
  });

  /** Runs three healthy allocations, and then registers another version. */
  async function updated(lines: readonly string[], next: JobParts = {}): Promise<string> {
    const parts = scoped(block('update', ...lines), 'count = 3');
    const id = await api.run(parts);
    await setHealthy(id, 0);
    await deploymentIs(id, { Status: 'successful' });
    return api.run({ ...parts, script: 'sleep 2', ...next }, id);
  }
  const ofVersion = async (id: string, version: number) =>
    (await api.allocs(id)).filter(({ JobVersion }) => JobVersion === version);
  async function setHealthy(id: string, version: number): Promise<void> {
    const { ID } = await api.get<{ ID: string }>(`job/${id}/deployment`);
    const HealthyAllocationIDs = (await ofVersion(id, version)).map((each) => each.ID);
    await api.put(`deployment/allocation-health/${ID}`, { DeploymentID: ID, HealthyAllocationIDs });
  }
  const deploymentIs = (id: string, expected: Record<string, unknown>) =>
    eventually(async () => expect(await api.get(`job/${id}/deployment`)).toMatchObject(expected));

  test('update limits replacements, and promotes canaries', async () => {
    expect(await ofVersion(await updated(['max_parallel = 2']), 1)).toHaveLength(2);
    const id = await updated(['canary = 2', 'auto_promote = true']);
    expect((await api.allocs(id)).map(({ DesiredStatus }) => DesiredStatus)).toEqual(Array(5).fill('run'));
    await setHealthy(id, 1);
    await deploymentIs(id, { TaskGroups: { g: { Promoted: true } } });
  });

  test('an update that can place nothing fails at its progress deadline, and is reverted', async () => {
    const id = await updated([]);
    const deadlines = ['min_healthy_time = "0s"', 'healthy_deadline = "500ms"', 'progress_deadline = "1s"'];
    const parts = scoped(block('update', ...deadlines, 'auto_revert = true'), 'count = 3');
    await api.run({ ...parts, resources: 'memory = 999999', task: 'kill_timeout = "1s"' }, id);
    await eventually(async () => {
      expect(await api.get(`job/${id}/deployments`)).toContainEqual(
        expect.objectContaining({ StatusDescription: expect.stringMatching(/progress deadline - rolling back/) }),
      );
    });
  });

  test('migrate limits the allocations that leave a draining node at once', async () => {
    const datacenter = `drained-${scope}`;
    const node = await addNode(datacenter);
    const job = `datacenters = ["${datacenter}"]`;
    const id = await api.run(scoped(block('migrate', 'max_parallel = 3'), `count = 5\n${NO_DEPLOYMENT}`, job));
    await report(await api.allocs(id), HEALTHY);
    await api.put(`node/${node}/drain`, { DrainSpec: { Deadline: 3.6e12 } });
    await eventually(async () => {
      expect((await api.allocs(id)).filter(({ DesiredStatus }) => DesiredStatus === 'stop')).toHaveLength(3);
    });
  });
});

test('disconnect decides what happens while a node is away, and when it returns', async () => {
  const statuses = async (id: string): Promise<string> =>
    (await api.allocs(id)).map(({ DesiredStatus, ClientStatus }) => `${DesiredStatus} ${ClientStatus}`).join(', ');
  const away = await addNode('remote');
  const run = (...lines: readonly string[]) =>
    api.run({
      job: 'datacenters = ["remote"]',
      group: NO_DEPLOYMENT + block('disconnect', ...lines) + block('reschedule', 'delay = "5s"'),
    });
  const [lost, single, original, replacement] = [
    await run(),
    await run('lost_after = "1h"', 'replace = false'),
    await run('lost_after = "1h"', 'reconcile = "keep_original"'),
    await run('lost_after = "1h"', 'reconcile = "keep_replacement"'),
  ];
  const ids = [lost, single, original, replacement];
  for (const id of ids) await report(await api.allocs(id), HEALTHY);
  await setStatus(away, 'disconnected');
  await addNode('remote');
  for (const id of ids) await api.evaluate(id);
  await eventually(async () => {
    expect(await Promise.all(ids.map(statuses))).toEqual([
      'stop lost, run pending',
      'run unknown',
      'run unknown, run pending',
      'run unknown, run pending',
    ]);
  });
  await setStatus(away, 'ready');
  for (const id of [original, replacement]) {
    await report(await api.allocs(id), HEALTHY);
    await api.evaluate(id);
  }
  expect([await statuses(original), await statuses(replacement)]).toEqual([
    'run running, stop running',
    'stop running, run running',
  ]);
});

const periodic = (...lines: readonly string[]): JobParts => ({ job: `type = "batch"\n${block('periodic', ...lines)}` });

test('periodic launches follow the expression in its time zone', async () => {
  const next = async (...lines: readonly string[]): Promise<unknown> => {
    const Job = await api.parse(jobFile('planned', periodic(...lines)));
    return Date.parse((await api.put<{ NextPeriodicLaunch: string }>('job/planned/plan', { Job })).NextPeriodicLaunch);
  };
  expect(await next('cron = "0 0 1 1 * 2099"')).toBe(Date.parse('2099-01-01T00:00:00Z'));
  expect(await next('crons = ["0 0 1 1 * 2099"]', 'time_zone = "Asia/Tokyo"')).toBe(Date.parse('2098-12-31T15:00:00Z'));
});

test('prohibit_overlap skips launches while one has not ended', async () => {
  const everySecond = 'crons = ["* * * * * * *"]';
  const ids = [await api.run(periodic(everySecond, 'prohibit_overlap = true')), await api.run(periodic(everySecond))];
  const launches = () => Promise.all(ids.map(async (id) => (await api.get<unknown[]>(`jobs?prefix=${id}/`)).length));
  await eventually(async () => expect((await launches())[1]).toBeGreaterThan(2));
  expect((await launches())[0]).toBe(1);
  for (const id of ids) await api.stop(id);
});

const parameterized = (...lines: readonly string[]) =>
  api.run({ job: `type = "batch"\n${block('parameterized', ...lines)}` });

test('parameterized decides what a dispatch must and may contain', async () => {
  const id = await parameterized('payload = "required"', 'meta_required = ["a"]', 'meta_optional = ["b"]');
  const dispatch = (Meta: object, Payload?: string) => api.put(`job/${id}/dispatch`, { Meta, Payload });
  await expect(dispatch({ a: '1' })).rejects.toThrow('Payload is not provided');
  await expect(dispatch({ b: '1' }, 'eA==')).rejects.toThrow('required meta keys: [a]');
  await expect(dispatch({ a: '1', c: '1' }, 'eA==')).rejects.toThrow('unpermitted metadata keys: [c]');
  await expect(dispatch({ a: '1', b: '1' }, 'eA==')).resolves.toHaveProperty('DispatchedJobID');
});

test('a dispatched job cannot be updated, but stopped, started and scaled', async () => {
  const parent = await parameterized();
  const { DispatchedJobID: id } = await api.put<{ DispatchedJobID: string }>(`job/${parent}/dispatch`);
  const job = await api.get<object>(`job/${id}`);
  const changed = { Job: { ...job, Meta: { a: '1' } } };
  const refusal = `cannot update dispatched job "${id}"`;
  await expect(api.put('jobs', changed)).rejects.toThrow(refusal);
  await expect(api.put(`job/${id}/plan`, changed)).rejects.toThrow(refusal);
  expect(await api.put('validate/job', changed)).toMatchObject({ Error: expect.stringContaining(refusal) });
  await api.stop(id);
  await expect(api.put('jobs', changed)).rejects.toThrow(refusal);
  await api.register(job);
  await api.put(`job/${id}/scale`, { Count: 2, Target: { Group: 'g' } });
  expect(await api.get(`job/${id}`)).toMatchObject({ Stop: false, TaskGroups: [{ Count: 2 }] });
});

test('settings for autoscalers and user interfaces reach them', async () => {
  const link = block('link', 'label = "Docs"', 'url = "https://example.com"');
  const id = await api.run({
    job: block('ui', 'description = "A shop"', link),
    group: block('scaling', 'type = "horizontal"', 'max = 2', 'enabled = false', block('policy', 'cooldown = "1m"')),
  });
  const [policy] = await api.get<{ ID: string }[]>(`scaling/policies?job=${id}&type=horizontal`);
  expect(await api.get(`scaling/policy/${policy?.ID}`)).toMatchObject({ Enabled: false, Policy: { cooldown: '1m' } });
  expect(await api.get(`job/${id}`)).toMatchObject({
    UI: { Description: 'A shop', Links: [{ Label: 'Docs', URL: 'https://example.com' }] },
  });
});

test('a job that is registered as stopped does not run', async () => {
  await api.register({ ...(await api.parse(jobFile('stopped', {}))), Stop: true });
  expect(await api.allocs('stopped')).toEqual([]);
});

test('servers maintain the status fields, whatever a job says', async () => {
  const texts = ['Status', 'StatusDescription', 'ParentID', 'DispatchIdempotencyToken', 'NomadTokenID'];
  const numbers = ['Version', 'SubmitTime', 'JobModifyIndex', 'CreateIndex', 'ModifyIndex'];
  const [forged, number] = ['forged', 987_654_000];
  const job = await api.parse(jobFile('status', { group: block('scaling', 'max = 2') }));
  const [group] = job['TaskGroups'] as [{ Scaling: object }];
  const policy = { ID: forged, Namespace: forged, Target: { Job: forged }, CreateIndex: number, ModifyIndex: number };
  await api.register({
    ...job,
    ...Object.fromEntries([...texts.map((name) => [name, forged]), ...numbers.map((name) => [name, number])]),
    Stable: true,
    VersionTag: { Name: forged, Description: forged, TaggedTime: number },
    TaskGroups: [{ ...group, Scaling: { ...group.Scaling, ...policy } }],
  });
  const stored = await api.get('job/status');
  expect(stored).toMatchObject({ Stable: false, Version: 0 });
  expect(JSON.stringify(stored)).not.toMatch(new RegExp(`${forged}|:${number}\\b`));
});
