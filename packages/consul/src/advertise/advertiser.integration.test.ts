import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { ConsulSettings } from '@steppe/config/internal';
import { eventually, FakeConsul, RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { ConsulClient } from '../client/consul-client.js';
import { exampleSettings } from '../testing/example-settings.js';
import { Advertiser } from './advertiser.js';

let consul: FakeConsul;
let address: string;
beforeEach(async () => {
  consul = new FakeConsul();
  address = await consul.listen();
});
afterEach(() => consul.close());

async function start(nodeId: string, own: Partial<ConsulSettings> = {}, port = 4646) {
  const [clock, logger] = [new SimClock(), new RecordingLogger()];
  const { config, settings } = exampleSettings({ address, ...own }, { ports: { http: port } });
  // With a clock of its own, requests never time out, and the only timer is the pause between attempts.
  const client = new ConsulClient(settings, { clock: new SimClock() });
  const agent = { hasHttpListener: true, nodeId, server: undefined };
  const advertiser = new Advertiser(
    { config, settings, agent },
    { client, clock, logger, random: new SeededRandom(1) },
  );
  const paused = () => eventually(() => expect(clock.pending).toBe(1));
  const nextAttempt = async (): Promise<void> => {
    await clock.advance(10_000);
    await paused();
  };
  advertiser.start();
  await paused();
  return { advertiser, logger, nextAttempt };
}

const ports = () => [...consul.services.values()].map(({ Port }) => Port);

test('registers again what Consul has lost or changed, and writes nothing otherwise', async () => {
  const { nextAttempt } = await start('a');
  const [first] = consul.takeWrites();
  await nextAttempt();
  expect(consul.takeWrites()).toEqual([]);
  const retag = () => consul.services.forEach((service) => void Object.assign(service, { Tags: ['other'] }));
  for (const damage of [() => consul.services.clear(), () => consul.checks.clear(), retag]) {
    damage();
    await nextAttempt();
    expect(consul.takeWrites()).toEqual([first]);
  }
});

test('a restarted agent replaces what it has left, also with other settings or another id', async () => {
  await start('a');
  await start('a', { clientServiceName: 'renamed' }, 5646);
  expect([...consul.services.values()]).toMatchObject([{ Service: 'renamed', Port: 5646 }]);
  for (const [ID, Port] of [
    ['_nomad-server-old-http', 5646],
    ['_nomad-server-old-rpc', 5647],
  ] as const) {
    consul.services.set(ID, { ID, Service: 'nomad', Address: '10.0.0.1', Port });
  }
  await start('b', {}, 5646);
  expect([...consul.services.values()]).toMatchObject([{ Service: 'nomad-client', Port: 5646 }]);
});

test('leaves the services of tasks and of other agents alone, also when it stops', async () => {
  for (const ID of ['_nomad-task-x', 'by-hand'])
    consul.services.set(ID, { ID, Service: 'x', Address: '10.0.0.1', Port: 4646 });
  await start('a', {}, 5646);
  const { advertiser } = await start('b');
  expect(ports()).toEqual([4646, 4646, 5646, 4646]);
  await advertiser.stop();
  expect(ports()).toEqual([4646, 4646, 5646]);
});

test('two running agents that advertise the same address end up side by side', async () => {
  const agents = [await start('a'), await start('b')];
  for (const { nextAttempt } of [...agents, ...agents]) await nextAttempt();
  expect(ports()).toEqual([4646, 4646]);
});

test('logs a refusal once, without the token, and says when it is over', async () => {
  consul.refused = { path: /register/, text: 'canary may not' };
  const { logger, nextAttempt } = await start('a', { token: new Secret('canary') });
  await nextAttempt();
  await nextAttempt();
  expect(logger.lines).toHaveLength(1);
  expect(JSON.stringify(logger.lines)).toMatch(/403: \[redacted\] may not.*service:write on nomad-client/);
  expect(logger.faults.messages).toEqual(['this agent cannot register itself in Consul']);
  consul.refused = undefined;
  await nextAttempt();
  expect(logger.faults.messages).toEqual([]);
  expect(logger.lines.map(({ message }) => message).slice(1)).toEqual(['registered this agent in Consul']);
});
