import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { MetricsRegistry } from '@steppe/runtime';
import { createTempDirectory, RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Fingerprint, Fingerprinter } from '../fingerprint/fingerprinter.js';
import type { ClientRuntimeOptions, NodeDescription } from '../options.js';
import { FakeServerLink } from '../testing/fake-server-link.js';
import { FakeTaskDriver } from '../testing/fake-task-driver.js';
import { FixedRandom } from '../testing/fixed-random.js';
import { ClientRuntimeImpl } from './client-runtime-impl.js';

const NODE: NodeDescription = {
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
const ARCH: Fingerprinter = {
  name: 'arch',
  fingerprint: () => Promise.resolve({ attributes: { 'cpu.arch': 'amd64' } }),
};
/** How much later than agreed servers still accept a heartbeat. */
const GRACE_MS = 10_000;
const HOSTS: Readonly<Record<string, string>> = { 'one.example': '10.0.1.1' };

interface Setup extends Partial<ClientRuntimeOptions> {
  /** Fixed random value, which sets each delay to this fraction of its range. */
  readonly chance?: number;
  readonly fingerprinters?: readonly Fingerprinter[];
  readonly drivers?: readonly FakeTaskDriver[];
}

const running: ClientRuntimeImpl[] = [];
afterEach(async () => {
  await Promise.all(running.splice(0).map((client) => client.stop()));
});

function create({ chance = 0.5, drivers = [], fingerprinters = [ARCH], ...options }: Setup = {}) {
  const clock = new SimClock();
  const logger = new RecordingLogger();
  const metrics = new MetricsRegistry({ prefix: 'nomad' }, { clock });
  const link = new FakeServerLink({ clock });
  link.reply = { ...link.reply, servers: ['10.0.0.1:4647'] };
  const client = new ClientRuntimeImpl(
    { node: NODE, seeds: () => ['10.0.0.1'], ...options },
    {
      link,
      drivers,
      fingerprinters,
      clock,
      logger,
      metrics,
      random: new FixedRandom(chance),
      resolve: (host) =>
        host.endsWith('.example') && HOSTS[host] === undefined
          ? Promise.reject(new Error(`lookup ${host}: no such host`))
          : Promise.resolve(HOSTS[host] ?? host),
    },
  );
  running.push(client);
  const start = async (): Promise<void> => {
    await client.start({ signal: new AbortController().signal });
    await clock.advance(0);
  };
  const counters = () =>
    Object.fromEntries(metrics.cumulative().counters.map(({ name, sum }) => [name.replace(/^nomad\./, ''), sum]));
  return { client, clock, counters, link, logger, metrics, start };
}

const failing = (message: string) => () => {
  throw new Error(message);
};

describe('registration and heartbeats', () => {
  test('a development node registers and sends a heartbeat at once, then at the requested interval', async () => {
    const { client, clock, counters, link, start } = create({ devMode: true });
    await start();
    expect(link.timeline()).toEqual(['register@0', 'updateStatus@0']);
    expect(link.statuses).toEqual(['ready']);
    link.reply = { ...link.reply, heartbeatTtlMs: 17_345 };
    await clock.advance(12_000 + 17_345);
    expect(link.timeline().slice(2)).toEqual(['updateStatus@12000', 'updateStatus@29345']);
    expect(counters()).toEqual({ 'client.registration': 1, 'client.heartbeat': 3 });
    expect(client.servers()).toEqual(['10.0.0.1:4647']);
  });

  test('a production node sends its first heartbeat up to 10 s after registration', async () => {
    const { clock, link, start } = create();
    await start();
    await clock.advance(4_999);
    expect(link.timeline()).toEqual(['register@0']);
    await clock.advance(1);
    expect(link.timeline()).toEqual(['register@0', 'updateStatus@5000']);
  });

  test('sends configuration, fingerprints and secret to the servers, and hides the secret everywhere else', async () => {
    const { client, link, logger, start } = create({ devMode: true });
    await start();
    const sent = link.registrations[0];
    const secret = sent?.secret.reveal() ?? '';
    expect(sent?.registration).toMatchObject({ id: client.nodeId, name: 'n1', attributes: { 'cpu.arch': 'amd64' } });
    expect(secret).toMatch(/^[0-9a-f-]{36}$/);
    expect(JSON.stringify([sent, logger.lines, client.stats()])).not.toContain(secret);
  });

  test('registers without what the servers would refuse, and logs that', async () => {
    const text = 'x'.repeat(600_000);
    const driver = new FakeTaskDriver({ clock: new SimClock() });
    driver.fingerprint = async () => ({ attributes: { text }, detected: true, healthy: true, healthDescription: text });
    const { link, logger, start } = create({ drivers: [driver] });
    await start();
    expect(JSON.stringify(link.registrations[0]?.registration).length).toBeLessThan(10_000);
    expect(logger.messages('error')).toEqual([expect.stringContaining('limits of its registration')]);
  });

  test('starts without servers and retries registration soon, and later every 15 to 30 s', async () => {
    const { clock, counters, link, logger, start } = create();
    link.onCall = failing('connection refused');
    await start();
    await clock.advance(45_000);
    expect(link.timeline()).toEqual([0, 1_500, 4_500, 10_500, 22_500, 45_000].map((atMs) => `register@${atMs}`));
    expect(logger.lines.find(({ level }) => level === 'warn')).toMatchObject({
      message: 'node registration failed',
      fields: { error: 'connection refused', retry_ms: 1_500 },
    });
    link.onCall = () => undefined;
    await clock.advance(22_500 + 5_000);
    expect(link.timeline().slice(6)).toEqual(['register@67500', 'updateStatus@72500']);
    expect(counters()).toEqual({ 'client.registration_error': 6, 'client.registration': 1, 'client.heartbeat': 1 });
  });

  test('retries every second on a development node', async () => {
    const { clock, link, start } = create({ devMode: true });
    link.onCall = failing('connection refused');
    await start();
    await clock.advance(2_000);
    expect(link.timeline()).toEqual(['register@0', 'register@1000', 'register@2000']);
  });

  test('retries failed heartbeats before the deadline and shortly after it', async () => {
    const { clock, counters, link, start } = create();
    await start();
    await clock.advance(5_000);
    link.onCall = failing('connection reset');
    await clock.advance(15_000);
    // The deadline is at 17 000 ms: retries after 1.5 s then, and after another 1.5 s when it is 1.5 s late.
    expect(link.timeline()).toEqual([
      'register@0',
      'updateStatus@5000',
      'updateStatus@17000',
      'updateStatus@18500',
      'updateStatus@20000',
    ]);
    expect(counters()).toMatchObject({ 'client.heartbeat_error': 3 });
  });

  test('retries a call for 5 s without a leader, and again after a pause', async () => {
    const { clock, link, start } = create();
    await start();
    await clock.advance(5_000);
    link.onCall = failing('No cluster leader');
    await clock.advance(40_000);
    const tries = link.calls.filter(({ atMs }) => atMs >= 17_000).map(({ atMs }) => atMs);
    const holds = Array.from({ length: 33 }, (_, i) => 17_000 + i * 156.25);
    expect(tries.slice(0, 34)).toEqual([...holds, 22_000 + 1_500]);
  });

  test('registers again at once if the servers have forgotten the node', async () => {
    const { clock, link, logger, start } = create();
    await start();
    await clock.advance(5_000);
    link.onCall = ({ method }) => {
      if (method === 'updateStatus') throw new Error('rpc error: node not found');
    };
    await clock.advance(12_000);
    link.onCall = () => undefined;
    await clock.advance(5_000);
    expect(link.timeline().slice(2)).toEqual(['updateStatus@17000', 'register@17000', 'updateStatus@22000']);
    expect(link.registrations[1]?.secret).toBe(link.registrations[0]?.secret);
    expect(logger.messages('warn')).toEqual(['node is unknown to the servers; registering again']);
  });

  test('limits registrations if the servers keep forgetting a development node', async () => {
    const { clock, link, start } = create({ devMode: true });
    link.onCall = ({ method }) => {
      if (method === 'updateStatus') throw new Error('node not found');
    };
    await start();
    await clock.advance(3_000);
    expect(link.calls.filter(({ method }) => method === 'register')).toHaveLength(5);
  });

  test('treats an invalid reply as a failure', async () => {
    const { clock, link, logger, start } = create();
    link.reply = { ...link.reply, heartbeatTtlMs: 0 };
    await start();
    await clock.advance(1_000);
    expect(link.timeline()).toEqual(['register@0']);
    expect(logger.lines.find(({ level }) => level === 'warn')?.fields).toMatchObject({
      error: 'reply of server 10.0.0.1:4647 has an invalid heartbeatTtlMs: 0',
    });
  });

  test('leaves nothing running after a stop', async () => {
    const { client, clock, link, start } = create();
    await start();
    await client.stop();
    expect(clock.pending).toBe(0);
    await clock.advance(60_000);
    expect(link.timeline()).toEqual(['register@0']);
    await client.stop();
  });

  test('waits for the current call on stop and does not count it as failed', async () => {
    const { client, clock, counters, link, start } = create();
    let refuse: (reason: Error) => void = () => undefined;
    link.onCall = () =>
      new Promise((_, reject) => {
        refuse = reject;
      });
    await start();
    const stopping = client.stop();
    refuse(new Error('aborted'));
    await stopping;
    expect([clock.pending, counters()]).toEqual([0, {}]);
  });

  test('leaves nothing running after an aborted start', async () => {
    const { client, clock } = create();
    const abort = new AbortController();
    abort.abort(new Error('the agent is stopping'));
    await expect(client.start(abort)).rejects.toThrow('the agent is stopping');
    expect(clock.pending).toBe(0);
  });

  test('registers again when a driver changes', async () => {
    const driver = new FakeTaskDriver({ clock: new SimClock() });
    const { client, clock, link, start } = create({ devMode: true, drivers: [driver] });
    await start();
    await clock.advance(30_000);
    expect(link.registrations).toHaveLength(1);
    driver.fingerprint = () => Promise.reject(new Error('engine is away'));
    await clock.advance(30_000);
    expect(link.registrations.map(({ registration }) => registration.drivers['fake']?.healthy)).toEqual([true, false]);
    expect(link.registrations[1]?.registration).toMatchObject({
      id: client.nodeId,
      attributes: { 'cpu.arch': 'amd64' },
    });
    const beats = link.calls.filter(({ method }) => method === 'updateStatus').length;
    await clock.advance(30_000);
    expect(link.registrations).toHaveLength(2);
    expect(link.calls.filter(({ method }) => method === 'updateStatus').length).toBeGreaterThan(beats);
  });

  test('warns about unknown names in the lists of drivers and fingerprinters', async () => {
    const lists = { 'driver.allowlist': 'dokcer', 'fingerprint.denylist': 'arch,nosuch,env_aws' };
    const { logger, start } = create({ lists });
    const warn = jest.spyOn(logger, 'warn');
    await start();
    expect(warn.mock.calls.map(([, fields]) => fields)).toMatchObject([
      { option: 'fingerprint.denylist', name: 'nosuch' },
      { option: 'driver.allowlist', name: 'dokcer' },
    ]);
  });

  test('starts even if a fingerprinter hangs', async () => {
    const hangs: Fingerprinter = { name: 'hangs', fingerprint: () => new Promise(() => undefined) };
    const { client, clock, link } = create({ fingerprinters: [hangs, ARCH], fingerprintTimeoutMs: 2_000 });
    const starting = client.start({ signal: new AbortController().signal });
    await clock.advance(2_000);
    await starting;
    await clock.advance(0);
    expect(link.registrations[0]?.registration.attributes).toEqual({
      'cpu.arch': 'amd64',
    });
  });

  test('prefers the fingerprinter with the higher order and rejects duplicate names', async () => {
    const mine = (name: string, order: number): Fingerprinter => ({
      name,
      order,
      fingerprint: () => Promise.resolve({ attributes: { 'cpu.arch': name } }),
    });
    const { link, start } = create({ fingerprinters: [mine('late', 1), ARCH, mine('early', -1)] });
    await start();
    expect(link.registrations[0]?.registration.attributes).toEqual({
      'cpu.arch': 'late',
    });
    expect(() => create({ fingerprinters: [ARCH, mine('arch', 1)] })).toThrow('share the key "arch"');
  });
});

describe('server list', () => {
  test('starts with the seeds known after start, resolved but not pinged', async () => {
    let seeds: readonly string[] = ['10.0.0.9:1'];
    const { client, link, logger, start } = create({ seeds: () => seeds });
    link.onCall = failing('connection refused');
    seeds = ['one.example:5000', 'gone.example', 'provider=x y', '10.0.0.1'];
    expect(client.servers()).toEqual([]);
    await start();
    expect(client.servers().toSorted()).toEqual(['10.0.0.1:4647', '10.0.1.1:5000']);
    expect(link.calls.map(({ method }) => method)).toEqual(['register']);
    expect(logger.lines.filter(({ message }) => message === 'ignoring unusable server address')).toHaveLength(2);
  });

  test('requests the seeds again until there are any', async () => {
    let seeds: readonly string[] = [];
    const { client, clock, link, logger, start } = create({ seeds: () => seeds, devMode: true });
    await start();
    expect(logger.lines.at(-1)?.fields).toMatchObject({ error: 'no servers' });
    seeds = ['10.0.0.1'];
    await clock.advance(1_000);
    expect(client.servers()).toEqual(['10.0.0.1:4647']);
    expect(link.calls).toHaveLength(2);
  });

  test('retries when the seeds cannot be read', async () => {
    const { clock, logger, start } = create({ devMode: true, seeds: failing('not bound yet') });
    await start();
    await clock.advance(1_000);
    expect(logger.messages('warn')).toEqual(['node registration failed', 'node registration failed']);
  });

  test('is replaced by each reply that contains servers', async () => {
    const { client, clock, link, metrics, start } = create();
    await start();
    expect(client.servers()).toEqual(['10.0.0.1:4647']);
    link.reply = { ...link.reply, servers: ['10.0.0.2:4647', '10.0.0.3:4647'] };
    await clock.advance(5_000);
    expect(link.timeline()).toEqual(['register@0', 'updateStatus@5000', 'ping@5000', 'ping@5000']);
    expect(client.servers().toSorted()).toEqual(['10.0.0.2:4647', '10.0.0.3:4647']);
    link.reply = { ...link.reply, servers: [] };
    await clock.advance(12_000);
    expect(client.servers()).toHaveLength(2);
    link.reply = { ...link.reply, servers: ['10.0.0.4:4647'] };
    await clock.advance(12_000);
    expect(client.servers()).toEqual(['10.0.0.4:4647']);
    expect(metrics.cumulative().gauges).toEqual([
      expect.objectContaining({ name: expect.stringContaining('client.known_servers'), value: 1 }),
    ]);
  });

  test('does not call a failed server twice in a row', async () => {
    const { clock, link, start } = create({ seeds: () => ['10.0.0.1', '10.0.0.2', '10.0.0.3'], devMode: true });
    link.onCall = failing('connection refused');
    await start();
    await clock.advance(5_000);
    const asked = link.calls.map(({ server }) => server);
    expect(new Set(asked.slice(0, 3)).size).toBe(3);
    expect(asked.slice(3)).toEqual(asked.slice(0, 3));
  });

  test('reports an overdue heartbeat until a server answers again', async () => {
    const { client, clock, link, start } = create();
    await start();
    await clock.advance(60_000);
    expect(client.heartbeatProblem()).toBeUndefined();
    link.silent = ['10.0.0.1:4647'];
    await clock.advance(link.reply.heartbeatTtlMs + GRACE_MS);
    expect(client.heartbeatProblem()).toEqual(expect.any(String));
    link.silent = [];
    await clock.advance(120_000);
    expect(client.heartbeatProblem()).toBeUndefined();
  });

  test('replaces a server that is paused before the others miss the node', async () => {
    const { clock, link, start } = create({ chance: 0.99 });
    const servers = ['10.0.0.1:4647', '10.0.0.2:4647'];
    link.reply = { ...link.reply, servers };
    await start();
    await clock.advance(10_000);
    const [first = ''] = link.calls.map(({ server }) => server).slice(-1);
    link.silent = [first];
    await clock.advance(link.reply.heartbeatTtlMs + GRACE_MS);
    expect(link.calls.slice(-2).map(({ server }) => server)).toEqual([
      first,
      ...servers.filter((each) => each !== first),
    ]);
    expect(link.statuses).toHaveLength(2);
  });

  test('can be set to the servers that answer, which are contacted at once', async () => {
    const { client, clock, link, start } = create();
    const dead = new Set(['10.0.0.1:4647', '10.0.0.6:4647']);
    link.onCall = ({ server }) => {
      if (dead.has(server)) throw new Error('connection refused');
    };
    await start();
    await clock.advance(1_000);
    link.reply = { ...link.reply, servers: ['10.0.1.1:4647'] };
    await client.setServers(['one.example', '10.0.0.6']);
    expect(client.servers()).toEqual(['10.0.1.1:4647']);
    await clock.advance(0);
    expect(link.calls.at(-1)).toEqual({ method: 'register', server: '10.0.1.1:4647', atMs: 1_000 });
  });

  test('does not trigger a heartbeat when set to the same servers', async () => {
    const { client, clock, link, start } = create();
    await start();
    await client.setServers(['10.0.0.1:4647']);
    await clock.advance(1_000);
    expect(link.timeline()).toEqual(['register@0', 'ping@0']);
  });

  test('stays unchanged when set to servers that do not answer', async () => {
    const { client, link, start } = create();
    await start();
    link.onCall = failing('connection refused');
    await expect(client.setServers(['10.0.0.6', '10.0.0.7:1'])).rejects.toMatchObject({
      code: 'CLIENT_SERVERS_UNREACHABLE',
      message: [
        'Server at address 10.0.0.6:4647 failed ping: connection refused',
        'Server at address 10.0.0.7:1 failed ping: connection refused',
      ].join('\n'),
    });
    expect(client.servers()).toEqual(['10.0.0.1:4647']);
  });

  test('returns to a server that has failed within two minutes', async () => {
    const { client, clock, link, start } = create();
    link.reply = { ...link.reply, servers: ['10.0.0.1:4647', '10.0.0.2:4647'] };
    await start();
    await clock.advance(1_000);
    const [preferred] = client.servers();
    link.onCall = ({ server }) => {
      if (server === preferred && clock.monotonic() < 60_000) throw new Error('connection refused');
    };
    await clock.advance(59_000);
    expect(client.servers()[0]).not.toBe(preferred);
    await clock.advance(60_000);
    expect(client.servers()[0]).toBe(preferred);
  });
});

describe('statistics', () => {
  test('show no heartbeat before the first contact', () => {
    const { client } = create();
    expect(client.stats()).toEqual({
      node_id: client.nodeId,
      known_servers: '',
      num_allocations: '0',
      last_heartbeat: 'never',
      heartbeat_ttl: '0s',
    });
  });

  test('show heartbeat and servers after contact', async () => {
    const { client, clock, link, start } = create({ devMode: true });
    link.reply = { ...link.reply, heartbeatTtlMs: 14_700, servers: ['10.0.0.1:4647', '10.0.0.2:4647'] };
    await start();
    await clock.advance(4_210.4);
    expect(client.stats()).toEqual({
      node_id: client.nodeId,
      known_servers: client.servers().join(','),
      num_allocations: '0',
      last_heartbeat: '4.21s',
      heartbeat_ttl: '14.7s',
    });
    link.onCall = failing('connection refused');
    await clock.advance(60_000);
    expect(client.stats()).toMatchObject({ last_heartbeat: '1m4.21s', heartbeat_ttl: '14.7s' });
  });
});

describe('identity', () => {
  const directory = createTempDirectory();

  test('is kept in the state directory', () => {
    const ids = [1, 2].map((seed) => {
      const { nodeId } = new ClientRuntimeImpl(
        { node: NODE, seeds: () => [], stateFolder: directory },
        {
          link: new FakeServerLink({ clock: new SimClock() }),
          fingerprinters: [],
          clock: new SimClock(),
          random: new SeededRandom(seed),
          logger: new RecordingLogger(),
          metrics: new MetricsRegistry({ prefix: 'nomad' }, { clock: new SimClock() }),
          resolve: (host) => Promise.resolve(host),
        },
      );
      return nodeId;
    });
    expect(ids[0]).toBe(ids[1]);
    writeFileSync(join(directory, 'client-id'), 'corrupt');
    expect(() => create({ stateFolder: directory })).toThrow(join(directory, 'client-id'));
  });
});

describe('fingerprints that fail', () => {
  const CPU: Fingerprint = {
    attributes: { 'cpu.numcores': '2' },
    resources: { cpuShares: 4_000 },
    warnings: ['a guess'],
  };
  const named = (name: string, fingerprint: () => Promise<Fingerprint>): Fingerprinter => ({ name, fingerprint });
  const broken = (): Promise<Fingerprint> => Promise.reject(new Error('busy'));

  test('are repeated with backoff, and the node is not ready until it knows its resources', async () => {
    const calls: number[] = [];
    const cpu = named('cpu', () => (calls.push(clock.monotonic()) < 8 ? broken() : Promise.resolve(CPU)));
    const { client, clock, link, logger, start } = create({ fingerprinters: [ARCH, cpu] });
    await start();
    expect(link.statuses).toEqual(['initializing']);
    expect(client.fingerprintProblem()).toEqual({ message: 'fingerprint "cpu" failed: busy', blocksPlacements: true });
    await clock.advance(91_000);
    expect(link.timeline().slice(-2)).toEqual(['register@91000', 'updateStatus@91000']);
    expect(link.statuses.indexOf('ready')).toBe(link.statuses.length - 1);
    expect(link.registrations.map(({ registration }) => registration.resources.cpuShares)).toEqual([0, 4_000]);
    await clock.advance(120_000);
    expect(calls).toEqual([0, 1_000, 3_000, 7_000, 15_000, 31_000, 61_000, 91_000]);
    expect(client.fingerprintProblem()).toBeUndefined();
    expect(logger.messages('warn')).toEqual(['fingerprint failed', 'node gets no new allocations', 'a guess']);
  });

  test('count when they answer late, with their usual precedence', async () => {
    const found = { ...CPU, attributes: { 'cpu.arch': 'late' } };
    const cpu = named('cpu', () => new Promise((resolve) => clock.setTimer(12_000, () => resolve(found))));
    const { client, clock, link, start } = create({ fingerprinters: [cpu, ARCH] });
    await Promise.all([start(), clock.advance(10_000)]);
    await clock.advance(2_000);
    expect(link.statuses).toEqual(['initializing', 'ready']);
    expect(client.node()).toMatchObject({ attributes: { 'cpu.arch': 'amd64' }, resources: { cpuShares: 4_000 } });
  });

  test('do not keep a node from work if they find no resources, nor from stopping', async () => {
    const answers = [broken];
    const os = named('os', () => answers.pop()?.() ?? new Promise(() => undefined));
    const { client, clock, link, start } = create({ devMode: true, fingerprinters: [ARCH, os] });
    await start();
    expect([link.statuses, client.fingerprintProblem()?.blocksPlacements]).toEqual([['ready'], false]);
    await clock.advance(1_000);
    await client.stop();
    expect(clock.pending).toBe(0);
  });

  test('keep the values from before a restart, unless those are unreadable', async () => {
    const stateDirectory = createTempDirectory();
    const firstRegistration = async (fingerprint: () => Promise<Fingerprint>) => {
      const { client, link, start } = create({
        stateFolder: stateDirectory,
        fingerprinters: [ARCH, named('cpu', fingerprint)],
      });
      await start();
      await client.stop();
      const { attributes, resources } = link.registrations[0]?.registration ?? {};
      return [attributes?.['cpu.numcores'], resources?.cpuShares, client.fingerprintProblem()?.blocksPlacements];
    };
    expect(await firstRegistration(async () => CPU)).toEqual(['2', 4_000, undefined]);
    expect(await firstRegistration(broken)).toEqual(['2', 4_000, true]);
    expect(await firstRegistration(broken)).toEqual(['2', 4_000, true]);
    const damaged = { format: 1, fingerprints: { cpu: { resources: { cpuShares: 'many' } } } };
    writeFileSync(join(stateDirectory, 'fingerprints.json'), JSON.stringify(damaged));
    expect(await firstRegistration(broken)).toEqual([undefined, 0, true]);
  });

  test.each([
    [{ memoryMb: 0 }, {}, 'no memory is available (client.memory_total_mb overrides the detected amount)'],
    [{ diskMb: 900 }, { diskMb: 1_000 }, '1000 of 900 MiB are withheld by client.reserved.disk'],
    [{ cpuShares: 4_000, coreMhz: 2_000, disabledCores: [0] }, { cpuShares: 2_000 }, '4000 of 4000 MHz are withheld'],
  ])('include %j with the reservation %j, which leaves nothing', async (little, reserved, reason) => {
    let resources: Fingerprint['resources'] = little;
    const machine = named('machine', async () => ({ attributes: {}, ...(resources && { resources }) }));
    const node = { ...NODE, reserved: { ...NODE.reserved, ...reserved } };
    const { client, clock, link, start } = create({ node, fingerprinters: [ARCH, machine] });
    await start();
    await clock.advance(60_000);
    expect(client.fingerprintProblem()?.message).toContain(reason);
    expect([link.registrations.length, link.statuses.includes('ready')]).toEqual([1, false]);
    resources = { cpuShares: 9_000, memoryMb: 9_000, diskMb: 9_000 };
    await clock.advance(30_000);
    expect(link.statuses.at(-1)).toBe('ready');
  });

  test('are not the same as disabled ones, which cause a warning', async () => {
    const lists = { 'fingerprint.denylist': 'cpu' };
    const { link, logger, start } = create({ devMode: true, lists, fingerprinters: [ARCH, named('cpu', broken)] });
    await start();
    expect([link.statuses, logger.messages('warn')]).toEqual([['ready'], [expect.stringContaining('no job fits')]]);
  });
});
