// Measures what one change of a service or a variable costs when a node has many templates and services, and compares it with few.
import { removeDirectory } from '@steppe/testing';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { createSteppeCluster } from './products.js';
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

const COMMON = `
  log_level = "WARN"
  telemetry { prometheus_metrics = true }`;

async function measure(count: number): Promise<Costs> {
  const cluster = createSteppeCluster({ defaults: { config: COMMON } });
  const server = cluster.add({
    name: 'server',
    config: 'server { enabled = true bootstrap_expect = 1 heartbeat_grace = "1m" }',
  });
  const config = `
       client {
         enabled = true
         servers = ["${server.host}:4647"]
         template {
           wait { min = "1ms" max = "1s" }
           wait_bounds { min = "1ms" max = "1s" }
         }
       }
       plugin "raw_exec" { config { enabled = true } }`;
  const client = cluster.add({ name: 'client', config });
  const api = <T>(path: string, method = 'GET', body?: object): Promise<T> => server.json(path, { method, body });
  try {
    await server.start();
    await client.start();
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
      join(client.dataDir, 'alloc', allocation?.ID ?? '', `task-${task}`, 'local');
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
      const text = await (await fetch(`${server.url}/v1/metrics?format=prometheus`)).text();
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
    await cluster.stop('SIGTERM');
    removeDirectory(cluster.directory);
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
