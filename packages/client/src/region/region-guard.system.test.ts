import { afterEach, expect, jest, test } from '@jest/globals';
import { isTerminalAllocation } from '@steppe/domain/internal';
import { Deferred, noMetrics } from '@steppe/runtime';
import { createTempDirectory, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { SteppeError } from '@steppe/values';
import fc from 'fast-check';
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ClientRuntimeImpl } from '../runtime/client-runtime-impl.js';
import { allocId, exampleAlloc } from '../testing/example-alloc.js';
import { FakeRegion } from '../testing/fake-region.js';
import { FakeTaskDriver, GOOD_END } from '../testing/fake-task-driver.js';
import { FixedRandom } from '../testing/fixed-random.js';

const NODE = {
  datacenter: 'dc1',
  name: 'n1',
  nodeClass: '',
  nodePool: 'default',
  meta: {},
  reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
  minDynamicPort: 20_000,
  maxDynamicPort: 32_000,
  httpAddress: '10.0.0.1:4646',
  tlsEnabled: false,
};

const nodes = new Set<Node>();
afterEach(async () => {
  for (const node of nodes) await node.remove();
});

/** A node on a real disk, in virtual time. */
class Node {
  readonly clock = new SimClock();
  readonly servers = new FakeRegion(this);
  readonly driver = new FakeTaskDriver(this);
  readonly directory = createTempDirectory();
  readonly maxAllocs: number;
  client!: ClientRuntimeImpl;

  constructor(maxAllocs = 50) {
    this.maxAllocs = maxAllocs;
    nodes.add(this);
  }

  async start() {
    const { clock, servers, driver, directory, maxAllocs } = this;
    const garbage = { maxDiskPercent: 100, maxInodePercent: 100 };
    this.client = new ClientRuntimeImpl(
      {
        node: NODE,
        seeds: () => ['10.0.0.1:4647'],
        stateFolder: directory,
        lists: { 'alloc_dir.mounts': 'false' },
        maxAllocs,
        garbage,
      },
      {
        link: servers,
        allocLink: servers,
        drivers: [driver],
        fingerprinters: [],
        resolve: async (host) => host,
        clock,
        random: new FixedRandom(0.5),
        logger: new RecordingLogger(),
        metrics: noMetrics,
      },
    );
    await this.client.start({ signal: new AbortController().signal });
    return this;
  }

  async restart(meanwhile: () => void = () => undefined) {
    await this.client.stop();
    meanwhile();
    await this.start();
  }

  async remove() {
    nodes.delete(this);
    await this.client.stop();
  }

  /** Numbers of the allocations that have a process. */
  get running() {
    const ids = [...this.driver.processes.values()].map(({ start }) => start.env['NOMAD_ALLOC_ID'] ?? '');
    return ids.map((id) => Number(id.slice(-12))).toSorted((a, b) => a - b);
  }

  file(n: number) {
    return join(this.directory, 'alloc', allocId(n), 'alloc', 'data', 'rows');
  }

  until(check: () => void) {
    return eventually(async () => {
      await this.clock.advance(1_000);
      check();
    });
  }

  /** Waits until the node runs what the servers want, and they know it. */
  converged() {
    return this.until(() => {
      const all = [...this.servers.state.allocs.values()].map(({ allocation }) => allocation);
      const wanted = all.filter((each) => !isTerminalAllocation(each));
      expect(this.client.region).toMatchObject({ mismatch: undefined });
      expect(this.running.map(allocId)).toEqual(wanted.map(({ id }) => id).toSorted());
      expect(all.map(({ clientStatus }) => clientStatus)).toEqual(
        all.map((each) => (wanted.includes(each) ? 'running' : 'complete')),
      );
      if (!this.servers.isLegacy) expect(this.client.region.epoch).toBe(this.servers.state.epoch);
      expect(this.servers.heartbeat?.status).toBe('ready');
    });
  }

  /** Waits until the node has refused its servers, and some minutes more. */
  async suspended(reason: RegExp) {
    await this.until(() => {
      expect(this.client.region.mismatch).toMatch(reason);
      expect(this.servers.heartbeat).toEqual({ status: 'initializing', description: this.client.region.mismatch });
    });
    await this.clock.advance(400_000);
  }

