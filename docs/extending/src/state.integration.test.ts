import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ContainerModule, JobAdmission, type AdmittedJob } from '@steppe/extension';
import { startTestAgent, type TestAgent } from '@steppe/server';
import { eventually, jobSpec } from '@steppe/testing';
import orders from './filter-a-list.js';
import cpu from './read-jobs.js';
import notes from './stored-notes.js';
import { noteWatcherModule } from './watch-notes.js';

const admitted: AdmittedJob[] = [];
const recorder = new ContainerModule(({ bind }) => {
  bind(JobAdmission).toConstantValue({ name: 'recorder', admit: ({ job }) => void admitted.push(job) });
});

let agent: TestAgent;
beforeAll(async () => {
  const settings = { client: { enabled: false }, acl: { enabled: true } };
  agent = await startTestAgent({
    extensions: [notes, cpu, orders],
    modules: [noteWatcherModule, recorder],
    settings,
  });
});
afterAll(() => agent.stop());

const put = (path: string, body: object) => agent.request(path, { method: 'PUT', body });
const lastChange = (): string | undefined => agent.log.findLast((line) => line.includes('notes changed'));

test('notes are written, read, watched, and restored from a snapshot', async () => {
  const first = { a: 'first' };
  expect(await put('/v1/acme/note/a', { Text: 1 })).toMatchObject({ status: 400 });
  await put('/v1/acme/note/a', { Text: 'first' });
  expect((await agent.request('/v1/acme/notes')).body).toEqual(first);

  const [url, headers] = [`${agent.url}/v1/operator/snapshot`, { 'X-Nomad-Token': agent.token }];
  const snapshot = await (await fetch(url, { headers })).arrayBuffer();
  await put('/v1/acme/note/b', { Text: 'second' });
  await eventually(() => expect(lastChange()).toContain('count=2'));

  expect((await fetch(url, { method: 'PUT', headers, body: snapshot })).status).toBe(200);
  expect((await agent.request('/v1/acme/notes')).body).toEqual(first);
  await eventually(() => expect(lastChange()).toContain('count=1'));
});

test('orders are filtered, and may be missing', async () => {
  const listed = async (query: string, options = {}) => (await agent.request(`/v1/acme/orders${query}`, options)).body;
  expect(await listed('')).toEqual([{ ID: 'acme-1', Paid: false }]);
  expect([await listed('', { token: '' }), await listed('?paid=true')]).toEqual([[], []]);
  expect(await agent.request('/v1/acme/order/none')).toMatchObject({ status: 404, body: 'order not found' });
});

test('jobs are read with their defaults', async () => {
  await put('/v1/jobs', { Job: jobSpec('web', { group: { Count: 3 }, task: { Resources: undefined } }) });
  expect((await agent.request('/v1/acme/cpu')).body).toEqual([{ Namespace: 'default', ID: 'web', CPU: 300 }]);
  expect(await agent.request('/v1/acme/cpu', { token: '' })).toMatchObject({ status: 403 });
});

test.each(['service', 'batch', 'system', 'sysbatch'])('an admitted %s job has what its type promises', async (Type) => {
  const Tasks = [{ Name: 't', Driver: 'exec', Config: { command: 'x' } }];
  await put('/v1/jobs', { Job: { ID: Type, Type, TaskGroups: [{ Name: 'g', Tasks }] } });
  const block = expect.any(Object);
  const tasks = [{ resources: block, restartPolicy: block, logConfig: block }];
  const taskGroups = [{ count: 1, restartPolicy: block, ephemeralDisk: block, tasks }];
  expect(admitted.at(-1)).toMatchObject({ id: Type, update: block, taskGroups });
});
