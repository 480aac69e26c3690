// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, RegisterHistory, SeededRandom, skipUnless, TcpProxy, type NetworkFault } from '@steppe/testing';
import { isSteppeError } from '@steppe/values';
import { EtcdCluster, HAS_ETCD } from '../testing/etcd-cluster.js';
import { leaderOf, NoteServer, NOTES, until } from '../testing/note-server.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new EtcdCluster({ network: '127.91.7', size: 3 });
const LEASE_SECONDS = 1;
const KEYS = ['k0', 'k1', 'k2', 'k3', 'k4', 'k5'];
/** Nothing was written if a write ends with one of these. */
const REFUSED = new Set(['STATE_NOT_LEADER', 'STATE_DEPOSED', 'STATE_CONFLICT']);
const FAULTS: readonly NetworkFault[] = ['held', 'closed', 'replies-held', 'requests-held'];

beforeAll(() => (HAS_ETCD ? cluster.start() : undefined));
afterAll(() => cluster.stop());

suite('three servers whose connections to etcd fail and recover', () => {
  const proxies: TcpProxy[][] = [];
  const servers: NoteServer[] = [];
  beforeAll(async () => {
    for (const id of ['a', 'b', 'c']) {
      const own = cluster.addresses.map((address) => new TcpProxy({ host: address.split(':')[0] ?? '', port: 2379 }));
      const bound = await Promise.all(own.map((proxy) => proxy.start({ host: '127.0.0.1', port: 0 })));
      const addresses = bound.map(({ host, port }) => `${host}:${port}`);
      proxies.push(own);
      servers.push(await new NoteServer(id, { prefix: '/history', addresses, leaseSeconds: LEASE_SECONDS }).start());
    }
  });
  afterAll(async () => {
    await Promise.all(servers.map((server) => server.stop()));
    await Promise.all(proxies.flat().map((proxy) => proxy.stop()));
  });

  test('reads and changes every note as if there were a single copy', async () => {
    const history = new RegisterHistory<string>('', (error) =>
      isSteppeError(error) && REFUSED.has(error.code) ? 'nothing' : 'unknown',
    );
    const random = new SeededRandom(3);
    const pick = <T>(from: readonly T[]): T => from[Math.floor(random.next() * from.length)] as T;
    const over = new AbortController();
    let values = 0;

    const pause = () => new Promise((resolve) => setTimeout(resolve, 5));
    const lastSeen = new Map<string, string>();

    /**
     * Reads as the API does: at the leader, from memory. Does not wait for writes, or an interrupted one would never be
     * followed by a read.
     */
    async function readAt(server: NoteServer): Promise<void> {
      for (; !over.signal.aborted; await pause()) {
        const key = pick(KEYS);
        const read = await history.read(key, async () => {
          if (!server.leadership.isLeader) throw new Error('not the leader');
          return server.noteText(key);
        });
        if (read !== undefined) lastSeen.set(key, read);
      }
    }

    /** Writes a change to the value read last. */
    async function writeAt(server: NoteServer): Promise<void> {
      for (; !over.signal.aborted; await pause()) {
        const key = pick(KEYS);
        const value = `${server.id}${(values += 1)}`;
        if (random.next() < 0.5) {
          await history.write(key, value, () => server.note(key, value));
          continue;
        }
        const expected = lastSeen.get(key) ?? '';
        await history.cas(key, expected, value, async () => {
          const { value: isChanged } = await server.store.transact((tx) => {
            if ((tx.get(NOTES, key)?.text ?? '') !== expected) return false;
            tx.put(NOTES, { id: key, text: value });
            return true;
          });
          return isChanged;
        });
      }
    }

    await until(() => leaderOf(servers) !== undefined);
    const clients = servers.flatMap((server) => [readAt(server), writeAt(server)]);
    const faults = [
      ...FAULTS.map((fault) => ({ fault, isHandingOver: false })),
      ...FAULTS.map((fault) => ({ fault, isHandingOver: true })),
    ];
    for (const { fault, isHandingOver } of faults) {
      const leader = leaderOf(servers) as NoteServer;
      const next = pick(servers.filter((server) => server !== leader));
      const transfer = isHandingOver ? leader.leadership.transfer(next.id).catch(() => undefined) : undefined;
      for (const proxy of proxies[servers.indexOf(leader)] ?? []) proxy.setFault(fault);
      await until(() => ![undefined, leader].includes(leaderOf(servers)));
      // The new leader has written before the old leader's network delivers the data it held back.
      const before = history.counts.known;
      await until(() => history.counts.known > before + 20);
      for (const proxy of proxies.flat()) proxy.setFault('none');
      await transfer;
      const after = history.counts.known;
      await until(() => leader.leadership.leader() !== undefined && history.counts.known > after + 20);
      // This transfer has no fault, but the short lease may expire during it.
      await eventually(() => leaderOf(servers)?.leadership.transfer());
      await until(() => leaderOf(servers) !== undefined);
    }
    over.abort();
    await Promise.all(clients);
    expect(history.counts.known).toBeGreaterThan(300);
    // One line per operation, because there are many.
    const violations = history.violations().map(({ key, operations }) => `${key}: ${JSON.stringify(operations)}`);
    expect(violations).toEqual([]);
    // All servers end with the same notes.
    await Promise.all(servers.map((server) => server.store.catchUp()));
    for (const key of KEYS) expect(new Set(servers.map((server) => server.noteText(key))).size).toBe(1);
  });
});