  /** Makes the node register again, and holds the reply back until allocation `n` runs and `meanwhile` has returned. */
  async overtakeRegistration(n: number, meanwhile: () => void = () => undefined) {
    const reply = await this.servers.register();
    const [sent, delivery] = [new Deferred<void>(), new Deferred<typeof reply>()];
    jest.spyOn(this.servers, 'register').mockImplementationOnce(() => {
      sent.resolve();
      return delivery.promise;
    });
    await this.client.applyMetadata({ rack: 'r2' });
    await sent.promise;
    this.servers.put(exampleAlloc({ id: allocId(n) }));
    await this.until(() => expect(this.running).toContain(n));
    meanwhile();
    delivery.resolve(reply);
    await this.clock.advance(1_000);
  }

  async place(n: number, type = 'service') {
    this.servers.put(exampleAlloc({ id: allocId(n), type, allocation: { name: `shop.web[${n}]` } }));
    await this.converged();
    writeFileSync(this.file(n), `${n}`);
  }
}

test('keeps its tasks for empty servers, takes no work from them, and continues after a restore', async () => {
  const node = await new Node().start();
  await node.place(1);
  const snapshot = node.servers.state;
  node.servers.wipe();
  await node.suspended(/empty or belong to another region.*accept-region/);
  node.servers.put(exampleAlloc({ id: allocId(2) }));
  await node.restart();
  await node.suspended(/empty or belong to another region/);
  expect(node.running).toEqual([1]);
  node.servers.restore(snapshot);
  await node.converged();
  expect(node.driver.history.filter((line) => /^(start|stop)/.test(line))).toHaveLength(1);
});

test('refuses servers that were rolled back, also once their index has caught up', async () => {
  const node = await new Node().start();
  await node.place(1);
  const copy = node.servers.state;
  await node.place(2);
  node.servers.state = copy;
  await node.suspended(/lost changes .* has index \d+, not \d+/);
  await node.restart(() => (node.servers.state = { ...copy, index: 1_000 }));
  await node.suspended(/lost changes/);
  expect(node.running).toEqual([1, 2]);
});

test.each([
  ['restart from an older disk', true],
  ['resume from a snapshot with memory', false],
])('refuses servers that %s, however much they have written since', async (_, restarts) => {
  const node = await new Node().start();
  node.servers.elect();
  await node.place(1);
  const copy = node.servers.state;
  await node.place(2);
  await node.restart(() => {
    node.servers.state = copy;
    if (restarts) node.servers.elect();
    node.servers.state = { ...node.servers.state, index: 1_000 };
  });
  await node.suspended(/lost changes/);
  expect(node.running).toEqual([1, 2]);
  await node.client.region.accept();
  await node.converged();
  expect([node.running, existsSync(node.file(2))]).toEqual([[1], true]);
});

test('refuses servers that have lost only a stop', async () => {
  const node = await new Node().start();
  node.servers.elect();
  await node.place(1);
  const copy = node.servers.state;
  node.servers.stop(allocId(1));
  await node.converged();
  node.servers.state = { ...copy, index: 1_000 };
  await node.suspended(/lost changes/);
  expect(node.running).toEqual([]);
});

test('follows servers that have had more leaders than they remember', async () => {
  const node = await new Node().start();
  node.servers.elect();
  await node.place(1);
  await node.restart(() => {
    for (let n = 0; n < 1_000; n += 1) node.servers.elect();
    node.servers.state = { ...node.servers.state, terms: node.servers.state.terms?.slice(1) ?? [] };
  });
  await node.place(2);
  expect(node.running).toEqual([1, 2]);
});

test('removes only what has a tombstone, and keeps what a leader of an earlier release has deleted', async () => {
  const node = await new Node().start();
  node.servers.elect();
  for (const n of [1, 2, 3]) await node.place(n, 'batch');
  node.driver.tasks.get('main')?.end(GOOD_END);
  await node.until(() => expect(node.servers.state.allocs.get(allocId(3))?.allocation.clientStatus).toBe('complete'));
  for (const n of [1, 2, 3]) node.servers.delete(allocId(n), { hasTombstone: n === 2 });
  node.servers.elect();
  await node.converged();
  await node.until(() => expect([1, 2, 3].map((n) => existsSync(node.file(n)))).toEqual([true, false, true]));
  expect(node.client.stats()['retained_allocations']).toBe(allocId(1));
  // A power cut may lose the list of what is kept.
  await node.restart(() => rmSync(join(node.directory, 'region.json')));
  await node.place(4);
  expect([existsSync(node.file(1)), node.servers.heartbeat?.description]).toEqual([
    true,
    expect.stringMatching(/keeps the data/),
  ]);
  await node.client.collectAll();
  await node.until(() => expect([existsSync(node.file(1)), node.servers.heartbeat?.description]).toEqual([false, '']));
});

