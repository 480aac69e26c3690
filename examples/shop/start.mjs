// Starts a cluster with the shop, prints its address, and stops everything at Ctrl-C.
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import { agentsOf, environment, steppePath } from './agents.mjs';

const JOBS = ['shop', 'proxy'];
const STOP_WITHIN_MS = 30_000;

const { bind: host } = parseArgs({ options: { bind: { type: 'string', default: '127.0.0.1' } } }).values;
const api = `http://${host}:4646`;
const directory = mkdtempSync(join(tmpdir(), 'steppe-shop-'));
const agents = agentsOf({ directory, host });

const ending = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => ending.abort());
try {
  await open(ending.signal);
  if (!ending.signal.aborted) await once(ending.signal, 'abort');
} catch (error) {
  if (!ending.signal.aborted) {
    console.error(error.message);
    process.exitCode = 1;
  }
}
console.log('\nStopping …');
await close();

async function open(signal) {
  console.log('Starting a server and three workers …');
  const [server, ...workers] = agents;
  server.start();
  // Workers that find no server try again much later.
  await until(async () => server.isUp && (await read('/v1/status/leader')), signal);
  for (const worker of workers) worker.start();
  await until(async () => (await read('/v1/nodes')).filter(({ Status }) => Status === 'ready').length === 3, signal);
  for (const { name, pid } of agents) console.log(`  ${name}, process ${pid}`);

  const password = join(directory, 'password');
  writeFileSync(password, randomBytes(16).toString('hex'), { mode: 0o600 });
  await steppe(['var', 'put', 'nomad/jobs/shop', `password=@${password}`], signal);
  // At the same time, because each command waits until its job is healthy.
  const run = async (job) => {
    await steppe(['job', 'run', fileURLToPath(new URL(`${job}.hcl`, import.meta.url))], signal);
    await until(async () => {
      const allocations = await read(`/v1/job/${job}/allocations`);
      return allocations.length > 0 && allocations.every(({ ClientStatus }) => ClientStatus === 'running');
    }, signal);
  };
  await Promise.all(JOBS.map(run));
  const [{ Address, Port }] = await read('/v1/service/proxy');
  const url = `http://${Address}:${Port}/`;
  await until(async () => (await fetch(url, { signal })).ok, signal);
  console.log(`\nThe shop is open: ${url}\nCtrl-C stops it.`);
}

async function close() {
  const [server, ...workers] = agents;
  if (server.isUp) await stopJobs();
  await Promise.all(workers.map((worker) => worker.stop()));
  await server.stop();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}

async function stopJobs() {
  // Tasks outlive their agents, so all agents have to be there to end them.
  for (const agent of agents) if (agent.hasEnded) agent.start();
  const signal = AbortSignal.timeout(STOP_WITHIN_MS);
  try {
    await until(() => read('/v1/status/leader'), signal);
    await steppe(['job', 'stop', '-detach', '-no-shutdown-delay', ...JOBS], signal);
    await until(async () => {
      const allocations = await read('/v1/allocations');
      return allocations.every(({ ClientStatus }) => ['complete', 'failed'].includes(ClientStatus));
    }, signal);
  } catch {
    // The jobs were not registered yet.
  }
}

/** Runs a command of `steppe`, and shows it. */
async function steppe(args, signal) {
  console.log(`$ steppe ${args.join(' ')}`);
  await promisify(execFile)(process.execPath, [steppePath, ...args], {
    env: { ...environment, NOMAD_ADDR: api },
    signal,
  });
}

async function read(path) {
  const reply = await fetch(`${api}${path}`);
  if (!reply.ok) throw new Error(`${path}: ${await reply.text()}`);
  return reply.json();
}

/** Repeats a check until it is true. Rejects when an agent ends by itself in the meantime. */
async function until(check, signal) {
  for (;;) {
    const ended = agents.find((agent) => agent.hasEnded);
    if (ended !== undefined) throw new Error(`${ended.name} has ended:\n${ended.lastWords}`);
    if (await check().catch(() => false)) return;
    await pause(100, undefined, { signal });
  }
}
