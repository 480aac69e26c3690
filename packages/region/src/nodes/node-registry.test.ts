import { describe, expect, test } from '@jest/globals';
import { NODE_POOL_WIRE, type NodeRegistration } from '@steppe/domain';
import { isUnheard } from '@steppe/domain/internal';
import { BUILT_IN_TABLES, EngineStateStore, MemoryEngine, type Leadership } from '@steppe/state';
import { NODE_POOLS, NODES } from '@steppe/state/internal';
import { noMetrics } from '@steppe/runtime';
import { RecordingLogger, SeededRandom, StallingClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { NodeRegistry } from './node-registry.js';

const ID = '0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71';
const registration = (changes: Partial<NodeRegistration> = {}): NodeRegistration => ({
  id: ID,
  name: 'n1',
  datacenter: 'dc1',
  nodeClass: '',
  nodePool: 'default',
  httpAddress: '127.0.0.1:4646',
  tlsEnabled: false,
  attributes: { 'cpu.arch': 'amd64', 'unique.hostname': 'n1' },
  meta: {},
  drivers: {},
  resources: {
    cpuShares: 1,
    totalCores: 1,
    memoryMb: 1,
    diskMb: 1,
    networks: [],
    minDynamicPort: 1,
    maxDynamicPort: 2,
  },
  reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
  ...changes,
});

async function setUp({ leads = true, createsNodePools = true, maxHeartbeatsPerSecond = 50 } = {}) {
  const clock = new StallingClock();
  const logger = new RecordingLogger();
  const state = new EngineStateStore(
    { tables: BUILT_IN_TABLES },
    { engine: new MemoryEngine(), clock, logger, metrics: noMetrics },
  );
  await state.start();
  /** Creates another server of the region, which can gain and lose leadership. */
  const server = (isLeader: boolean) => {
    const listeners: ((leads: boolean) => void)[] = [];
    const leadership: { isLeader: boolean } & Leadership = {
      isLeader,
      term: 1,
      leader: () => undefined,
      peers: () => ['127.0.0.1:4647'],
      onDidChange: (listener) => {
        listeners.push(listener);
        return () => void listeners.splice(listeners.indexOf(listener), 1);
      },
    };
    const registry = new NodeRegistry(
      {
        minHeartbeatTtlMs: 10_000,
        maxHeartbeatsPerSecond,
        heartbeatGraceMs: 10_000,
        failoverHeartbeatTtlMs: 300_000,
        createsNodePools,
      },
      {
        state,
        leadership,
        servers: () => ['127.0.0.1:4647'],
        clock,
        random: new SeededRandom(1),
        logger,
      },
    );
    const lead = (now: boolean): void => {
      leadership.isLeader = now;
      for (const listener of listeners) listener(now);
    };
    return { registry, lead };
  };
  return { clock, state, server, ...server(leads), node: (id: string) => state.snapshot().get(NODES, id) };
}
const secret = new Secret('node-secret');

describe('NodeRegistry', () => {
  test('an agent that is too old adds no node, and keeps its own up without new allocations until its upgrade', async () => {
    const { registry, node, clock } = await setUp();
    const running = (version: string) => registration({ attributes: { 'nomad.version': `2.0.6+steppe.${version}` } });
    await expect(registry.register(running('0.5.0'), secret)).rejects.toThrow('upgrade it to 0.6.0 first');
    expect(node(ID)).toBeUndefined();
    await registry.register(running('0.6.0'), secret);
    await registry.register(running('0.5.0'), secret);
    for (let beat = 0; beat < 10; beat += 1)
      await clock.advance((await registry.updateStatus(ID, secret, 'ready')).heartbeatTtlMs);
    expect(node(ID)).toMatchObject({
      status: 'initializing',
      statusDescription: expect.stringContaining('0.6.0 first'),
    });
    await registry.register(running('0.6.0'), secret);
    await registry.updateStatus(ID, secret, 'ready');
    expect(node(ID)).toMatchObject({ status: 'ready', statusDescription: '' });
  });

  test('a new node is initializing until its first heartbeat', async () => {
    const { registry, node } = await setUp();
    const reply = await registry.register(registration(), secret);
    expect(reply).toMatchObject({ index: 2, servers: ['127.0.0.1:4647'], nodeCount: 1 });
    expect(reply.heartbeatTtlMs).toBeGreaterThanOrEqual(10_000);
    expect(reply.heartbeatTtlMs).toBeLessThanOrEqual(20_000);
    expect(node(ID)).toMatchObject({ status: 'initializing', schedulingEligibility: 'eligible' });
    expect((await registry.updateStatus(ID, secret, 'ready')).index).toBe(3);
    expect((await registry.updateStatus(ID, secret, 'ready')).index).toBe(0);
    expect(node(ID)?.status).toBe('ready');
  });

  test('a node creates its node pool in the authoritative region, and waits for it elsewhere', async () => {
    for (const createsNodePools of [true, false]) {
      const { registry, node, state } = await setUp({ createsNodePools });
      await registry.register(registration({ nodePool: 'gpu' }), secret);
      expect(state.snapshot().rows(NODE_POOLS)).toMatchObject(createsNodePools ? [{ name: 'gpu' }] : []);
      await registry.updateStatus(ID, secret, 'ready');
      expect(node(ID)?.status).toBe(createsNodePools ? 'ready' : 'initializing');
      await state.transact((tx) => tx.put(NODE_POOLS, { ...NODE_POOL_WIRE.empty, name: 'gpu' }));
      await registry.updateStatus(ID, secret, 'ready');
      expect(node(ID)?.status).toBe('ready');
    }
  });

  test('a node is down after missed heartbeats, and ready again with the next one', async () => {
    const { registry, node, clock } = await setUp();
    await registry.register(registration(), secret);
    const { heartbeatTtlMs } = await registry.updateStatus(ID, secret, 'ready');
    await clock.advance(heartbeatTtlMs + 9_999);
    expect(node(ID)?.status).toBe('ready');
    await clock.advance(1);
    expect(node(ID)?.status).toBe('down');
    await registry.updateStatus(ID, secret, 'ready');
    expect(node(ID)).toMatchObject({ status: 'ready' });
    expect(node(ID)?.events.map(({ message }) => message)).toEqual([
      'Node registered',
      'Node heartbeat missed',
      'Node reregistered by heartbeat',
    ]);
    await registry.stop();
    expect(clock.pending).toBe(0);
  });

  test('a new leader marks nodes down only after the failover TTL', async () => {
    const { registry, lead, server, node, clock } = await setUp();
    const next = server(false);
    for (const each of [registry, next.registry]) await each.start();
    await registry.register(registration(), secret);
    await registry.updateStatus(ID, secret, 'ready');
    lead(false);
    expect(clock.pending).toBe(0);
    next.lead(true);
    await clock.advance(299_999);
    expect(node(ID)?.status).toBe('ready');
    await clock.advance(1);
    expect(node(ID)?.status).toBe('down');
    for (const each of [registry, next.registry]) await each.stop();
    expect(clock.pending).toBe(0);
  });

  test('a new leader marks a node whose heartbeat is overdue, until it reports or is down', async () => {
    const { registry, lead, node, clock } = await setUp();
    const reelect = (): void => [false, true].forEach(lead);
    await registry.start();
    await registry.register(registration(), secret);
    await registry.updateStatus(ID, secret, 'ready');
    const before = node(ID);
    reelect();
    await clock.advance(19_000);
    await registry.updateStatus(ID, secret, 'ready');
    await clock.advance(2_000);
    expect(node(ID)).toBe(before);

    reelect();
    await clock.advance(20_000);
    expect(isUnheard(node(ID))).toBe(true);
    await registry.updateStatus(ID, secret, 'ready');
    expect(node(ID)).toMatchObject({ status: 'ready', statusDescription: '' });

    reelect();
    await clock.advance(300_000);
    expect(node(ID)).toMatchObject({ status: 'down', statusDescription: '' });
    await registry.stop();
  });

  test('a reelected leader also grants the failover TTL', async () => {
    const { registry, lead, node, clock } = await setUp();
    await registry.start();
    await registry.register(registration(), secret);
    await registry.updateStatus(ID, secret, 'ready');
    lead(false);
    lead(true);
    await clock.advance(299_999);
    expect(node(ID)?.status).toBe('ready');
    await registry.stop();
  });

  test('a known node keeps its status when it registers again', async () => {
    const { registry, node } = await setUp();
    await registry.register(registration(), secret);
    await registry.updateStatus(ID, secret, 'ready');
    await registry.register(registration({ meta: { rack: '7' } }), secret);
    expect(node(ID)).toMatchObject({ status: 'ready', createIndex: 2, meta: { rack: '7' } });
  });

  test.each([
    ['id', { id: '' }, 'missing node ID for client registration'],
    ['datacenter', { datacenter: '' }, 'missing datacenter for client registration'],
    ['name', { name: '' }, 'missing node name for client registration'],
    ['attributes', { attributes: {} }, 'missing attributes for client registration'],
    ['pool', { nodePool: 'all' }, 'node is not allowed to register in node pool "all"'],
  ])('a registration with a bad %s is refused', async (_, changes, message) => {
    const { registry } = await setUp();
    await expect(registry.register(registration(changes), secret)).rejects.toThrow(message);
  });

  test('registration requires a matching node secret', async () => {
    const { registry, node } = await setUp();
    await expect(registry.register(registration(), new Secret(''))).rejects.toThrow(
      'missing node secret ID for client registration',
    );
    await registry.register(registration(), secret);
    await expect(registry.register(registration({ name: 'n2' }), new Secret('other'))).rejects.toThrow(
      'node secret ID does not match. Not registering node.',
    );
    expect(node(ID)?.name).toBe('n1');
  });

  test('a heartbeat requires the secret of the registration', async () => {
    const { registry, node } = await setUp();
    await registry.register(registration(), secret);
    await expect(registry.updateStatus(ID, new Secret('other'), 'ready')).rejects.toThrow(
      'node secret ID does not match',
    );
    expect(node(ID)?.status).toBe('initializing');
  });

  test.each([
    ['', 'ready', 'missing node ID for client status update'],
    [ID, 'fine', 'invalid status for node'],
    [ID, 'ready', 'node not found'],
  ])('the heartbeat of "%s" with status %s is refused', async (id, status, message) => {
    const { registry } = await setUp();
    await expect(registry.updateStatus(id, secret, status)).rejects.toThrow(message);
  });

  test('only the leader accepts registrations and heartbeats, and runs heartbeat timers', async () => {
    const { registry, clock } = await setUp({ leads: false });
    await expect(registry.register(registration(), secret)).rejects.toThrow('No cluster leader');
    await expect(registry.updateStatus(ID, secret, 'ready')).rejects.toThrow('No cluster leader');
    expect(clock.pending).toBe(0);
  });

  test('a server that loses leadership while writing a heartbeat starts no timer', async () => {
    const { registry, lead, state, clock } = await setUp();
    await registry.start();
    const transact = state.transact.bind(state);
    state.transact = async (change) => {
      const written = await transact(change);
      lead(false);
      return written;
    };
    await expect(registry.register(registration(), secret)).rejects.toMatchObject({
      code: 'HEARTBEAT_NOT_RESET',
      message: 'failed to reset heartbeat since server is not leader',
    });
    expect(clock.pending).toBe(0);
    await registry.stop();
  });

  test('a node with an unhealthy driver leaves its class, so that schedulers still consider the others', async () => {
    const { registry, node } = await setUp();
    const classes = new Set<string | undefined>();
    for (const healthy of [true, false]) {
      const exec = { attributes: {}, detected: true, healthy, healthDescription: '', updateTimeMs: 0 };
      await registry.register(registration({ drivers: { exec } }), secret);
      classes.add(node(ID)?.computedClass);
    }
    expect(classes.size).toBe(2);
  });

  test('similar nodes share a computed class despite unique attributes', async () => {
    const { registry, node } = await setUp();
    const other = '1b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71';
    const third = '2b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71';
    await registry.register(registration(), secret);
    await registry.register(
      registration({ id: other, name: 'n2', attributes: { 'cpu.arch': 'amd64', 'unique.hostname': 'n2' } }),
      secret,
    );
    await registry.register(registration({ id: third, attributes: { 'cpu.arch': 'arm64' } }), secret);
    expect(node(other)?.computedClass).toBe(node(ID)?.computedClass);
    expect(node(third)?.computedClass).not.toBe(node(ID)?.computedClass);
  });
});

describe('a leader that cannot listen', () => {
  async function withReadyNode(options = {}) {
    const region = await setUp(options);
    await region.registry.start();
    await region.registry.register(registration(), secret);
    const beat = () => region.registry.updateStatus(ID, secret, 'ready');
    const { heartbeatTtlMs } = await beat();
    return { ...region, beat, heartbeatTtlMs, status: () => region.node(ID)?.status };
  }

  test.each([15_000, 60_000, 3_600_000])('waits for the retry of a node after a stall of %i ms', async (ms) => {
    const { clock, heartbeatTtlMs, status } = await withReadyNode();
    await clock.advance(heartbeatTtlMs);
    await clock.stall(ms);
    await clock.advance(Math.min(ms, 39_000));
    expect(status()).toBe('ready');
    await clock.advance(40_000);
    expect(status()).toBe('down');
  });

  test('waits for the retry of a node that has given up on the heartbeat that was waiting', async () => {
    const { clock, beat, status } = await withReadyNode();
    await clock.stall(120_000, beat);
    await clock.advance(39_000);
    expect(status()).toBe('ready');
  });

  test('adds up short stalls, and still finds a dead node if they never end', async () => {
    const { clock, heartbeatTtlMs, status } = await withReadyNode();
    let turns = 0;
    for (; status() === 'ready' && turns < 1_000; turns += 1) await clock.stall(2_000);
    // Each turn of the event loop counts for half a second.
    expect(turns).toBe(Math.ceil((heartbeatTtlMs + 10_000 + 40_000) / 500));
  });

  test('counts a heartbeat from its arrival, even if its write is slow', async () => {
    const { clock, state, registry, heartbeatTtlMs, status } = await withReadyNode();
    await clock.advance(heartbeatTtlMs);
    const transact = state.transact.bind(state);
    state.transact = () => new Promise(() => undefined);
    void registry.updateStatus(ID, secret, 'initializing', 'busy');
    state.transact = transact;
    await clock.advance(60_000);
    expect(status()).toBe('ready');
  });

  test('does not count a registration with the wrong secret', async () => {
    const { clock, registry, heartbeatTtlMs, status } = await withReadyNode();
    await expect(registry.register(registration(), new Secret('other'))).rejects.toThrow('does not match');
    await clock.advance(heartbeatTtlMs + 10_000);
    expect(status()).toBe('down');
  });

  test('marks a dead node down once writes succeed again', async () => {
    const { clock, state, status } = await withReadyNode();
    const transact = state.transact.bind(state);
    state.transact = () => Promise.reject(new Error('disk full'));
    await clock.advance(60_000);
    state.transact = transact;
    await clock.advance(10_000);
    expect(status()).toBe('down');
  });

  test('grants the longest TTL of a large region after an election', async () => {
    const { clock, lead, status } = await withReadyNode({ maxHeartbeatsPerSecond: 1 / 200 });
    lead(false);
    lead(true);
    await clock.advance(409_999);
    expect(status()).toBe('ready');
    await clock.advance(1);
    expect(status()).toBe('down');
  });
});

describe('machines with the same secret', () => {
  const ELSEWHERE = { httpAddress: '127.0.0.2:4646' };
  const ask = (registry: NodeRegistry, id: string, place = {}, { waitedMs = 0, isCopy = false } = {}) =>
    registry.register(registration(place), secret, { claim: { id, waitedMs, isCopy } }).then(
      () => 'granted',
      ({ code }) => code,
    );
  async function withOriginal() {
    const region = await setUp();
    await region.registry.start();
    await ask(region.registry, 'original');
    const beat = () => region.registry.updateStatus(ID, secret, 'ready', '', 'original');
    return { ...region, beat, ttlMs: (await beat()).heartbeatTtlMs };
  }

  test('a restarted agent is accepted at once', async () => {
    expect(await ask((await withOriginal()).registry, 'original', ELSEWHERE)).toBe('granted');
  });

  test('a moved machine waits for one heartbeat, keeps the node up, and then shuts the old one out', async () => {
    const { registry, clock, node, beat, ttlMs } = await withOriginal();
    await clock.advance(ttlMs);
    expect(await ask(registry, 'moved', ELSEWHERE, { waitedMs: ttlMs })).toBe('NODE_IN_USE');
    await clock.advance(2_000);
    expect([await ask(registry, 'moved', ELSEWHERE), node(ID)?.status]).toEqual(['granted', 'ready']);
    await expect(beat()).rejects.toMatchObject({ code: 'NODE_IN_USE' });
  });

  test.each([ELSEWHERE, {}])(
    'a copy at %j is held back until the node is down, and does not delay that',
    async (place) => {
      const { registry, clock, node, beat } = await withOriginal();
      expect(await ask(registry, 'copy', place)).toBe('NODE_IN_USE');
      await clock.advance(1_000);
      await beat();
      expect(await ask(registry, 'copy', place, { waitedMs: 1_000 })).toBe('NODE_COPIED');
      const { heartbeatTtlMs } = await beat();
      expect(node(ID)).toMatchObject({
        httpAddress: '127.0.0.1:4646',
        statusDescription: expect.stringMatching(/^A copy/),
      });
      await clock.advance(heartbeatTtlMs + 9_000);
      expect(await ask(registry, 'copy', place, { isCopy: true })).toBe('NODE_COPIED');
      await clock.advance(2_000);
      expect(node(ID)).toMatchObject({ status: 'down', statusDescription: '' });
      const both = ['copy', 'another'].map((id) => ask(registry, id, place, { isCopy: true }));
      expect(await Promise.all(both)).toEqual(['granted', 'NODE_IN_USE']);
    },
  );

  test('a new leader lets no copy in, but a machine that has rebooted in its place', async () => {
    const { lead, server } = await withOriginal();
    lead(false);
    const { registry } = server(true);
    await registry.start();
    expect(await ask(registry, 'copy', {}, { isCopy: true })).toBe('NODE_COPIED');
    expect(await ask(registry, 'copy', ELSEWHERE)).toBe('NODE_IN_USE');
    expect(await ask(registry, 'rebooted')).toBe('granted');
  });

  test('an agent of an earlier release is never held back, nor is its upgrade', async () => {
    const { registry } = await withOriginal();
    await registry.register(registration(), secret);
    await registry.updateStatus(ID, secret, 'ready');
    expect([await ask(registry, 'copy', ELSEWHERE), await ask(registry, 'upgraded')]).toEqual([
      'NODE_IN_USE',
      'granted',
    ]);
  });
});
