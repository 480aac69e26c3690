import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { TaskCgroups } from '@steppe/client/di';
import { ContainerModule, provide, TaskDriver } from '@steppe/extension';
import { startTestAgent, type TestAgent } from '@steppe/server';
import { eventually, jobSpec } from '@steppe/testing';
import * as v from 'valibot';

const started: unknown[] = [];
const driver = (name: string, configSchema?: TaskDriver['configSchema']): TaskDriver => ({
  name,
  configSchema,
  fingerprint: async () => ({ attributes: {}, detected: true, healthy: true, healthDescription: 'Healthy' }),
  start: async ({ config }) => {
    started.push(config);
    throw new Error('started');
  },
  recover: async () => undefined,
});

const SETTINGS = v.strictObject({
  delay: v.number(),
  mode: v.optional(v.picklist(['batch'])),
  limits: v.optional(v.strictObject({ files: v.number() })),
});
const fail = (): never => {
  throw new Error('broken');
};
const DRIVERS = [
  driver('timer', SETTINGS),
  driver('bare'),
  driver('slow', v.strictObjectAsync({ delay: v.number() })),
  driver('broken', v.custom(fail)),
];
const drivers = new ContainerModule(({ bind }) => {
  for (const each of DRIVERS) bind(TaskDriver).toConstantValue(each);
});
const WITHOUT_CLIENT = { client: { enabled: false } };

let server: TestAgent;
let node: TestAgent;
beforeAll(async () => {
  server = await startTestAgent({ modules: [drivers], settings: WITHOUT_CLIENT });
  node = await startTestAgent({ modules: [drivers] });
});
afterAll(() => Promise.all([server.stop(), node.stop()]));

const submit = async (agent: TestAgent, path: string, Driver: string, Config: object, id = 'j'): Promise<unknown> => {
  const Job = jobSpec(id, { job: { Type: 'batch' }, task: { Driver, Config } });
  return (await agent.request(path, { method: 'PUT', body: { Job } })).body;
};
const validate = (name: string, config: object) => submit(server, '/v1/validate/job', name, config);

test.each([
  [{ dealy: 1 }, 'has no setting "dealy". Did you mean "delay"?'],
  [{}, 'needs "delay" in config'],
  [{ delay: 'soon' }, 'refuses its settings: config.delay: Invalid type: Expected number but received <string>'],
  [{ delay: 1, limits: { files: 1, fils: 2 } }, 'refuses its settings: config.limits.fils is not known'],
  [{ delay: 1, other: '${meta.x}' }, 'has no setting "other"'],
])('a server without the client role warns about %j', async (config, problem) => {
  const Warnings = expect.stringContaining(`will not start: the driver "timer" ${problem}`);
  expect(await validate('timer', config)).toMatchObject({ DriverConfigValidated: true, Error: '', Warnings });
  expect(await submit(server, '/v1/job/j/plan', 'timer', config)).toMatchObject({ Warnings });
  expect(await submit(server, '/v1/jobs', 'timer', config)).toMatchObject({ Warnings });
});

test('valid settings get no warning', async () => {
  expect(await validate('timer', { delay: 1 })).toMatchObject({ DriverConfigValidated: true, Warnings: '' });
});

test('settings that the server cannot check are not called validated', async () => {
  const unchecked = { DriverConfigValidated: false, Error: '', Warnings: '' };
  for (const name of ['absent', 'bare', 'slow']) expect(await validate(name, { x: 1 })).toMatchObject(unchecked);
  expect(await validate('timer', { delay: 1, mode: '${meta.mode}' })).toMatchObject(unchecked);
  expect(await validate('broken', { x: 1 })).toMatchObject({
    ...unchecked,
    Warnings: expect.stringContaining('the schema of the driver "broken" failed: broken'),
  });
});

test('a driver that needs the client role does not stop a server', async () => {
  const module = new ContainerModule(({ bind }) => {
    provide(bind(TaskDriver), { cgroups: TaskCgroups }, () => driver('timer', SETTINGS));
  });
  const agent = await startTestAgent({ modules: [module], settings: WITHOUT_CLIENT });
  const reply = await submit(agent, '/v1/validate/job', 'timer', { delay: 1 });
  await agent.stop();
  expect(reply).toMatchObject({ DriverConfigValidated: false, Error: '' });
  expect(agent.log.join('\n')).toMatch(/cannot create the task drivers.*TaskCgroups/s);
});

test('the node checks interpolated settings before it calls the driver', async () => {
  const eventsOf = async (id: string): Promise<string> =>
    JSON.stringify((await node.request(`/v1/job/${id}/allocations`)).body);
  await submit(node, '/v1/jobs', 'timer', { delay: 1, mode: '${NOMAD_JOB_ID}' }, 'wrong');
  await submit(node, '/v1/jobs', 'slow', { dealy: 1 }, 'misspelt');
  await submit(node, '/v1/jobs', 'timer', { delay: 2, mode: '${NOMAD_JOB_ID}' }, 'batch');
  await eventually(async () => {
    expect(await eventsOf('wrong')).toMatch(/timer: config.mode: Invalid type/);
    expect(await eventsOf('wrong')).toContain('Failed Validation');
    expect(await eventsOf('misspelt')).toContain('config.dealy is not known');
    expect(started).toEqual([{ delay: 2, mode: 'batch' }]);
  });
});
