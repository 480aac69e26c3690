import { expect, test } from '@jest/globals';
import { silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { Resolver } from 'node:dns/promises';
import { instance } from '../testing/example-zone.js';
import { nameServerConnector } from './link.js';
import type { ToAgent } from './protocol.js';

test('the name server prefers the answer of its agent, and uses its copy while the agent is silent', async () => {
  const received: ToAgent[] = [];
  let isSilent = false;
  const receive = (message: ToAgent): void => {
    received.push(message);
    if (message.kind !== 'lookup' || isSilent) return;
    link.send({ kind: 'found', id: message.id, instances: [instance('192.0.2.2')] });
  };
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const link = await nameServerConnector(undefined, { ...deps, receive, onClose: () => undefined })();
  try {
    const host = ownLoopbackHost();
    const zone = { domains: ['nomad'], namespaces: ['a'], ttlSeconds: 0 };
    link.send({ kind: 'listen', settings: { ...zone, host, port: 8_653, recursors: [], subnets: ['127.0.0.0/8'] } });
    link.send({ kind: 'names', namespace: 'a', names: ['web'] });
    link.send({ kind: 'service', namespace: 'a', name: 'web', instances: [instance('192.0.2.1')] });
    await eventually(() => expect(received).toEqual([{ kind: 'listening' }]));
    const resolver = new Resolver();
    resolver.setServers([`${host}:8653`]);
    expect(await resolver.resolve4('web.service.nomad')).toEqual(['192.0.2.2']);
    isSilent = true;
    expect(await resolver.resolve4('web.service.nomad')).toEqual(['192.0.2.1']);
  } finally {
    await link.release();
  }
});