test('does not repeat finished work when its own disk has been rolled back', async () => {
  const node = await new Node().start();
  await node.place(1, 'batch');
  const copy = new Node();
  await node.restart(() => cpSync(node.directory, copy.directory, { recursive: true }));
  await node.converged();
  node.driver.tasks.get('main')?.end(GOOD_END);
  await node.converged();
  copy.servers.state = node.servers.state;
  await copy.start();
  await copy.until(() => expect(copy.client.allocations()).toMatchObject([{ clientStatus: 'complete' }]));
  expect(copy.driver.history.filter((line) => line.startsWith('start'))).toEqual([]);
});

test('leaves its tasks to a machine that has taken its node, and resumes them when it gets the node back', async () => {
  const node = await new Node().start();
  await node.place(1);
  node.servers.refusal = new SteppeError({ code: 'NODE_COPIED' }, 'another machine');
  await node.until(() => expect(node.client.heldBack()).toMatch(/^another machine.*join -new-machine/));
  node.servers.put(exampleAlloc({ id: allocId(2) }));
  await node.clock.advance(60_000);
  await node.until(() => expect(node.running).toEqual([]));
  expect(node.client.allocations()).toHaveLength(1);
  node.servers.refusal = undefined;
  await node.converged();
  expect([node.running, readFileSync(node.file(1), 'utf8')]).toEqual([[1, 2], '1']);
});

test('keeps following when a new allocation overtakes the reply to a registration', async () => {
  const node = await new Node().start();
  await node.place(1);
  await node.overtakeRegistration(2);
  expect(node.client.region.mismatch).toBeUndefined();
  await node.place(3);
});

test('refuses servers that were rolled back while the reply to a registration was on its way', async () => {
  const node = await new Node().start();
  await node.place(1);
  const copy = node.servers.state;
  await node.overtakeRegistration(2, () => (node.servers.state = copy));
  await node.suspended(/lost changes/);
  expect(node.running).toEqual([1, 2]);
});

test('refuses servers from before a restore', async () => {
  const node = await new Node().start();
  await node.place(1);
  const before = node.servers.state;
  node.servers.restore(before);
  await node.place(2);
  node.servers.state = { ...before, index: 1_000 };
  await node.suspended(/lost changes/);
  expect(node.running).toEqual([1, 2]);
});

test('follows other servers on command, and keeps the data until it is collected by hand', async () => {
  const node = await new Node(0).start();
  await node.place(1);
  expect(await node.client.region.accept()).toBe(false);
  node.servers.wipe();
  await node.suspended(/empty/);
  expect(await node.client.region.accept()).toBe(true);
  await node.place(2);
  await node.restart();
  await node.place(3);
  expect([node.running, readFileSync(node.file(1), 'utf8')]).toEqual([[2, 3], '1']);
  expect(node.client.stats()['retained_allocations']).toBe(allocId(1));
  await node.client.collectAll();
  expect([existsSync(node.file(1)), node.client.stats()['retained_allocations']]).toEqual([false, undefined]);
});

test('follows any servers while it has nothing to lose, and goes back when its region is restored', async () => {
  const node = await new Node().start();
  await node.converged();
  const snapshot = node.servers.state;
  node.servers.wipe();
  await node.place(1);
  expect(node.running).toEqual([1]);
  await node.restart(() => node.servers.restore(snapshot));
  await node.converged();
  expect([node.running, existsSync(node.file(1))]).toEqual([[], true]);
});

test('after a restore, runs a stopped allocation again in its directory, but not work that has finished', async () => {
  const node = await new Node().start();
  await node.place(1);
  await node.place(2, 'batch');
  const snapshot = node.servers.state;
  node.driver.tasks.get('main')?.end(GOOD_END);
  node.servers.stop(allocId(1));
  await node.converged();
  node.servers.stop(allocId(2));
  await node.converged();
  node.servers.restore(snapshot);
  await node.converged();
  expect([node.running, readFileSync(node.file(1), 'utf8')]).toEqual([[1], '1']);
});

test('stops an allocation that the restored state lacks, even if the agent restarts meanwhile', async () => {
  const node = await new Node().start();
  const empty = node.servers.state;
  node.servers.put(exampleAlloc({ id: allocId(1), group: { shutdownDelayMs: 100_000 } }));
  await node.converged();
  node.servers.restore(empty);
  await node.until(() => expect(node.client.allocations()).toMatchObject([{ allocation: { desiredStatus: 'stop' } }]));
  await node.restart();
  await node.clock.advance(50_000);
  await node.converged();
  expect(node.running).toEqual([]);
});

