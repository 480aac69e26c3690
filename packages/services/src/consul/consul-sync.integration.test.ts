import { ConsulClient } from '#consul-client';
import { afterEach, expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { eventually, FakeConsul, RecordingLogger, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { exampleConsulSettings } from '../testing/consul-settings.js';

import type { ConsulService } from './consul-service.js';
import { ConsulSync } from './consul-sync.js';

const open: { close(): unknown }[] = [];
afterEach(async () => {
  for (const each of open.splice(0).toReversed()) await each.close();
});

const WEB: ConsulService = { ID: '_nomad-task-a-web', Name: 'web', Tags: ['v1'], Port: 80 };
const registered = (ID: string) => ({ ID, Service: 'old' });

async function create({ isThere = true, token = '' } = {}) {
  const consul = new FakeConsul();
  const address = await consul.listen();
  if (!isThere) consul.refused = { path: /self/, text: 'not yet' };
  const settings = exampleConsulSettings({ address, token: new Secret(token) });
  const clock = new SimClock();
  const logger = new RecordingLogger();
  const client = new ConsulClient(settings, { clock: new SystemClock() });
  const sync = new ConsulSync({ client, clock, logger, owner: { nodeId: 'n1', address: '192.0.2.1:4646' } });
  open.push(consul, { close: () => sync.stop() });
  /** Waits until the node has compared everything since the last call. */
  const compared = () =>
    eventually(() => expect(consul.requests.map(({ path }) => path)).toContain('/v1/agent/checks'));
  /** Lets time pass when the node is waiting. */
  const pass = async (ms: number): Promise<void> => {
    await eventually(() => expect(clock.pending).toBe(1));
    consul.requests.length = 0;
    await clock.advance(ms);
  };
  return { compared, consul, logger, pass, sync };
}

test('removes leftovers of earlier allocations after a minute, and nothing else', async () => {
  const { compared, consul, pass, sync } = await create();
  for (const id of ['_nomad-task-gone', 'own-service', WEB.ID]) consul.services.set(id, registered(id));
  sync.start();
  await compared();
  await sync.replace([], [WEB]);
  expect([...consul.services.keys()]).toEqual(['_nomad-task-gone', 'own-service', WEB.ID]);
  await pass(30_000);
  await compared();
  expect(consul.services.size).toBe(3);
  await pass(30_000);
  await compared();
  expect([...consul.services.keys()]).toEqual(['own-service', WEB.ID]);
});

test('starts when Consul answers, and nobody waits for it before', async () => {
  const { compared, consul, logger, pass, sync } = await create({ isThere: false });
  sync.start();
  await sync.replace([], [WEB]);
  expect(consul.takeWrites()).toEqual([]);
  await eventually(() => expect(logger.lines).toHaveLength(1));
  // The node asks once more because of the new service, and is refused again.
  await pass(0);
  expect(logger.faults.messages).toEqual(['the services of tasks cannot be registered in Consul']);
  consul.refused = undefined;
  await pass(20_000);
  await compared();
  await eventually(() => expect(logger.faults.messages).toEqual([]));
  expect([...consul.services.keys()]).toEqual([WEB.ID]);
});

test('a service that Consul refuses is repeated and does not hold up others', async () => {
  const { compared, consul, logger, pass, sync } = await create({ token: 'canary-token' });
  sync.start();
  await compared();
  consul.refused = { path: /register/, text: 'the token canary-token may not do this' };
  await sync.replace([], [WEB]);
  expect(JSON.stringify(logger.lines)).toContain('status 403: the token [redacted] may not do this');
  expect([...consul.tokens]).toEqual(['canary-token']);
  await pass(0);
  expect(logger.faults.messages).toEqual(['the services of tasks cannot be registered in Consul']);
  consul.refused = undefined;
  await pass(1_000);
  await compared();
  await eventually(() => expect(logger.faults.messages).toEqual([]));
  expect([...consul.services.keys()]).toEqual([WEB.ID]);
});

test('an invalid service is logged, but is no fault of the agent', async () => {
  const { compared, consul, logger, pass, sync } = await create();
  consul.refused = { path: /register/, text: 'Invalid Service Meta', status: 400 };
  sync.start();
  await compared();
  await sync.replace([], [WEB]);
  await pass(0);
  expect([logger.messages('warn').length, logger.faults.messages]).toEqual([1, []]);
});

test('keeps tags that were changed in Consul if the service allows it, until the job changes', async () => {
  const { compared, consul, pass, sync } = await create();
  sync.start();
  await compared();
  const service = { ...WEB, EnableTagOverride: true };
  await sync.replace([], [service]);
  consul.services.set(WEB.ID, { ...consul.services.get(WEB.ID), ID: WEB.ID, Tags: ['mine'] });
  await pass(30_000);
  await compared();
  expect(consul.services.get(WEB.ID)).toMatchObject({ Tags: ['mine'] });
  await sync.replace([], [service]);
  expect(consul.services.get(WEB.ID)).toMatchObject({ Tags: ['v1'] });
});

test('registers a missing check again, and knows the states of checks', async () => {
  const { compared, consul, pass, sync } = await create();
  sync.start();
  await compared();
  const check = { CheckID: '_nomad-check-1', Name: 'up', TCP: '127.0.0.1:80', Interval: '10s' };
  await sync.replace([], [{ ...WEB, Checks: [check] }]);
  expect([sync.pollState('_nomad-check-1'), sync.pollState('_nomad-check-2')]).toEqual(['critical', 'pending']);
  await eventually(() => expect(consul.requests.at(-1)?.path).toBe('/v1/agent/checks'));
  consul.checks.clear();
  await pass(30_000);
  await eventually(() =>
    expect(consul.requests).toContainEqual({
      method: 'PUT',
      path: '/v1/agent/check/register',
      body: { ID: '_nomad-check-1', ServiceID: WEB.ID, Name: 'up', TCP: '127.0.0.1:80', Interval: '10s' },
    }),
  );
});

test('writes the last changes before it ends', async () => {
  const { compared, consul, sync } = await create();
  sync.start();
  await compared();
  await sync.replace([], [WEB]);
  void sync.replace([WEB.ID], []);
  await sync.stop();
  expect(consul.services.size).toBe(0);
});

test('never removes the services and checks of agents', async () => {
  const { compared, consul, pass, sync } = await create();
  const ServiceID = '_nomad-server-a';
  consul.services.set(ServiceID, registered(ServiceID));
  consul.checks.set('_nomad-check-a', { CheckID: '_nomad-check-a', ServiceID, Status: 'passing', Output: '' });
  sync.start();
  await compared();
  await pass(90_000);
  await sync.replace([], []);
  expect(consul.takeWrites()).toEqual([]);
});

test('marks its services, and leaves those of other nodes and their checks alone', async () => {
  const { compared, consul, pass, sync } = await create();
  const marks = { other: 'n2@192.0.2.1:5646', moved: 'n1@192.0.2.9:4646', wiped: 'n0@192.0.2.1:4646' };
  for (const [name, mark] of Object.entries(marks)) {
    const [ServiceID, CheckID] = [`_nomad-task-${name}`, `_nomad-check-${name}`];
    consul.services.set(ServiceID, { ...registered(ServiceID), Meta: { 'steppe-node': mark } });
    consul.checks.set(CheckID, { CheckID, ServiceID, Status: 'passing', Output: '' });
  }
  // Its service was registered after the list was read.
  const late = { CheckID: '_nomad-check-late', ServiceID: '_nomad-task-late', Status: 'passing', Output: '' };
  consul.checks.set(late.CheckID, late);
  sync.start();
  await compared();
  await pass(90_000);
  await sync.replace([], [{ ...WEB, Meta: { 'steppe-node': 'forged' } }]);
  expect([...consul.services.values()]).toMatchObject([
    { ID: '_nomad-task-other' },
    { ID: WEB.ID, Meta: { 'steppe-node': 'n1@192.0.2.1:4646' } },
  ]);
  expect([...consul.checks.keys()]).toEqual(['_nomad-check-other', late.CheckID]);
});

test('a service with all the meta that Consul allows gets no mark', async () => {
  const { compared, consul, sync } = await create();
  sync.start();
  await compared();
  const Meta = Object.fromEntries(Array.from({ length: 64 }, (_, i) => [`key${i}`, 'value']));
  await sync.replace([], [{ ...WEB, Meta }]);
  expect(consul.services.get(WEB.ID)).toHaveProperty('Meta', Meta);
});
