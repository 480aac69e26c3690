// Servers with many jobs, for the benchmark of the HTTP API.
import { JOB_WIRE } from '@steppe/domain';
import { noMetrics, silentLogger, SystemClock } from '@steppe/runtime';
import { BUILT_IN_TABLES, EngineStateStore, JOB_VERSIONS, JOBS, MemoryEngine, saveState } from '@steppe/state';
import { createTempDirectory, jobSpec, removeDirectory } from '@steppe/testing';
import { createWriteStream, readFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { join } from 'node:path';
import { createComparedCluster, type Product } from './products.js';

/** A server that is measured. */
export interface ListServer {
  readonly url: string;
  readonly pid: number;
  readonly stop: () => Promise<void>;
}

/** Connections that register jobs at the same time. */
const WRITERS = 64;

/** Starts a server without the client role. Both programs read the same configuration. */
export async function startServer(
  product: Product,
  { withAcls = false, withPrometheus = false, telemetry = '' } = {},
): Promise<ListServer> {
  const cluster = createComparedCluster(product);
  const config = `
     log_level = "INFO"
     server {
       enabled = true
       bootstrap_expect = 1
     }
     acl {
       enabled = ${withAcls}
     }
     telemetry {
       prometheus_metrics = ${withPrometheus}
       ${telemetry}
     }
     limits {
       http_max_conns_per_client = 0
     }`;
  const server = cluster.add({ config });
  await cluster.start();
  const stop = async (): Promise<void> => {
    await cluster.stop('SIGTERM');
    removeDirectory(cluster.directory);
  };
  return { url: server.url, pid: server.pid, stop };
}

const idOf = (n: number): string => `job-${`${n}`.padStart(5, '0')}`;

/** A job that only runs when it is dispatched, so that nothing is scheduled. */
const job = (n: number) =>
  jobSpec(idOf(n), {
    job: { Name: idOf(n), Type: 'batch', Datacenters: ['dc1'], ParameterizedJob: {} },
    group: { Name: 'main' },
    task: { Config: { command: 'true' } },
  });

/** A snapshot of a region, which fills a server of Steppe in a moment. */
export async function snapshotWith({ jobs }: { readonly jobs: number }): Promise<Buffer> {
  const store = new EngineStateStore(
    { tables: BUILT_IN_TABLES },
    { engine: new MemoryEngine(), clock: new SystemClock(), logger: silentLogger, metrics: noMetrics },
  );
  await store.start();
  await store.transact((tx) => {
    for (let n = 0; n < jobs; n += 1) {
      const content = JOB_WIRE.decode({ Namespace: 'default', NodePool: 'default', Priority: 50, ...job(n) }, 'Job');
      tx.put(JOB_VERSIONS, content);
      tx.put(JOBS, { namespace: 'default', id: idOf(n), version: 0, status: 'running' });
    }
  });
  const directory = createTempDirectory();
  const file = join(directory, 'region.snap');
  await saveState(store, createWriteStream(file));
  await store.stop();
  const bytes = readFileSync(file);
  removeDirectory(directory);
  return bytes;
}

export async function restore({ url }: ListServer, snapshot: Buffer): Promise<void> {
  const reply = await fetch(`${url}/v1/operator/snapshot`, { method: 'PUT', body: snapshot });
  if (reply.status !== 200) throw new Error(`the snapshot is refused: ${await reply.text()}`);
}

/** Registers the same jobs over the API. */
export async function register({ url }: ListServer, jobs: number): Promise<void> {
  const agent = new Agent({ keepAlive: true, maxSockets: WRITERS });
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < jobs) {
      next += 1;
      await put(agent, `${url}/v1/jobs`, JSON.stringify({ Job: job(next - 1) }));
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
  agent.destroy();
}

function put(agent: Agent, url: string, body: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const outgoing = request(url, { method: 'PUT', agent }, (reply) => {
      reply.resume().once('end', () => {
        if (reply.statusCode === 200) resolve();
        else reject(new Error(`${url}: ${reply.statusCode}`));
      });
    });
    outgoing.once('error', reject);
    outgoing.end(body);
  });
}
