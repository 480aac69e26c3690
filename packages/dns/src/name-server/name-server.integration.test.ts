import { expect, test } from '@jest/globals';
import { SeededRandom, SimClock } from '@steppe/runtime/simulation';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { Forwarder } from '../tasks/forwarder.js';
import { instance, queryFor, summaryOf } from '../testing/example-zone.js';
import { NameServer } from './name-server.js';
import type { ToAgent } from './protocol.js';

test('a service is sent only when its version or the agent has changed, or the agent knows no versions', async () => {
  const deps = { clock: new SimClock(), random: new SeededRandom(1) };
  const endpoint = { host: ownLoopbackHost(), port: 8_653 };
  const server = new NameServer(deps);
  const client = new Forwarder({ ...deps, recursors: () => [endpoint] });
  const ask = async () =>
    summaryOf(await client.forward(queryFor('web.service.consul'), { address: 'task', protocol: 'udp' })).answers;
  let service: { address: string; version?: number } = { address: '10.0.0.1', version: 1 };
  let sent = 0;
  const agent = (message: ToAgent): void => {
    if (message.kind !== 'lookup') return;
    const { address, version } = service;
    const isKnown = version !== undefined && version === message.version;
    sent += Number(!isKnown);
    server.receive({ kind: 'found', id: message.id, version, instances: isKnown ? undefined : [instance(address)] });
  };
  server.setAgent(agent);
  server.receive({
    kind: 'listen',
    settings: {
      ...endpoint,
      domains: ['consul'],
      namespaces: ['default'],
      ttlSeconds: 0,
      recursors: [],
      subnets: ['127.0.0.0/8'],
    },
  });
  try {
    await eventually(ask);
    expect([await ask(), sent]).toEqual([['A 10.0.0.1'], 1]);
    service = { address: '10.0.0.2', version: 2 };
    expect(await ask()).toEqual(['A 10.0.0.2']);
    server.setAgent(agent);
    for (service of [{ address: '10.0.0.3', version: 2 }, { address: '10.0.0.4' }, { address: '10.0.0.5' }]) {
      expect(await ask()).toEqual([`A ${service.address}`]);
    }
  } finally {
    await server.stop();
  }
});

test.each([
  [true, ['A 10.0.0.2']],
  [undefined, []],
])('without an agent, the copy follows share_short_names = %s', async (shareShortNames, answers) => {
  const deps = { clock: new SimClock(), random: new SeededRandom(1) };
  const endpoint = { host: ownLoopbackHost(), port: 8_653 };
  const server = new NameServer(deps);
  const client = new Forwarder({ ...deps, recursors: () => [endpoint] });
  const ask = async (name: string) =>
    summaryOf(await client.forward(queryFor(name), { address: 'task', protocol: 'udp' })).answers;
  const zone = { domains: ['consul'], namespaces: ['a', 'b'], ttlSeconds: 0, shareShortNames };
  server.receive({ kind: 'listen', settings: { ...endpoint, ...zone, recursors: [], subnets: ['127.0.0.0/8'] } });
  server.receive({ kind: 'names', namespace: 'a', names: [] });
  server.receive({ kind: 'names', namespace: 'b', names: ['db'] });
  server.receive({ kind: 'service', namespace: 'b', name: 'db', instances: [instance('10.0.0.2')] });
  try {
    await eventually(async () => expect(await ask('db.service.b.ns.consul')).toEqual(['A 10.0.0.2']));
    expect(await ask('db.service.consul')).toEqual(answers);
  } finally {
    await server.stop();
  }
});
