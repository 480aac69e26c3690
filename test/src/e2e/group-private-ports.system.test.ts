// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, programOnPath, skipUnless, writeFiles } from '@steppe/testing';
import { ADDRESSES } from '../docs/page-reader.js';
import { whyNoHosts } from '../docs/test-hosts.js';
import { InitCluster } from '../deploy/init-cluster.js';

const cluster = new InitCluster();
const { reader } = cluster;
const reason = whyNoHosts() ?? (programOnPath('nft', ['/usr/sbin']) === undefined ? 'nft is not installed' : undefined);

const SERVER = `for (const port of process.env.PORTS.split(',')) {
  require('net').createServer((socket) => socket.on('error', () => {}).end()).listen(port);
  const udp = require('dgram').createSocket('udp6', (text, from) => udp.send(text, from.port, from.address)).bind(port);
}`;
/** Prints what becomes of a connection to each URL. A closed port answers with an error, and a filtered one not at all. */
const PROBE = `const probe = ({ protocol, hostname, port }) => new Promise((done) => {
  const host = hostname.replace(/[[\\]]/g, '');
  const socket = protocol === 'tcp:' ? require('net').connect(port, host, () => done('open')) : require('dgram').createSocket('udp4', () => done('open'));
  if (protocol === 'udp:') socket.connect(port, host, () => socket.send('?'));
  socket.on('error', () => done('closed'));
  setTimeout(done, 2000, 'filtered');
});
Promise.all(process.argv.slice(2).map((url) => probe(new URL(url)))).then((all) => { console.log(all.join()); process.exit(); });`;

const group = (Name: string, Mode: string, ports: Readonly<Record<string, number>>) => ({
  Name,
  Networks: [{ Mode, ReservedPorts: Object.entries(ports).map(([Label, Value]) => ({ Label, Value })) }],
  Tasks: [
    {
      Name: 'server',
      Driver: 'node',
      Config: { module: 'local/server.cjs', heartbeat: '2m' },
      Env: { PORTS: Object.values(ports).join() },
      Templates: [{ DestPath: 'local/server.cjs', EmbeddedTmpl: SERVER }],
    },
  ],
});
const job = (ID: string, ...TaskGroups: readonly object[]): string =>
  JSON.stringify({ Job: { ID, Meta: { steppe_private_ports: 'inner' }, TaskGroups } });

const PRIVATE = ['tcp://10.0.0.21:7001', 'tcp://[fd00::21]:7001', 'udp://10.0.0.21:7001', 'tcp://10.0.0.21:7003'];
let files = '';
const probe = async (host: string, urls: readonly string[] = PRIVATE): Promise<readonly string[]> =>
  (await reader.on(host, `node ${files}/probe.cjs '${urls.join("' '")}'`)).trim().split(',');
const until = (host: string, outcome: string, urls: readonly string[] = PRIVATE): Promise<void> =>
  eventually(async () => expect(await probe(host, urls)).toEqual(urls.map(() => outcome)));
const listRules = (): Promise<string> => reader.on('client-1', 'nft list ruleset inet');

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('private ports', () => {
  beforeAll(async () => {
    files = writeFiles(createTempDirectory(), {
      'probe.cjs': PROBE,
      'db.json': job(
        'db',
        group('host', 'host', { inner: 7001, outer: 7002 }),
        group('bridge', 'bridge', { inner: 7003 }),
      ),
      'thief.json': job('thief', group('host', 'host', { inner: 7004 })),
    });
    await cluster.start();
    for (const name of ['workstation', 'client-1', 'client-2'] as const)
      await reader.on(name, `ip address add fd00::${ADDRESSES[name].split('.')[3]}/64 dev eth0 nodad`);
    await cluster.joinClient('client-1');
    await cluster.steppe(`job run -detach -json ${files}/db.json`);
  });
  afterAll(() => cluster.hosts.remove());

  test('admit the node, its groups and the servers, and nobody else', async () => {
    await until('client-1', 'open');
    await until('workstation', 'open', ['tcp://10.0.0.21:7002', 'tcp://[fd00::21]:7002', 'udp://10.0.0.21:7002']);
    await until('server-1', 'open', PRIVATE.toSpliced(1, 1));
    expect(await probe('workstation')).toEqual(PRIVATE.map(() => 'filtered'));
    const inGroup = `ip netns exec $(ls /run/netns) node ${files}/probe.cjs tcp://10.0.0.21:7001 tcp://10.0.0.21:7003`;
    await eventually(() => reader.on('client-1', inGroup, 'open,open'));
  });

  test('let replies pass that come to the same number', async () => {
    const connect = `require('net').connect({ host: '10.0.0.2', port: 7100, localAddress: '10.0.0.121', localPort: 7003 }, () => process.exit())`;
    await reader.on(
      'workstation',
      `setsid -f node -e "require('net').createServer((socket) => socket.on('error', () => {})).listen(7100)" &> /dev/null`,
    );
    await reader.on('client-1', 'ip address add 10.0.0.121/24 dev eth0');
    await eventually(() => reader.on('client-1', `timeout 5 node -e "${connect}"`));
  });

  test('cannot cover the port of another program', async () => {
    await reader.on('client-1', `setsid -f node -e "require('net').createServer().listen(7004)" &> /dev/null`);
    await until('workstation', 'open', ['tcp://10.0.0.21:7004']);
    await cluster.steppe(`job run -detach -json ${files}/thief.json`);
    await eventually(async () =>
      expect(await cluster.steppe('job allocs -json thief')).toContain('cannot be private, because another program'),
    );
    expect(await listRules()).not.toContain('7004');
    await cluster.steppe('job stop -detach -purge thief');
  });

  test('admit a new node when it is ready, and until it is evicted', async () => {
    await cluster.joinClient('client-2');
    expect(await listRules()).toMatch(/10\.0\.0\.22\b[^]*fd00::22\b/);
    await until('client-2', 'open');
    await cluster.steppe('node evict client-2');
    await until('client-2', 'filtered', PRIVATE.slice(0, 2));
  });

  test('return after a flush of the ruleset', async () => {
    await reader.on('client-1', 'nft flush ruleset');
    await until('workstation', 'filtered', PRIVATE.slice(0, 2));
  });

  test('return after a reboot without servers, and go with the allocations', async () => {
    await reader.on('server-1 and client-1', 'systemctl poweroff');
    await reader.powerOn('server-1 and client-1');
    // The command waits for the servers.
    await reader.on('client-1', 'nft flush ruleset; setsid -f steppe start &> /dev/null');
    await until('workstation', 'filtered', PRIVATE.slice(0, 2));
    expect(await listRules()).toContain('10.0.0.11');
    await cluster.steppe('start', 'server-1');
    await until('server-1', 'open', PRIVATE.slice(0, 1));
    await reader.on('workstation', 'steppe job stop -detach db');
    await eventually(async () => expect(await listRules()).not.toContain('steppe-private'));
  });
});
