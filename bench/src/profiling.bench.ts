// Measures how captures affect a server under load: requests per second and CPU time per request with and without a capture, in turns.
// Also measures the size of the profiles and the time to encode them.
import { decodePprof, formatProfile } from '@steppe/profiling';
import { startLoadedAgent, type LoadedAgent } from './loaded-agent.js';
import { budgetCell, median, table } from './statistics.js';
import { hasWrk, NO_WRK, WrkLoad, type WrkSample } from './wrk-load.js';

const PATH = '/v1/agent/members';
const WARM_UP_REQUESTS = 60_000;
const ENCODINGS = 20;
/** Budgets of CPU profiles, compared with the same load without a profile. */
const RATE_BUDGET = 0.95;
const CPU_BUDGET = 1.15;

/** One capture is taken in each round, which lasts `seconds`. */
interface Capture {
  readonly name: string;
  readonly path: string;
  readonly seconds: number;
  readonly rounds: number;
}

/** Includes the start of V8's profiler, which stops the agent for about 0.1 s. */
const CPU: Capture = { name: 'CPU profile, 100 samples per second', path: 'profile?seconds=5', seconds: 5, rounds: 5 };
const SECURE_CPU: Capture = { ...CPU, name: 'with ACLs and TLS: CPU profile', rounds: 3 };
const CAPTURES: readonly Capture[] = [
  { name: 'nothing', path: '', seconds: 1, rounds: 3 },
  CPU,
  { name: 'trace', path: 'trace?seconds=5', seconds: 5, rounds: 2 },
  { name: 'heap, once per second', path: 'heap', seconds: 1, rounds: 3 },
  { name: 'goroutine, once per second', path: 'goroutine', seconds: 1, rounds: 3 },
];

async function measureOverhead(
  agent: LoadedAgent,
  wrk: WrkLoad,
  { name, path, seconds, rounds }: Capture,
): Promise<readonly string[]> {
  const load = async (hasCapture: boolean): Promise<WrkSample> => {
    const capturing = hasCapture && path !== '' ? agent.api.request(`/v1/agent/pprof/${path}`) : undefined;
    const [sample, reply] = await Promise.all([wrk.measure(seconds * 1_000), capturing]);
    if (reply !== undefined && reply.status !== 200) throw new Error(`${path}: ${reply.status} ${reply.text}`);
    return sample;
  };
  const samples: { readonly without: WrkSample; readonly during: WrkSample }[] = [];
  for (let round = 0; round < rounds; round += 1) {
    // Alternates the order, so that neither side benefits from a warm server.
    if (round % 2 === 0) samples.push({ without: await load(false), during: await load(true) });
    else samples.push({ during: await load(true), without: await load(false) });
  }
  const ratio = (value: keyof WrkSample): number =>
    median(samples.map(({ without, during }) => during[value] / without[value]));
  const [rate, cpu] = [ratio('rate'), ratio('us')];
  const hasBudget = path === CPU.path;
  return [
    name,
    median(samples.map(({ without }) => without.rate)).toFixed(0),
    median(samples.map(({ during }) => during.rate)).toFixed(0),
    rate.toFixed(3),
    hasBudget ? budgetCell(`≥ ${RATE_BUDGET.toFixed(2)}`, rate >= RATE_BUDGET) : '–',
    cpu.toFixed(3),
    hasBudget ? budgetCell(`≤ ${CPU_BUDGET.toFixed(2)}`, cpu <= CPU_BUDGET) : '–',
  ];
}

async function download({ url }: LoadedAgent, path: string): Promise<Buffer> {
  const reply = await fetch(`${url}/v1/agent/pprof/${path}`);
  if (reply.status !== 200) throw new Error(`${path}: ${reply.status} ${await reply.text()}`);
  return Buffer.from(await reply.arrayBuffer());
}

async function encodingRows(agent: LoadedAgent, wrk: WrkLoad): Promise<readonly (readonly string[])[]> {
  const rows: string[][] = [];
  for (const [name, path] of [
    ['CPU, 5 s of load', 'profile?seconds=5'],
    ['heap', 'heap'],
  ] as const) {
    const [bytes] = await Promise.all([download(agent, path), wrk.measure(path === CPU.path ? 5_000 : 1_000)]);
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

async function withWarmAgent<T>(isSecure: boolean, use: (agent: LoadedAgent, wrk: WrkLoad) => Promise<T>): Promise<T> {
  const agent = await startLoadedAgent('Steppe', isSecure);
  try {
    const wrk = await WrkLoad.start(agent, PATH, WARM_UP_REQUESTS);
    const result = await use(agent, wrk);
    await wrk.stop();
    return result;
  } finally {
    await agent.stop();
  }
}

export async function run(): Promise<string> {
  if (!hasWrk) return NO_WRK;
  const overhead: (readonly string[])[] = [];
  const encoding = await withWarmAgent(false, async (agent, wrk) => {
    for (const capture of CAPTURES) overhead.push(await measureOverhead(agent, wrk, capture));
    return encodingRows(agent, wrk);
  });
  overhead.push(await withWarmAgent(true, (agent, wrk) => measureOverhead(agent, wrk, SECURE_CPU)));
  return [
    table(
      ['capture', 'requests/s without', 'requests/s with', 'ratio', 'budget', 'CPU time per request, ratio', 'budget'],
      overhead,
    ),
    table(['profile', 'stacks', 'pprof', 'collapsed', 'speedscope', 'html'], encoding),
  ].join('\n\n');
}
