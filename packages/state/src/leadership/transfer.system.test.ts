// @needs real-time
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { TcpProxy, skipUnless } from '@steppe/testing';
import { EtcdCluster, HAS_ETCD } from '../testing/etcd-cluster.js';
import { leaderOf, NoteServer, NOTES, until } from '../testing/note-server.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new EtcdCluster({ network: '127.91.12', size: 3 });

beforeAll(() => (HAS_ETCD ? cluster.start() : undefined));
afterAll(() => cluster.stop());

suite('a transfer of leadership', () => {
  let servers: NoteServer[] = [];
  let regions = 0;
  afterEach(() => Promise.all(servers.map((server) => server.stop())));

  /** Starts servers that know each other. The first one leads. */
  async function start(ids: readonly string[]): Promise<readonly NoteServer[]> {
    const prefix = `/transfer/${(regions += 1)}`;
    servers = [];
    for (const id of ids) {
      const server = new NoteServer(id, { prefix, addresses: cluster.addresses, leaseSeconds: 20 });
      servers.push(await server.start());
      await until(() => leaderOf(servers) !== undefined);
    }
    await until(() => servers.every(({ leadership }) => leadership.peers().length === ids.length));
    return servers;
  }

  test('goes to each chosen server in turn, without two leaders and without losing a write', async () => {
    await start(['a', 'b', 'c']);
    const acknowledged: string[] = [];
    const over = new AbortController();
    let mostLeaders = 0;
    const count = () => {
      mostLeaders = Math.max(mostLeaders, servers.filter(({ leadership }) => leadership.isLeader).length);
    };
    for (const { leadership } of servers) leadership.onDidChange(count);
    const write = async (server: NoteServer): Promise<void> => {
      for (let n = 0; !over.signal.aborted; n += 1) {
        const id = `${server.id}${n}`;
        await server.note(id).then(
          () => acknowledged.push(id),
          () => new Promise((resolve) => setTimeout(resolve, 1)),
        );
      }
    };
    const writers = servers.map(write);
    for (const next of ['b', 'c', 'a', 'c', 'b']) {
      const before = acknowledged.length;
      await until(() => acknowledged.length > before + 20);
      await leaderOf(servers)?.leadership.transfer(next);
      await until(() => leaderOf(servers)?.id === next);
    }
    const before = acknowledged.length;
    await until(() => acknowledged.length > before + 20);
    over.abort();
    await Promise.all(writers);
    expect(mostLeaders).toBe(1);
    for (const server of servers) {
      await server.store.catchUp();
      const missing = acknowledged.filter((id) => server.store.snapshot().get(NOTES, id) === undefined);
      expect(missing).toEqual([]);
    }
  });

  test('goes to any other server if none is named', async () => {
    const [first] = await start(['a', 'b']);
    await first?.leadership.transfer();
    await until(() => leaderOf(servers)?.id === 'b');
  });

  test('to a server that no longer reacts fails after a moment, and another server leads', async () => {
    const [host = ''] = cluster.addresses[0]?.split(':') ?? [];
    const proxy = new TcpProxy({ host, port: 2379 });
    const { port } = await proxy.start({ host: '127.0.0.1', port: 0 });
    const [first] = await start(['a']);
    // It stays registered until its lease expires, which is much later.
    const options = { prefix: `/transfer/${regions}`, addresses: [`127.0.0.1:${port}`], leaseSeconds: 60 };
    const dead = await new NoteServer('b', options).start();
    servers.push(dead);
    await until(() => first?.leadership.peers().length === 2);
    proxy.setFault('held');
    await expect(first?.leadership.transfer('b')).rejects.toThrow('server b did not take over; server a is the leader');
    await first?.note('n');
    expect(dead.changes).not.toContain(true);
    // Closes its connections, so that it does not wait for replies while it stops.
    await proxy.stop();
  });

  test('is refused by a server that does not lead, and for servers that do not share the state', async () => {
    const [first, second] = await start(['a', 'b']);
    await expect(second?.leadership.transfer('a')).rejects.toMatchObject({ code: 'STATE_NOT_LEADER' });
    await expect(first?.leadership.transfer('x')).rejects.toThrow('server x does not share the state');
    const changes = [...(first?.changes ?? [])];
    await first?.leadership.transfer('a');
    expect(first?.changes).toEqual(changes);
    expect(first?.leadership.isLeader).toBe(true);
  });
});
