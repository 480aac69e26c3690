import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { hash, randomBytes } from 'node:crypto';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';

const MIB = 1_048_576;
const NOISE = randomBytes(3 * MIB).toString('base64');
const SOURCE = { Source: NOISE.slice(-MIB), Format: 'hcl2' };
const TASK = {
  Name: 't',
  Driver: 'raw_exec',
  Config: { command: 'sleep', args: ['600'] },
  Resources: { CPU: 1, MemoryMB: 32 },
};
const CLIENT =
  'plugin "raw_exec" { config { enabled = true } } client { network_interface = "lo" options { "driver.allowlist" = "raw_exec" "alloc_dir.mounts" = "false" } }';

const digest = (text: string): string => hash('sha256', text);

/** A parameterized job, so that nothing runs before a dispatch. */
const largeJob = (bytes: number, Priority = 50): object => ({
  ID: 'large',
  Type: 'batch',
  Priority,
  ParameterizedJob: {},
  TaskGroups: [
    { Name: 'g', Tasks: [{ ...TASK, Templates: [{ DestPath: 'local/noise', EmbeddedTmpl: NOISE.slice(0, bytes) }] }] },
  ],
});

/** The size of the template with which `largeJob` is within 16 bytes of the limit. */
let largest = 0;

async function findLargest(server: BuiltAgent): Promise<number> {
  let bytes = 4 * MIB - 8_192;
  for (let step = 4_096; step >= 16; step /= 2) {
    const reply = await server.put<{ Error: string }>('/v1/validate/job', { Job: largeJob(bytes + step) });
    if (reply.Error === '') bytes += step;
  }
  return bytes;
}

const etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
const EXTERNAL = `state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} lease_ttl = "60s" } }`;

