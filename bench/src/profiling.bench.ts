// Measures how captures affect a server under load: requests per second and CPU time per request with and without a capture, in turns.
// Also measures the size of the profiles and the time to encode them.
import { decodePprof, formatProfile } from '@steppe/profiling';
import type { BuiltAgent } from '@steppe/test/kit';
import autocannon from 'autocannon';
import { cpuTicks } from './process-tree.js';
import { createSteppeCluster } from './products.js';
import { budgetCell, median, table } from './statistics.js';

const ROUNDS = 5;
/** Must be long enough to outweigh the start of V8's profiler, which takes about 0.1 s of CPU time. */
const SECONDS = 5;
const CONNECTIONS = 16;
const ENCODINGS = 20;
/** Budgets of CPU profiles, compared with the same load without a profile. */
const RATE_BUDGET = 0.95;
const CPU_BUDGET = 1.15;

/** Captures during the load. Those without a duration are repeated every second. */
const CAPTURES: readonly (readonly [name: string, path: string])[] = [
  ['nothing', ''],
  ['CPU profile, 100 samples per second', `profile?seconds=${SECONDS}`],
  ['trace', `trace?seconds=${SECONDS}`],
  ['heap, once per second', 'heap'],
  ['goroutine, once per second', 'goroutine'],
];

interface Load {
  /** Requests per second. */
  readonly rate: number;
  /** CPU time of the agent per request, clock ticks. Hardly affected by other load on the machine. */
  readonly cpu: number;
}

async function load({ url, pid }: BuiltAgent, meanwhile?: () => Promise<void>): Promise<Load> {
  const before = cpuTicks(pid);
  const [{ requests, errors, non2xx }] = await Promise.all([
    autocannon({ url: `${url}/v1/agent/members`, connections: CONNECTIONS, duration: SECONDS }),
    meanwhile?.(),
  ]);
  if (errors > 0 || non2xx > 0) throw new Error(`${errors} errors, ${non2xx} unsuccessful replies`);
  return { rate: requests.average, cpu: (cpuTicks(pid) - before) / requests.total };
}

async function capture({ url }: BuiltAgent, path: string): Promise<Buffer> {
  const reply = await fetch(`${url}/v1/agent/pprof/${path}`);
  if (reply.status !== 200) throw new Error(`${path}: ${reply.status} ${await reply.text()}`);
  return Buffer.from(await reply.arrayBuffer());
}

/** Takes profiles during the whole load. */
async function captureAll(agent: BuiltAgent, path: string): Promise<void> {
  const times = path.includes('seconds=') ? 1 : SECONDS;
  for (let i = 0; i < times; i += 1) {
    const next = new Promise((resolve) => setTimeout(resolve, 1_000));
    await capture(agent, path);
    if (times > 1) await next;
  }
}

async function overheadRows(agent: BuiltAgent): Promise<readonly (readonly string[])[]> {
  const rows: string[][] = [];
  for (const [name, path] of CAPTURES) {
    const samples: { readonly without: Load; readonly during: Load }[] = [];
    const meanwhile = path === '' ? undefined : () => captureAll(agent, path);
    for (let round = 0; round < ROUNDS; round += 1) {
      // Alternates the order, so that neither side benefits from a warm server.
      if (round % 2 === 0) {
        const without = await load(agent);
        samples.push({ without, during: await load(agent, meanwhile) });
      } else {
        const during = await load(agent, meanwhile);
        samples.push({ without: await load(agent), during });
      }
    }
    const ratio = (value: keyof Load): number =>
      median(samples.map(({ without, during }) => during[value] / without[value]));
    const [rate, cpu] = [ratio('rate'), ratio('cpu')];
    const hasBudget = path.startsWith('profile');
    rows.push([
      name,
      median(samples.map(({ without }) => without.rate)).toFixed(0),
      median(samples.map(({ during }) => during.rate)).toFixed(0),
      rate.toFixed(2),
      hasBudget ? budgetCell(`≥ ${RATE_BUDGET.toFixed(2)}`, rate >= RATE_BUDGET) : '–',
      cpu.toFixed(2),
      hasBudget ? budgetCell(`≤ ${CPU_BUDGET.toFixed(2)}`, cpu <= CPU_BUDGET) : '–',
    ]);
  }
  return rows;
}

async function encodingRows(agent: BuiltAgent): Promise<readonly (readonly string[])[]> {
  const rows: string[][] = [];
  for (const [name, path] of [
    ['CPU, 5 s of load', 'profile?seconds=5'],
    ['heap', 'heap'],
  ] as const) {
    const [bytes] = await Promise.all([
      capture(agent, path),
      autocannon({ url: `${agent.url}/v1/agent/members`, connections: CONNECTIONS, duration: 5 }),
    ]);
    const profile = decodePprof(bytes);
    const timeOf = async (format: 'collapsed' | 'html' | 'pprof' | 'speedscope'): Promise<string> => {
      const times: number[] = [];
      let size = 0;
      for (let i = 0; i < ENCODINGS; i += 1) {
        const begun = performance.now();
        size = (await formatProfile(profile, format, 'bench')).bytes.length;
        times.push(performance.now() - begun);
      }
      return `${(size / 1_024).toFixed(1)} KiB in ${median(times).toFixed(1)} ms`;
    };
    rows.push([
      name,
      `${profile.samples.length}`,
      await timeOf('pprof'),
      await timeOf('collapsed'),
      await timeOf('speedscope'),
      await timeOf('html'),
    ]);
  }
  return rows;
}

export async function run(): Promise<string> {
  const agent = await createSteppeCluster()
    .add({ isDev: true, flags: ['-log-level=INFO'] })
    .start();
  try {
    await load(agent);
    const overhead = table(
      ['capture', 'requests/s without', 'requests/s with', 'ratio', 'budget', 'CPU time per request, ratio', 'budget'],
      await overheadRows(agent),
    );
    const encoding = table(
      ['profile', 'stacks', 'pprof', 'collapsed', 'speedscope', 'html'],
      await encodingRows(agent),
    );
    return `${overhead}\n\n${encoding}`;
  } finally {
    await agent.stop();
  }
}
