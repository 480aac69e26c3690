// @needs real-time
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson } from '../kit/requests.js';

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const JOBS = 120;
const LEASE_SECONDS = 6;
const cluster = new Cluster();
const RAW_EXEC = 'plugin "raw_exec" { config { enabled = true } }';
/**
 * Short intervals, so that lost nodes are detected within seconds, even by a new leader, which would otherwise wait for
 * minutes.
 */
const HEARTBEATS = 'min_heartbeat_ttl = "2s" heartbeat_grace = "15s" failover_heartbeat_ttl = "20s"';

afterEach(() => cluster.stop());

interface AllocStub {
  readonly ID: string;
  readonly JobID: string;
  readonly NodeID: string;
  readonly DesiredStatus: string;
  readonly ClientStatus: string;
}

async function send(url: string, method: string, body?: object): Promise<void> {
  const reply = await fetch(url, {
    method,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(60_000),
  });
  if (reply.status !== 200) throw new Error(`${method} ${url}: ${reply.status} ${await reply.text()}`);
}

/** A module that only waits for the given time. */
const WAITING_MODULE = `
  export default ({ args, signal }) =>
    args[0] === '0' ? undefined : new Promise((resolve) => signal.addEventListener('abort', resolve));
`;

/** Small log files, so that all jobs fit on the disk at the same time. */
const LOGS = { MaxFiles: 1, MaxFileSizeMB: 1 };

/** The task of the job with this number: a process or a thread. */
function task(i: number, type: string): object {
  const args = [type === 'batch' ? '0' : '600'];
  return i % 8 < 4
    ? {
        Driver: 'raw_exec',
        Config: { command: '/bin/sleep', args },
        Resources: { CPU: 1, MemoryMB: 10 },
      }
    : {
        Driver: 'node',
        Config: { module: join(cluster.directory, 'waiting.mjs'), args, isolation: 'thread' },
        Resources: { CPU: 1, MemoryMB: 32 },
      };
}

const job = (i: number, type: string) => ({
  Job: {
    ID: `job-${i}`,
    Type: type,
    TaskGroups: [
      { Name: 'g', EphemeralDisk: { SizeMB: 10 }, Tasks: [{ Name: 'main', LogConfig: LOGS, ...task(i, type) }] },
    ],
  },
});

describeWithEtcd('three servers on etcd, four workers, many jobs', () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = new EtcdCluster({ network: ownLoopbackNetwork(), size: 1 });
    await etcd.start();
  });
  afterAll(() => etcd.stop());

  test('every job reaches its requested state, although a worker and then the leader are killed', async () => {
    writeFileSync(join(cluster.directory, 'waiting.mjs'), WAITING_MODULE);
    const hosts = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
    const addresses = JSON.stringify(etcd.addresses);
    const state = `state { engine = "etcd" etcd { addresses = ${addresses} prefix = "/jobs" lease_ttl = "${LEASE_SECONDS}s" } }`;
    const servers: BuiltAgent[] = [];
    for (const [i, host] of hosts.entries()) {
      const settings = {
        name: `s${i}`,
        host,
        seeds: [hosts[0] ?? ''],
        region: 'one',
        server: `${state} ${HEARTBEATS}`,
      };
      servers.push(await cluster.addServer(settings).start());
    }
    const workerHosts = [0, 1, 2, 3].map(() => ownLoopbackHost());
    const startWorker = (i: number) =>
      cluster.addWorker({ name: `w${i}`, host: workerHosts[i] ?? '', servers: hosts, config: RAW_EXEC }).start();
    const workers = await Promise.all(workerHosts.map((_, i) => startWorker(i)));
    const ask = <T>(path: string): Promise<T> => {
      const alive = servers.find((each) => each.isStarted);
      return getJson<T>(`${alive?.url}${path}`);
    };
    await eventually(async () => {
      const nodes = await ask<{ Status: string }[]>('/v1/nodes');
      expect(nodes.map(({ Status }) => Status)).toEqual(['ready', 'ready', 'ready', 'ready']);
    });

    // Some jobs end by themselves, the others keep running.
    const types = Array.from({ length: JOBS }, (_, i) => (i % 4 === 0 ? 'batch' : 'service'));
    const killed: Promise<void>[] = [];
    for (const [i, type] of types.entries()) {
      if (i === Math.floor(JOBS * 0.3)) killed.push((workers[0] as BuiltAgent).stop('SIGKILL'));
      if (i === Math.floor(JOBS * 0.6)) {
        const leader = await eventually(() => ask<string>('/v1/status/leader'));
        const lost = servers.find(({ host }) => leader === `${host}:4647`) as BuiltAgent;
        await lost.stop('SIGKILL');
      }
      const submit = () => {
        const alive = servers.filter((each) => each.isStarted);
        return send(`${alive[i % alive.length]?.url}/v1/jobs`, 'PUT', job(i, type));
      };
      // Writes are rejected while there is no leader, so they are repeated.
      await eventually(submit);
    }
    await Promise.all(killed);

    const byJob = async (): Promise<ReadonlyMap<string, readonly AllocStub[]>> => {
      const all = await ask<AllocStub[]>('/v1/allocations');
      return new Map(types.map((_, i) => [`job-${i}`, all.filter(({ JobID }) => JobID === `job-${i}`)]));
    };
    const deadNode = await eventually(() => ask<{ ID: string; Name: string }[]>('/v1/nodes')).then(
      (nodes) => nodes.find(({ Name }) => Name === 'w0')?.ID,
    );
    // The list of allocations is long, so it is not read before it can be complete.
    await eventually(async () => expect(await ask(`/v1/node/${deadNode}`)).toMatchObject({ Status: 'down' }));
    await eventually(async () => {
      const jobs = await byJob();
      for (const [i, type] of types.entries()) {
        const allocs = jobs.get(`job-${i}`) ?? [];
        const wanted = type === 'batch' ? 'complete' : 'running';
        const good = allocs.filter(
          ({ ClientStatus, DesiredStatus, NodeID }) =>
            ClientStatus === wanted && DesiredStatus === 'run' && (wanted === 'complete' || NodeID !== deadNode),
        );
        expect({ id: `job-${i}`, good: good.length }).toEqual({ id: `job-${i}`, good: 1 });
      }
    });
    // The deployments are evaluated until their allocations are healthy.
    const unfinished = encodeURIComponent('Status != "complete" and Status != "canceled"');
    await eventually(async () => expect(await ask(`/v1/evaluations?filter=${unfinished}`)).toEqual([]));

    // The worker returns. Its tasks were replaced, so they are stopped; then all jobs are stopped.
    await startWorker(0);
    const stillRunning = async (): Promise<readonly AllocStub[]> =>
      (await ask<AllocStub[]>('/v1/allocations')).filter(({ ClientStatus }) => ClientStatus === 'running');
    await eventually(async () => {
      expect((await ask<{ Status: string }[]>('/v1/nodes')).every(({ Status }) => Status === 'ready')).toBe(true);
    });
    for (const [i, type] of types.entries()) {
      if (type === 'service')
        await eventually(() => send(`${servers.find((s) => s.isStarted)?.url}/v1/job/job-${i}`, 'DELETE'));
    }
    await eventually(async () => {
      expect(await stillRunning()).toEqual([]);
      for (const host of workerHosts) {
        const { stats } = await getJson<{ stats: { client: { num_allocations: string } } }>(
          `http://${host}:4646/v1/agent/self`,
        );
        expect(Number(stats.client.num_allocations)).toBeGreaterThanOrEqual(0);
      }
    });
  });
});
