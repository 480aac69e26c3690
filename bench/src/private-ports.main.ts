// The node of the benchmark `private-ports`. With an argument, it is the other machine, which opens connections on request.
import { PortFilter } from '@steppe/client/internal';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { median, table } from './statistics.js';

const [NODE, PEER, PORT] = ['192.0.2.1', '192.0.2.2', 20_000];
const CONNECTIONS = 2_000;
const ROUNDS = 7;

async function timed(work: () => unknown): Promise<number> {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

async function connectInTurn(): Promise<void> {
  for (let count = 0; count < CONNECTIONS; count += 1) {
    const socket = connect(PORT, NODE);
    await once(socket, 'connect');
    // A reset leaves no socket waiting, which would slow the later rounds.
    socket.resetAndDestroy();
  }
}

async function measure(): Promise<string> {
  const peer = spawn('unshare', ['--net', process.execPath, fileURLToPath(import.meta.url), 'peer'], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  await once(peer, 'message');
  execSync(`ip link add eth0 type veth peer name eth1 netns ${peer.pid}; ip address add ${NODE}/24 dev eth0; ip link set eth0 up
    nsenter -t ${peer.pid} -n sh -c 'ip address add ${PEER}/24 dev eth1; ip link set eth1 up'`);
  createServer((socket) => socket.on('error', () => undefined))
    .listen(PORT)
    .unref();
  const connections = (): Promise<number> => timed(() => peer.send('go') && once(peer, 'message'));
  const filter = new PortFilter(
    { table: 'bench', refusal: 'drop' },
    { clock: new SystemClock(), logger: silentLogger },
  );
  const rows: string[][] = [];
  for (const size of [100, 1_000, 10_000]) {
    const admitted = [PEER, ...Array.from({ length: size - 1 }, (_, at) => `10.0.${at >> 8}.${at & 255}`)];
    const apply = (...more: string[]): Promise<void> =>
      filter.apply({ tcp: [PORT], udp: [], admitted: [...admitted, ...more] });
    const rounds: number[][] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const open = await connections();
      await apply();
      const closed = await connections();
      const change = await timed(() => apply('10.1.0.1'));
      const bare = await timed(() => execSync("nft 'add element inet bench admitted4 { 10.1.0.2 }'"));
      await filter.remove();
      rounds.push([(closed * 1_000) / CONNECTIONS, (open * 1_000) / CONNECTIONS, change, bare]);
    }
    const cells = [' µs', ' µs', ' ms', ' ms'].map(
      (unit, at) => median(rounds.map((each) => each[at] ?? 0)).toFixed(0) + unit,
    );
    rows.push([String(size), ...cells]);
  }
  peer.kill();
  return table(['admitted addresses', 'new connection', 'without the rules', 'admitting one more', 'bare nft'], rows);
}

if (process.argv[2] === undefined) process.stdout.write(await measure());
else {
  process.on('message', () => void connectInTurn().then(() => process.send?.('done')));
  process.send?.('ready');
}
