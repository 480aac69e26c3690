import { afterEach, expect, test } from '@jest/globals';
import { JobAdmission, PlacementRule } from '@steppe/extension';
import { REGION_RULES } from '@steppe/region/internal';
import { NODES } from '@steppe/state/internal';
import { eventually, jobSpec } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { nodeOf, sampleJob, startSchedulingAgent, uuidOf, type SchedulingAgent } from '../api/scheduling-agent.js';

let agent: SchedulingAgent;
afterEach(() => agent.stop());

const remove = (path: string, token = 'root') => agent.request(path, { method: 'DELETE', token });
const remember = (name: string, isFilter: boolean) =>
  agent.state.transact((tx) => tx.put(REGION_RULES, { name, isFilter }));

test('a leader records its admission rules and filters, also after a restore', async () => {
  const module = new ContainerModule(({ bind }) => {
    bind(JobAdmission).toConstantValue({ name: 'acme/policy', admit: () => undefined });
    bind(PlacementRule).toConstantValue({ name: 'zone', isFeasible: () => true });
    bind(PlacementRule).toConstantValue({ name: 'price', score: () => 0 });
  });
  agent = await startSchedulingAgent({ modules: [module] });
  const rules = [
    { name: 'acme/policy', isFilter: false },
    { name: 'zone', isFilter: true },
  ];
  const recorded = () => eventually(() => expect(agent.state.snapshot().rows(REGION_RULES)).toMatchObject(rules));
  await recorded();
  expect((await agent.put('/v1/jobs', { Job: sampleJob('web') })).status).toBe(200);
  await agent.request('/v1/steppe/rule/acme/policy', { method: 'DELETE' });
  expect(agent.state.snapshot().rows(REGION_RULES)).toHaveLength(1);
  const body = await (await fetch(`${agent.url}/v1/operator/snapshot`)).arrayBuffer();
  expect((await agent.request('/v1/operator/snapshot', { method: 'PUT', body })).status).toBe(200);
  await recorded();
});

test('a leader that lacks a rule starts nothing until a management token retires it, and stops jobs', async () => {
  agent = await startSchedulingAgent({ tokens: { operator: 'operator { policy = "write" }' } });
  const put = (path: string, body: object) => agent.put(path, body, 'root');
  const batch = (id: string, rest: object = {}) => ({
    Job: jobSpec(id, { job: { Type: 'batch', ...rest }, group: { Name: 'run' } }),
  });
  await put('/v1/jobs', batch('plain'));
  await put('/v1/jobs', batch('plain', { Priority: 60 }));
  await put('/v1/jobs', batch('template', { ParameterizedJob: {} }));
  await put('/v1/jobs', batch('yearly', { Periodic: { Enabled: true, SpecType: 'cron', Spec: '0 0 0 1 1 * 2099' } }));
  await remember('policy', false);
  const scale = (Count: number) => put('/v1/job/plain/scale', { Count, Target: { Group: 'run' } });
  const refused = await Promise.all([
    put('/v1/jobs', batch('new')),
    put('/v1/job/plain/plan', batch('plain')),
    put('/v1/job/plain/revert', { JobID: 'plain', JobVersion: 0 }),
    put('/v1/job/template/dispatch', {}),
    put('/v1/job/yearly/periodic/force', {}),
    scale(2),
  ]);
  const text = expect.stringMatching(/rule "policy".*-X DELETE \/v1\/steppe\/rule\/policy/);
  expect(refused).toMatchObject(refused.map(() => ({ status: 400, text })));
  expect(await agent.get('/v1/agent/self', 'root')).toMatchObject({ stats: { orphaned: { rules: 'policy' } } });
  expect([(await scale(0)).status, (await remove('/v1/job/plain')).status]).toEqual([200, 200]);
  const statuses: number[] = [];
  for (const token of ['operator', 'root', 'root'])
    statuses.push((await remove('/v1/steppe/rule/policy', token)).status);
  expect(statuses).toEqual([403, 200, 404]);
  expect((await put('/v1/jobs', batch('new'))).status).toBe(200);
});

test('a scheduler that lacks a filter places nothing until it is retired, and stops jobs', async () => {
  agent = await startSchedulingAgent({ tokens: {} });
  const setWorkers = (num_schedulers: number) =>
    agent.put('/v1/agent/schedulers/config', { num_schedulers, enabled_schedulers: ['service', '_core'] }, 'root');
  const allocations = () => agent.get('/v1/job/web/allocations', 'root');
  await agent.state.transact((tx) => tx.put(NODES, nodeOf(uuidOf(1))));
  await agent.put('/v1/jobs', { Job: sampleJob('old') }, 'root');
  await agent.put('/v1/jobs', { Job: sampleJob('web') }, 'root');
  await remove('/v1/job/old');
  await remember('zone', true);
  await setWorkers(1);
  await eventually(async () =>
    expect(JSON.stringify(await agent.get('/v1/job/old/evaluations', 'root'))).not.toContain('"pending"'),
  );
  await eventually(() => expect(agent.log.join('')).toContain('/v1/steppe/rule/zone'));
  expect(await allocations()).toEqual([]);
  await remove('/v1/steppe/rule/zone');
  await eventually(async () => expect(await allocations()).toHaveLength(2));
});
