import { expect, test } from '@jest/globals';
import { jsonLine } from '@steppe/runtime/internal';
import { ownLoopbackHost, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { clusterTls } from '../certificates/cluster-certificate.js';
import { TUNNEL_PROTOCOL } from './tunnel-tls.js';
import { Tunnels } from './tunnels.js';

test('unfinished handshakes are limited in number and time, and do not affect servers', async () => {
  const clock = new SimClock();
  const warnings: unknown[] = [];
  const tunnels = new Tunnels({
    clock,
    onPeerRequest: async () => 'pong',
    onWarning: (_, { error }) => void warnings.push(error),
  });
  const address = { host: ownLoopbackHost(), port: 4_649 };
  const tls = clusterTls([new Secret(Buffer.alloc(32, 1).toString('base64'))]);
  await tunnels.update({ ...address, self: 'a', region: 'global', tls, cluster: '', servers: {} });
  const ends: Promise<unknown>[] = [];
  for (let n = 0; n < 128; n += 1) {
    const socket = connect(address).on('error', () => undefined);
    await once(socket, 'connect');
    ends.push(new Promise((resolve) => socket.resume().once('close', resolve)));
  }
  const { cert, key } = tls;
  const server = connectTls({ ...address, cert, key, rejectUnauthorized: false, ALPNProtocols: [TUNNEL_PROTOCOL] });
  try {
    server.write(jsonLine({ from: 'b', to: 'a', region: 'global', channel: 'questions', cluster: '' }));
    await Promise.all([once(server, 'data'), ends[0]]);
    expect(warnings).toContain('128 handshakes are open');
    await clock.advance(10_000);
    await Promise.all(ends);
    expect(warnings).toContain('the handshake took longer than 10000 ms');
    server.write(jsonLine({ id: 1, call: 'ping' }));
    expect(String(await once(server, 'data'))).toContain('pong');
  } finally {
    server.destroy();
    tunnels.close();
  }
});
