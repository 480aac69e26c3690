// Measures what the watcher of notifications uses while nothing happens, and what it adds to the server.
import { steppePath, type BuiltAgent } from '@steppe/test/kit';
import { createTempDirectory, eventually, MockServer, Program } from '@steppe/testing';
import { chmodSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { exactCpuUs } from './cpu-time.js';
import { memoryOf, processTree, residentBytes } from './process-tree.js';
import { SecureCluster } from './secure-cluster.js';
import { budgetCell, table } from './statistics.js';

/** The default has six looks. */
const MEASURE_MS = 1_000 * Number(process.env['STEPPE_BENCH_SECONDS'] ?? 120);
export const isPartial = MEASURE_MS < 120_000;

const NOTE =
  `CPU time per second during ${MEASURE_MS / 1_000} s, after a rest of half that time. One server and one node, with ACLs and TLS. Each app has one instance, and no domain. ` +
  'The job asks through the socket of its task, and the command over HTTPS. The baseline is a Node.js program that only waits, beside the agents without a watcher.';

async function addApps(server: BuiltAgent, from: number, to: number): Promise<void> {
  const task = { Name: 'app', Driver: 'raw_exec', Config: { command: 'sleep', args: ['2h'] } };
  const Tasks = [{ ...task, Resources: { CPU: 1, MemoryMB: 10 } }];
  const TaskGroups = [{ Name: 'web', EphemeralDisk: { SizeMB: 101 }, Update: { MinHealthyTime: 1 }, Tasks }];
  for (let n = from; n < to; n += 1) {
    const Job = { ID: `app${n}`, Meta: { steppe_deploy: 'true' }, TaskGroups };
    await server.json('/v1/jobs', { method: 'PUT', body: { Job } });
  }
  await eventually(600_000, async () => {
    const healthy = JSON.stringify(await server.json('/v1/jobs/health?status=healthy')).split('"healthy"').length - 1;
    if (healthy < to) throw new Error(`${healthy} of ${to} apps are healthy`);
  });
}

export async function run(): Promise<string> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'Not measured: it needs Linux and root.';
  const cluster = new SecureCluster({}, { renews: true });
  const server = cluster.addServer({ name: 'server' });
  const worker = cluster.addWorker({
    servers: [server.host],
    config: 'plugin "raw_exec" {\nconfig { enabled = true }\n}\nclient {\ngc_max_allocs = 500\n}',
  });
  chmodSync(dirname(worker.dataDir), 0o755);
  let pings = 0;
  const receiver = await MockServer.start(({ method }, response) => {
    pings += Number(method === 'GET');
    response.end();
  });
  const addresses = [`-webhook=${receiver.url}`, `-ping=${receiver.url}`];
  const steppe = (...args: readonly string[]): Program => {
    const connection = { NOMAD_ADDR: server.url, NOMAD_TOKEN: server.token, NOMAD_CACERT: cluster.caFile };
    return new Program(steppePath, args, { environment: { ...connection, HOME: createTempDirectory() } });
  };
  const succeed = async (...args: readonly string[]): Promise<void> => {
    const command = steppe(...args);
    if ((await command.exit) !== 0) throw new Error(command.output);
  };
  const rows: string[][] = [];
  const measure = async (name: string, pid: number, most?: number): Promise<void> => {
    await pause(MEASURE_MS / 2);
    const pids = [pid, server.pid, worker.pid];
    const before = pids.map(exactCpuUs);
    await pause(MEASURE_MS);
    const [own = 0, ...agents] = pids.map((each, at) => (exactCpuUs(each) - (before[at] ?? 0)) / MEASURE_MS);
    const budget = most === undefined ? '' : budgetCell(`< ${most} ms`, own < most);
    const times = [own, ...agents].map((ms) => `${ms.toFixed(1)} ms`);
    const sizes = [memoryOf(pid), residentBytes(pid)].map((bytes) => `${Math.round(bytes / 2 ** 20)} MiB`);
    rows.push([name, ...sizes, ...times, budget]);
  };
  /** A watcher that does not see the region would look cheap. */
  const measureWatcher = async (name: string, findPid: () => number | undefined, most?: number): Promise<void> => {
    pings = 0;
    await eventually(120_000, () => {
      if (pings === 0) throw new Error(`${name} sends no ping`);
    });
    await measure(name, findPid() ?? Number.NaN, most);
  };
  const findJob = (): number | undefined =>
    processTree(worker.pid).findLast(({ pid }) => readFileSync(`/proc/${pid}/cmdline`, 'latin1').includes('watch'))
      ?.pid;
  let program: Program | undefined;
  try {
    await cluster.start();
    for (const [from, count] of [
      [0, 10],
      [10, 100],
    ] as const) {
      const most = count === 10 ? 5 : undefined;
      await addApps(server, from, count);
      program = new Program('--eval', ['setInterval(() => {}, 20_000)']);
      await measure(`${count} apps, baseline`, program.pid);
      program.kill('SIGKILL');

      await succeed('notifications', 'enable', ...addresses);
      await measureWatcher(`${count} apps, the job`, findJob, most);
      await succeed('notifications', 'disable');

      const { pid } = (program = steppe('doctor', '-watch', ...addresses));
      await measureWatcher(`${count} apps, \`doctor -watch\``, () => pid, most);
      program.kill('SIGKILL');
    }
  } finally {
    program?.kill('SIGKILL');
    await Promise.all([cluster.stop(), receiver.close()]);
  }
  return `${table(['Watcher', 'its PSS', 'its RSS', 'its CPU', 'CPU of the server', 'CPU of the node', 'budget'], rows)}\n\n${NOTE}`;
}
