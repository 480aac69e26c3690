// Measures what one change of a service or a variable costs when a node has many templates and services, and compares it with few.
import { ownLoopbackHost, Program, removeDirectory } from '@steppe/testing';
import { mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { MAIN } from './agent-process.js';
import { budgetCell, median, table } from './statistics.js';

const FEW = 10;
const MANY = 1_000;
const TASKS = 10;
/** Changes of each kind, each for another template. */
const CHANGES = 10;
const IDLE_MS = 2_000;
const WITHIN_MS = 60_000;
/** How much more a change may cost with many templates. */
const MOST_RATIO = 2;

/** Costs of one change. */
interface Cost {
  readonly serverMs: number;
  readonly clientMs: number;
  readonly requests: number;
  readonly renderings: number;
  readonly writtenMs: number;
}

interface Costs {
  readonly service: Cost;
  readonly variable: Cost;
}

const common = (name: string, host: string, directory: string): string => `
  name = "${name}"
  bind_addr = "${host}"
  advertise { http = "${host}" rpc = "${host}" serf = "${host}" }
  data_dir = "${join(directory, name)}"
  log_level = "WARN"
  telemetry { prometheus_metrics = true }`;

async function measure(count: number): Promise<Costs> {
  const directory = mkdtempSync(join(tmpdir(), 'steppe-bench-'));
  const [host, other] = [ownLoopbackHost(), ownLoopbackHost()];
  const start = async (name: string, configuration: string): Promise<Program> => {
    const file = join(directory, `${name}.hcl`);
    writeFileSync(file, configuration);
    const program = new Program(MAIN, ['agent', `-config=${file}`]);
    await program.waitFor('==> Steppe agent started!');
    return program;
  };
  const api = async <T>(path: string, method = 'GET', body?: object): Promise<T> => {
    const reply = await fetch(`http://${host}:4646${path}`, {
      method,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    const text = await reply.text();
    if (reply.status !== 200) throw new Error(`${path}: ${reply.status} ${text}`);
    return JSON.parse(text) as T;
  };
  const programs: Program[] = [];
  try {
    const server = await start(
      'server',
      `${common('server', host, directory)} server { enabled = true bootstrap_expect = 1 heartbeat_grace = "1m" }`,
    );
    programs.push(server);
    const client = await start(
      'client',
      `${common('client', other, directory)}
       client {
         enabled = true
         servers = ["${host}:4647"]
         template {
           wait { min = "1ms" max = "1s" }
           wait_bounds { min = "1ms" max = "1s" }
         }
       }
       plugin "raw_exec" { config { enabled = true } }`,
    );
    programs.push(client);
    const setVariable = (i: number, text: string) => api(`/v1/var/bench/${i}`, 'PUT', { Items: { text } });
    for (let i = 0; i < count; i += TASKS) {
      await Promise.all(Array.from({ length: TASKS }, (_, task) => setVariable(i + task, 'first')));
    }
    await api('/v1/jobs', 'PUT', { Job: jobWith(count) });
    const [allocation] = await until(async () => {
      const allocations = await api<{ ID: string; ClientStatus: string }[]>('/v1/job/bench/allocations');
      return allocations[0]?.ClientStatus === 'running' ? allocations : undefined;
    });
    const instances = await Promise.all(
      Array.from({ length: CHANGES }, async (_, i) => (await api<{ ID: string }[]>(`/v1/service/bench-${i}`))[0]?.ID),
    );
    const files = (task: number): string =>
      join(directory, 'client', 'alloc', allocation?.ID ?? '', `task-${task}`, 'local');
    const all = (): ReadonlyMap<string, number> =>
      new Map(
        Array.from({ length: TASKS }, (_, task) =>
          readdirSync(files(task)).map((name): [string, number] => {
            const path = join(files(task), name);
            return [path, statSync(path).mtimeMs];
          }),
        ).flat(),
      );
    const requests = async (): Promise<number> => {
      const text = await (await fetch(`http://${host}:4646/v1/metrics?format=prometheus`)).text();
      return Number(/^nomad_nomad_rpc_request\S* (\d+)/m.exec(text)?.[1] ?? Number.NaN);
    };
    const used = async () => ({
      atMs: performance.now(),
      serverMs: cpuMs(server.pid),
      clientMs: cpuMs(client.pid),
      requests: await requests(),
    });
    const costOf = async (change: (i: number) => Promise<unknown>, text: (i: number) => string): Promise<Cost> => {
      await pause(IDLE_MS);
      const idle = await used();
      await pause(IDLE_MS);
      const [begun, before] = [await used(), all()];
      const written: number[] = [];
      for (let i = 0; i < CHANGES; i += 1) {
        const file = join(files(i % TASKS), `file-${i}`);
        const sentMs = performance.now();
        await change(i);
        await until(async () => readFileSync(file, 'utf8').startsWith(text(i)) || undefined);
        written.push(performance.now() - sentMs);
      }
      // Files that were rendered without need may still be on their way.
      await pause(IDLE_MS);
      const [ended, after] = [await used(), all()];
      const share = (ended.atMs - begun.atMs) / (begun.atMs - idle.atMs);
      const each = (key: 'serverMs' | 'clientMs' | 'requests'): number =>
        Math.max(0, ended[key] - begun[key] - share * (begun[key] - idle[key])) / CHANGES;
      return {
        serverMs: each('serverMs'),
        clientMs: each('clientMs'),
        requests: each('requests'),
        renderings: [...after].filter(([path, changedMs]) => before.get(path) !== changedMs).length / CHANGES,
        writtenMs: median(written),
      };
    };
    const variable = await costOf(
      (i) => setVariable(i, 'second'),
      (i) => `${8_000 + i} second`,
    );
    const service = await costOf(
      (i) => api(`/v1/service/bench-${i}/${instances[i]}`, 'DELETE'),
      () => ' second',
    );
    // Tasks outlive their agent.
    await api('/v1/job/bench', 'DELETE');
    await until(async () => {
      const allocations = await api<{ ClientStatus: string }[]>('/v1/job/bench/allocations');
      return allocations.every(({ ClientStatus }) => ClientStatus === 'complete') || undefined;
    });
    return { service, variable };
  } finally {
    for (const program of programs.toReversed()) {
      program.kill('SIGTERM');
      await program.exit;
    }
    removeDirectory(directory);
  }
}

/** One allocation, whose tasks share the templates. Each template reads a service and a variable of its own. */
function jobWith(count: number): object {
  const numbers = Array.from({ length: count }, (_, i) => i);
  const template = (i: number): object => ({
    // The time shows each rendering.
    EmbeddedTmpl: `{{ range nomadService "bench-${i}" }}{{ .Port }}{{ end }} {{ with nomadVar "bench/${i}" }}{{ .text }}{{ end }} {{ timestamp "15:04:05.000000" }}`,
    DestPath: `local/file-${i}`,
    ChangeMode: 'noop',
  });
  const tasks = Array.from({ length: TASKS }, (_, task) => ({
    Name: `task-${task}`,
    Driver: 'raw_exec',
    Config: { command: '/bin/sleep', args: ['3600'] },
    KillTimeout: 1e9,
    Resources: { CPU: 10, MemoryMB: 10 },
    LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
    Templates: numbers.filter((i) => i % TASKS === task).map(template),
  }));
  const Services = numbers.map((i) => ({ Name: `bench-${i}`, Provider: 'nomad', PortLabel: `${8_000 + i}` }));
  return { ID: 'bench', TaskGroups: [{ Name: 'g', Tasks: tasks, Services }] };
}

/** CPU time of all threads of a process, milliseconds. */
const cpuMs = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`)
    .map((thread) => Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ')[0]))
    .reduce((sum, ns) => sum + ns / 1e6, 0);

async function until<T>(check: () => Promise<T | undefined>): Promise<T> {
  const endMs = performance.now() + WITHIN_MS;
  for (;;) {
    const found = await check();
    if (found !== undefined) return found;
    if (performance.now() > endMs) throw new Error('the state was not reached in time');
    await pause(2);
  }
}

export async function run(): Promise<string> {
  if (process.platform !== 'linux') return 'Not measured: it needs `/proc`.';
  const few = await measure(FEW);
  const many = await measure(MANY);
  const rows = (['service', 'variable'] as const).flatMap((kind) => {
    const row = (what: string, key: keyof Cost, unit: string): string[] => {
      const ratio = many[kind][key] / few[kind][key];
      const text = (cost: Cost): string => `${cost[key].toFixed(1)}${unit}`;
      return [
        `one ${kind}: ${what}`,
        text(few[kind]),
        text(many[kind]),
        ratio.toFixed(2),
        budgetCell(`≤ ${MOST_RATIO.toFixed(2)}`, ratio <= MOST_RATIO),
      ];
    };
    return [
      row('CPU time of the server', 'serverMs', ' ms'),
      row('CPU time of the client', 'clientMs', ' ms'),
      row('requests to the server', 'requests', ''),
      row('templates rendered', 'renderings', ''),
      row('time until the file is written', 'writtenMs', ' ms'),
    ];
  });
  return table(
    ['a change of', `${FEW} templates and services`, `${MANY} templates and services`, 'ratio', 'budget'],
    rows,
  );
}
