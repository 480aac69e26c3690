import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { EventSubscriber, type RegionEvent } from '@steppe/extension';
import { eventually } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { secretOf, startServerAgent, type TestAgent } from '../kit/test-agent.js';

const events: RegionEvent[] = [];
let agent: TestAgent;
beforeAll(async () => {
  const module = new ContainerModule(({ bind }) => {
    bind(EventSubscriber).toConstantValue({
      name: 'recorder',
      topics: ['ACLToken', 'Variable', 'Job'],
      handle: (event) => void events.push(event),
    });
  });
  agent = await startServerAgent({ modules: [module], tokens: {} });
});
afterAll(() => agent.stop());

test('payloads are the JSON of the API, without secrets', async () => {
  const put = (path: string, body: object) =>
    agent.request(path, { method: 'PUT', body: JSON.stringify(body), token: 'root' });
  await eventually(async () => {
    expect((await put('/v1/var/db', { Items: { password: 'hunter2' } })).status).toBe(200);
  });
  await put('/v1/jobs', { Job: { ID: 'web', TaskGroups: [{ Name: 'a', Tasks: [{ Name: 'a', Driver: 'exec' }] }] } });
  await eventually(async () => {
    expect(events.find((event) => event.Topic === 'Job')?.Payload.Job.ID).toBe('web');
  });
  expect(events.find((event) => event.Topic === 'ACLToken')?.Payload.ACLToken.Type).toBe('management');
  expect(events.find((event) => event.Topic === 'Variable')?.Payload.Metadata.Path).toBe('db');
  expect(JSON.stringify(events)).not.toMatch(new RegExp(`hunter2|SecretID|${secretOf('root')}`));
});