function testLimits(count: number, settings: string): void {
  const cluster = new Cluster({ hasAcl: true });
  const seeds = Array.from({ length: count }, () => ownLoopbackHost());
  const server = `bootstrap_expect = ${count} num_schedulers = 1 heartbeat_grace = "10m" job_max_source_size = "1MiB" ${settings}`;
  const servers = seeds.map((host, i) => cluster.addServer({ name: `server-${i}`, host, seeds, server }));
  const worker = cluster.addWorker({ servers: seeds, config: CLIENT });
  /** Forwards writes to the leader: a follower, or else the client agent. */
  let api: BuiltAgent;

  beforeAll(async () => {
    await cluster.start();
    await Promise.all(servers.map((each) => each.waitForLeader()));
    const leader = await worker.json<string>('/v1/status/leader');
    api = servers.find(({ host }) => !leader.startsWith(`${host}:`)) ?? worker;
    largest ||= await findLargest(api);
  });
  afterAll(() => cluster.stop());

  const purge = async (path: string): Promise<void> => {
    await api.json(`${path}${path.includes('?') ? '&' : '?'}purge=true`, { method: 'DELETE' });
    expect((await api.request(path)).status).toBe(404);
  };
  const waitForSource = (version: number): Promise<void> =>
    eventually(async () => {
      const { Source } = await api.json<typeof SOURCE>(`/v1/job/large/submission?stale&version=${version}`);
      expect(digest(Source)).toBe(digest(SOURCE.Source));
    });

  test('the largest job is registered with its source, updated, scaled and reverted', async () => {
    await expect(api.put('/v1/jobs', { Job: largeJob(largest + 16) })).rejects.toThrow('the job is too large');
    await api.put('/v1/jobs', { Job: largeJob(largest), Submission: SOURCE });
    await api.put('/v1/jobs', { Job: largeJob(largest, 60), Submission: SOURCE });
    await api.put('/v1/job/large/scale', { Count: 10, Target: { Group: 'g' } });
    await api.put('/v1/job/large/revert', { JobID: 'large', JobVersion: 0 });
    await waitForSource(3);
  });

  test('it is dispatched with the largest payload, and runs', async () => {
    const Payload = randomBytes(16_384).toString('base64');
    const { DispatchedJobID } = await api.put<{ DispatchedJobID: string }>('/v1/job/large/dispatch', { Payload });
    const path = `/v1/job/${encodeURIComponent(DispatchedJobID)}`;
    await eventually(async () => {
      const [allocation] = await api.json<{ ID: string; ClientStatus: string }[]>(`${path}/allocations`);
      expect(allocation?.ClientStatus).toBe('running');
      const { text } = await worker.request(`/v1/client/fs/cat/${allocation?.ID}?path=t/local/noise`);
      expect(digest(text)).toBe(digest(NOISE.slice(0, largest)));
    });
    await purge(path);
  });

  test('it is purged, and imported', async () => {
    const job = await api.json<object>('/v1/job/large');
    await purge('/v1/job/large');
    const Objects = [{ Versions: [job], Submissions: [{ ...SOURCE, Version: 3 }] }];
    expect(await api.put('/v1/operator/import', { Kind: 'jobs', Objects })).toMatchObject([{ Outcome: 'created' }]);
    await waitForSource(3);
  });

  test('a job has 1,000 groups with scaling policies', async () => {
    const TaskGroups = Array.from({ length: 1_000 }, (_, i) => ({
      Name: `g${i}`,
      Count: 0,
      Scaling: { Min: 0, Max: 1 },
      Tasks: [TASK],
    }));
    await api.put('/v1/jobs', { Job: { ID: 'wide', TaskGroups } });
    expect((await api.json<unknown[]>('/v1/scaling/policies')).length).toBe(1_000);
    await purge('/v1/job/wide');
  });

  test('a group has 500 services', async () => {
    const Services = Array.from({ length: 500 }, (_, i) => ({ Name: `s${i}`, Provider: 'nomad' }));
    await api.put('/v1/jobs', { Job: { ID: 'services', TaskGroups: [{ Name: 'g', Services, Tasks: [TASK] }] } });
    await eventually(async () =>
      expect((await api.json<{ Services: unknown[] }[]>('/v1/services'))[0]?.Services.length).toBe(500),
    );
    await purge('/v1/job/services');
  });

  test('a namespace, a job and its group have the longest names', async () => {
    const [Namespace, ID] = ['n'.repeat(128), '€'.repeat(1_024)];
    const path = (action: string): string => `/v1/job/${encodeURIComponent(ID)}${action}?namespace=${Namespace}`;
    await api.put('/v1/namespace', { Name: Namespace });
    const TaskGroups = [{ Name: ID, Count: 0, Tasks: [TASK] }];
    await api.put(path(''), { Job: { ID, Namespace, Type: 'batch', Periodic: { Spec: '@yearly' }, TaskGroups } });
    await api.put(path('/scale'), { Target: { Group: ID }, Message: NOISE.slice(0, 16_000) });
    await api.put(path('/periodic/force'));
    await purge(path(''));
  });

  test('other objects fill a request, or reach their own limit', async () => {
    const [Name, text] = ['o'.repeat(128), NOISE.slice(0, MIB - 200)];
    await api.put('/v1/namespace', { Name, Meta: { text } });
    await api.put('/v1/node/pools', { Name, Meta: { text } });
    await api.put(`/v1/acl/policy/${Name}`, { Name, Rules: `node { policy = "read" } # ${text}` });
    await api.put(`/v1/var/${Name}?namespace=${Name}`, { Items: { a: '\u0001'.repeat(65_535) } });
  });

  test('a snapshot restores all of it', async () => {
    const file = `${cluster.directory}/state.snap`;
    expect(await api.command('operator snapshot save', file)).toMatchObject({ code: 0 });
    await purge('/v1/job/large');
    expect(await api.command('operator snapshot restore', file)).toMatchObject({ code: 0 });
    await waitForSource(3);
    await eventually(async () => expect(await api.json('/v1/operator/state/unreadable')).toEqual([]));
  });
}

describe('on LMDB', () => testLimits(1, ''));

skipUnless(
  describe,
  HAS_ETCD,
  'etcd is not installed',
)('on an external etcd', () => {
  beforeAll(() => etcd.start());
  testLimits(2, EXTERNAL);
  afterAll(() => etcd.stop());
});

// These members have the default limits too.
skipUnless(
  describe,
  HAS_ETCD && process.env['STEPPE_TEST_OWN_ETCD'] === '1',
  'needs STEPPE_TEST_OWN_ETCD=1 and etcd',
)('on the etcd members of three servers', () => testLimits(3, 'raft_multiplier = 3'));
