// Measures the time and the memory that an upload takes on its way through a worker to three servers, and on to a task.
import { openHttpRequest } from '@steppe/runtime/http/internal';
import type { BuiltAgent } from '@steppe/test/kit';
import { eventually, ownLoopbackHost, removeDirectory } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync, createReadStream, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { SecureCluster } from './secure-cluster.js';
import { budgetCell, table } from './statistics.js';

const MB = 1_000_000;
const SIZES_MB = [50, 500, 5_000];
const BUDGET_MB = 50;
const WITHIN_MS = 600_000;

const readMb = ({ pid }: BuiltAgent, field: 'VmRSS' | 'VmHWM'): number =>
  (Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1_024) / MB;

async function time(work: () => unknown): Promise<string> {
  const begunMs = performance.now();
  await work();
  return `${((performance.now() - begunMs) / 1_000).toFixed(1)} s`;
}

/** @returns its digest */
function writeRandomFile(path: string, megabytes: number): string {
  const [hash, block] = [createHash('sha256'), randomBytes(MB)];
  for (let count = 0; count < megabytes; count += 1) {
    appendFileSync(path, block);
    hash.update(block);
  }
  execFileSync('sync', [path]);
  return `sha256:${hash.digest('hex')}`;
}

async function upload({ url, token, ca = '' }: BuiltAgent, path: string, digest: string): Promise<void> {
  const response = await openHttpRequest({
    url: new URL(`${url}/v1/upload/${digest}?size=${statSync(path).size}`),
    method: 'PUT',
    headers: { 'X-Nomad-Token': token },
    tls: { ca },
    body: createReadStream(path),
  });
  const reply = await text(response);
  if (response.statusCode !== 200) throw new Error(reply);
}

async function runTask(agent: BuiltAgent, digest: string): Promise<void> {
  const ID = digest.slice(-8);
  const Config = { command: '/bin/sh', args: ['-c', 'test -s local/file'] };
  const task = { Name: 't', Driver: 'raw_exec', Config, Artifacts: [{ GetterSource: `upload::${digest}/file` }] };
  await agent.put('/v1/jobs', { Job: { ID, Type: 'batch', TaskGroups: [{ Name: 'g', Tasks: [task] }] } });
  await eventually(WITHIN_MS, async () => {
    const [allocation] = await agent.json<readonly { readonly ClientStatus: string }[]>(`/v1/job/${ID}/allocations`);
    if (allocation?.ClientStatus !== 'complete') throw new Error(JSON.stringify(allocation));
  });
}

async function measure(megabytes: number): Promise<readonly string[]> {
  const cluster = new SecureCluster({}, { renews: true });
  const seeds = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
  const servers = seeds.map((host, index) => {
    const server = `bootstrap_expect = 3 num_schedulers = ${index === 0 ? 1 : 0} uploads { max_size = "5GB" }`;
    return cluster.addServer({ name: `s${index}`, host, seeds, server });
  });
  const worker = cluster.addWorker({ servers: seeds, config: 'plugin "raw_exec" { config { enabled = true } }' });
  try {
    const [small, file] = [join(cluster.directory, 'small'), join(cluster.directory, 'file')];
    const [warmUp, digest] = [writeRandomFile(small, 1), writeRandomFile(file, megabytes)];
    const copy = 'for i in 1 2 3; do dd status=none bs=1M conv=fsync if="$0" of="$0.$i" & done; wait';
    const baseline = await time(() => execFileSync('sh', ['-c', copy, file]));
    execFileSync('sh', ['-c', 'rm "$0".?', file]);
    await cluster.start();
    await upload(worker, small, warmUp);
    await runTask(worker, warmUp);
    const agents = [worker, ...servers];
    // Resets the peak.
    for (const { pid } of agents) writeFileSync(`/proc/${pid}/clear_refs`, '5');
    const before = agents.map((agent) => readMb(agent, 'VmRSS'));
    const times = [await time(() => upload(worker, file, digest)), baseline, await time(() => runTask(worker, digest))];
    const [ofWorker = 0, ...ofServers] = agents.map((agent, index) => readMb(agent, 'VmHWM') - (before[index] ?? 0));
    const added = [Math.max(...ofServers), ofWorker];
    const budget = budgetCell(`< ${BUDGET_MB} MB`, Math.max(...added) < BUDGET_MB);
    return [`${megabytes.toLocaleString('en')} MB`, ...times, ...added.map((each) => `${each.toFixed(0)} MB`), budget];
  } finally {
    await cluster.stop();
    removeDirectory(cluster.directory);
  }
}

export async function run(): Promise<string> {
  const rows = [];
  for (const megabytes of SIZES_MB) rows.push(await measure(megabytes));
  const head = [
    'upload',
    'until the reply',
    'three flushed copies with `dd`',
    'from the job until its task has run',
    'added to a server',
    'added to the worker',
    'budget',
  ];
  const method =
    'One file goes through a worker to three servers, with TLS and ACLs, and then to a task on that worker. All share one disk. ' +
    'Only one server schedules, so that no other starts its scheduler thread during the measurement. ' +
    "Added memory is the peak RSS over both steps, less the RSS after a first job with 1 MB; the servers' figure is the largest. One run for each size, on a new cluster.";
  return `${table(head, rows)}\n\n${method}`;
}
