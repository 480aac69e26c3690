import { expect, test } from '@jest/globals';
import { deriveClientKey } from '@steppe/rpc/internal';
import { Deferred, SystemClock } from '@steppe/runtime';
import { ownLoopbackHost } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { createConnection } from 'node:net';
import { connect } from 'node:tls';
import { clusterTls } from '../certificates/cluster-certificate.js';
import { refusedCertificate, TUNNEL_PROTOCOL } from './tunnel-tls.js';
import { Tunnels } from './tunnels.js';

const PORT = 4_649;
const CLUSTER_KEY = new Secret(Buffer.alloc(32, 1).toString('base64'));

test.each([
  ['DNS:server.global.nomad', true, true],
  ['DNS:client.global.nomad', false, false],
  ['DNS:cli.global.nomad, DNS:localhost', false, false],
  ['DNS:localhost', false, false],
  ['', true, false],
  ['', false, true],
])(
  'a certificate with the names %p and isNameNeeded %p opens the tunnel: %p',
  (subjectaltname, isNameNeeded, opens) => {
    const tls = { ca: '', cert: '', key: '', isNameNeeded };
    expect(refusedCertificate({ subjectaltname }, { region: 'global', tls }) === undefined).toBe(opens);
  },
);

/** The first line that the tunnel sends to the holder of a key; empty if it closes the connection. */
function greet(host: string, secret: Secret): Promise<string> {
  const { cert, key } = clusterTls([secret]);
  const options = { cert, key, rejectUnauthorized: false, ALPNProtocols: [TUNNEL_PROTOCOL] };
  const socket = connect({ host, port: PORT, ...options });
  socket.write(`${JSON.stringify({ from: 'b', to: 'a', region: 'global', channel: 'questions', cluster: '' })}\n`);
  return new Promise<string>((resolve) => {
    socket.once('data', (line) => resolve(String(line).trim()));
    socket.on('error', () => undefined).once('close', () => resolve(''));
  }).finally(() => socket.destroy());
}

test('the cluster key opens the tunnel, and no part of its client key does', async () => {
  const tunnels = new Tunnels({
    clock: new SystemClock(),
    onPeerRequest: async () => null,
    onWarning: () => undefined,
  });
  const host = ownLoopbackHost();
  const tls = clusterTls([CLUSTER_KEY]);
  await tunnels.update({ self: 'a', region: 'global', host, port: PORT, tls, cluster: '', servers: {} });
  try {
    expect(await greet(host, CLUSTER_KEY)).toBe('{}');
    const clientKey = deriveClientKey(CLUSTER_KEY);
    const bytes = Buffer.from(clientKey.reveal().split('.')[1] ?? '', 'base64url');
    const halves = [bytes.subarray(0, 32), bytes.subarray(32)].map((half) => new Secret(half.toString('base64')));
    for (const key of [clientKey, ...halves]) expect(await greet(host, key)).toBe('');
  } finally {
    tunnels.close();
  }
});

test.each([
  ['nothing', 'debug', ''],
  ['the start of a handshake', 'warn', '\u0016\u0003\u0001'],
  ['another protocol', 'warn', 'GET / HTTP/1.1\r\n\r\n'],
])('a connection that sends %s and closes is logged at level %s', async (_, level, data) => {
  const logged = new Deferred<string>();
  const tunnels = new Tunnels({
    clock: new SystemClock(),
    onPeerRequest: async () => null,
    onWarning: () => logged.resolve('warn'),
    onDebug: () => logged.resolve('debug'),
  });
  const host = ownLoopbackHost();
  const tls = clusterTls([CLUSTER_KEY]);
  await tunnels.update({ self: 'a', region: 'global', host, port: PORT, tls, cluster: '', servers: {} });
  const socket = createConnection({ host, port: PORT }).on('error', () => undefined);
  try {
    socket.end(data);
    expect(await logged.promise).toBe(level);
  } finally {
    socket.destroy();
    tunnels.close();
  }
});