test('keeps the data of its allocations when it gets a new id', async () => {
  const node = await new Node().start();
  node.servers.put(exampleAlloc({ id: allocId(1), allocation: { nodeId: 'an earlier id' } }));
  await node.converged();
  writeFileSync(node.file(1), 'rows');
  await node.restart(() => (node.servers.state = { ...node.servers.state, allocs: new Map() }));
  await node.place(2);
  expect([node.running, existsSync(node.file(1))]).toEqual([[2], true]);
});

test('applies a short stop_on_client_after only when a heartbeat has been missed', async () => {
  const node = await new Node().start();
  const disconnect = { lostAfterMs: 0, stopOnClientAfterMs: 2_000, replace: true, reconcile: '' };
  node.servers.put(exampleAlloc({ id: allocId(1), group: { disconnect } }));
  await node.converged();
  await node.clock.advance(100_000);
  expect(node.running).toEqual([1]);
  node.servers.updateStatus = () => Promise.reject(new Error('connection refused'));
  await node.until(() => expect(node.running).toEqual([]));
});

test('keeps the directory of an allocation without a record across a restore', async () => {
  const node = await new Node().start();
  const empty = node.servers.state;
  await node.place(1);
  node.servers.stop(allocId(1));
  await node.converged();
  await node.restart(() => {
    rmSync(join(node.directory, 'allocs'), { recursive: true });
    node.servers.restore(empty);
  });
  await node.place(2);
  await node.restart();
  expect(existsSync(node.file(1))).toBe(true);
});

test('without a record, as after an upgrade, recognizes empty servers by their index', async () => {
  const node = await new Node().start();
  await node.place(1);
  const snapshot = node.servers.state;
  await node.restart(() => {
    rmSync(join(node.directory, 'region.json'));
    node.servers.wipe();
  });
  await node.suspended(/has index 1,/);
  node.servers.restore(snapshot);
  await node.converged();
  expect(node.running).toEqual([1]);
});

test('keeps an unreadable record, and all data that the servers do not list', async () => {
  const node = await new Node().start();
  await node.place(1);
  const snapshot = node.servers.state;
  await node.place(2);
  const record = join(node.directory, 'region.json');
  await node.restart(() => {
    writeFileSync(record, '{"format":');
    node.servers.restore(snapshot);
  });
  await node.converged();
  expect([existsSync(node.file(2)), readFileSync(`${record}.unreadable`, 'utf8')]).toEqual([true, '{"format":']);
});

test('recognizes empty servers of an earlier version, and their restore, by the index', async () => {
  const node = new Node();
  node.servers.isLegacy = true;
  await node.start();
  await node.place(1);
  const snapshot = node.servers.state;
  node.servers.wipe();
  await node.suspended(/has index 1,/);
  node.servers.restore(snapshot);
  await node.converged();
  expect(node.running).toEqual([1]);
});

test('loses no data and converges, whatever is placed, stopped, wiped, restored or restarted', async () => {
  const kinds = fc.constantFrom('place', 'place', 'stop', 'restore', 'wipe', 'restart');
  const steps = fc.array(fc.tuple(kinds, fc.nat(), fc.boolean()), { minLength: 4, maxLength: 10 });
  await fc.assert(
    fc.asyncProperty(steps, async (script) => {
      const node = await new Node().start();
      const { servers } = node;
      await node.place(1);
      const snapshots = [servers.state];
      let placed = 1;
      for (const [kind, choice, whileStopped] of script) {
        const before = node.running;
        const change = async (action: () => void) => (whileStopped ? node.restart(action) : action());
        if (kind === 'place') await node.place((placed += 1));
        else if (kind === 'stop') await change(() => servers.stop(allocId(1 + (choice % placed))));
        else if (kind === 'restart') await node.restart();
        else {
          if (kind === 'wipe') {
            await change(() => servers.wipe());
            await node.suspended(/empty/);
            expect(node.running).toEqual(before);
          }
          await change(() => servers.restore(snapshots[choice % snapshots.length] ?? servers.state));
        }
        await node.converged();
        snapshots.push(servers.state);
      }
      for (let n = 1; n <= placed; n += 1) expect(readFileSync(node.file(n), 'utf8')).toBe(`${n}`);
      await node.remove();
    }),
    { numRuns: 12 },
  );
});
