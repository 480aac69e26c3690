// Resource use of an agent and its task supervisor during a long run with light, steady work.
import { eventually, ownLoopbackHost, Program, removeDirectory } from '@steppe/testing';
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MAIN } from './agent-process.js';
import { cpuMsOf, processTree } from './process-tree.js';
import { SoakChurn } from './soak-churn.js';
import { table } from './statistics.js';

const MINUTE_MS = 60_000;
const SAMPLES = 60;
const SHOWN_SAMPLES = 6;
const COLUMNS = [
  'Agent RSS, MB',
  'Agent live heap, MB',
  'Supervisor RSS, MB',
  'Agent descriptors',
  'Supervisor descriptors',
  'Processes',
  'Files',
];

interface Sample {
  readonly minute: number;
  readonly tasks: number;
  /** In the order of {@link COLUMNS}. */
  readonly values: readonly number[];
}

export async function run(): Promise<string> {
  const minutes = Number(process.env['STEPPE_BENCH_SOAK_MINUTES'] ?? 30);
  if (!(minutes > 0 && Number.isFinite(minutes))) {
    throw new Error('STEPPE_BENCH_SOAK_MINUTES must be a positive number');
  }
  const directory = mkdtempSync(join(tmpdir(), 'steppe-soak-'));
  const host = ownLoopbackHost();
  writeFileSync(join(directory, 'agent.hcl'), configuration(host, directory));
  const agent = new Program(MAIN, ['agent', `-config=${join(directory, 'agent.hcl')}`]);
  try {
    await agent.waitFor('agent started!');
    const churn = new SoakChurn(`http://${host}:4646`);
    await eventually(MINUTE_MS, () => churn.ask('GET', '/v1/agent/health'));
    await churn.prepare();
    return await soak(churn, { pid: agent.pid, directory, minutes });
  } finally {
    agent.kill('SIGTERM');
    await agent.exit;
    removeDirectory(directory);
  }
}

interface Soak {
  readonly pid: number;
  readonly directory: string;
  readonly minutes: number;
}

async function soak(churn: SoakChurn, { pid, directory, minutes }: Soak): Promise<string> {
  const [begunMs, begunCpuMs] = [Date.now(), cpuMsOf(pid)];
  const minute = (): number => (Date.now() - begunMs) / MINUTE_MS;
  const sample = async (): Promise<Sample> => ({
    minute: minute(),
    tasks: churn.tasks,
    values: await measure(churn, pid, directory),
  });
  const samples = [await sample()];
  let cores = 0;
  try {
    for (let i = 1; i <= SAMPLES; i += 1) {
      while (minute() < (i * minutes) / SAMPLES) await churn.step();
      samples.push(await sample());
    }
    cores = (cpuMsOf(pid) - begunCpuMs) / (Date.now() - begunMs);
  } finally {
    // Tasks would outlive the agent.
    await churn.finish();
  }
  const row = (name: string, { tasks, values }: Sample): string[] => [
    name,
    `${tasks}`,
    ...values.map((value) => value.toFixed(0)),
  ];
  const secondHalf = samples.slice(SAMPLES / 2);
  const rows = [
    ...samples
      .filter((_, i) => i % (SAMPLES / SHOWN_SAMPLES) === 0)
      .map((each) => row(`minute ${each.minute.toFixed(1)}`, each)),
    row('after all jobs', await sample()),
    ['slope of the second half, per minute', '', ...COLUMNS.map((_, column) => slope(secondHalf, column).toFixed(2))],
  ];
  const cost = `The agent, its helpers and its tasks used ${(100 * cores).toFixed(1)} % of a core.`;
  return `${table(['Time', 'Short tasks', ...COLUMNS], rows)}\n\n${cost}`;
}

async function measure(churn: SoakChurn, pid: number, directory: string): Promise<readonly number[]> {
  const { Gauges } = await churn.ask<{ Gauges: { Name: string; Value: number }[] }>('GET', '/v1/metrics');
  const liveBytes = Gauges.find(({ Name }) => Name.endsWith('runtime.heap_live_bytes'))?.Value ?? 0;
  const processes = processTree(pid);
  const supervisor = processes.find((each) => procText(each.pid, 'cmdline').includes('task-supervisor'))?.pid;
  return [
    residentMb(pid),
    liveBytes / 2 ** 20,
    supervisor === undefined ? 0 : residentMb(supervisor),
    descriptors(pid),
    supervisor === undefined ? 0 : descriptors(supervisor),
    processes.length,
    countFiles(directory),
  ];
}

/** Empty if the process has ended. */
function procText(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'latin1');
  } catch {
    return '';
  }
}

const residentMb = (pid: number): number => Number(/^VmRSS:\s+(\d+)/m.exec(procText(pid, 'status'))?.[1] ?? 0) / 1_024;
const descriptors = (pid: number): number => readdirSync(`/proc/${pid}/fd`).length;

function countFiles(directory: string): number {
  try {
    return readdirSync(directory, { withFileTypes: true }).reduce(
      (sum, entry) => sum + 1 + (entry.isDirectory() ? countFiles(join(directory, entry.name)) : 0),
      0,
    );
  } catch {
    // The agent has just collected the directory.
    return 0;
  }
}

/** Slope of the least-squares line through a column, per minute. */
function slope(samples: readonly Sample[], column: number): number {
  const mean = (of: (sample: Sample) => number): number =>
    samples.reduce((sum, each) => sum + of(each), 0) / samples.length;
  const middle = mean(({ minute }) => minute);
  const covariance = mean(({ minute, values }) => (minute - middle) * (values[column] ?? 0));
  return covariance / mean(({ minute }) => (minute - middle) ** 2);
}

/** Switches off everything that would look for programs and services outside of the benchmark. */
const configuration = (host: string, directory: string): string => `
  bind_addr = "${host}"
  advertise {
    http = "${host}"
    rpc = "${host}"
    serf = "${host}"
  }
  data_dir = "${directory}/data"
  acl { enabled = true }
  server {
    enabled = true
    bootstrap_expect = 1
  }
  client {
    enabled = true
    network_interface = "lo"
    gc_max_allocs = 20
    gc_disk_usage_threshold = 99
    options = {
      "driver.allowlist" = "raw_exec"
      "fingerprint.denylist" = "consul,vault,env_aws,env_azure,env_digitalocean,env_gce"
    }
  }
  consul {
    address = "unix://${directory}/no-consul.sock"
    auto_advertise = false
    client_auto_join = false
    server_auto_join = false
  }
  plugin "raw_exec" {
    config { enabled = true }
  }
`;
