// Measures what requests to the HTTP API cost: small replies, and lists of 10,000 rows.
import { register, restore, snapshotWith, startServer } from './list-servers.js';
import { hasNomad } from './products.js';
import { compare, measure, type Load, type Target } from './request-load.js';
import { measureSmallRequests } from './small-requests.js';
import { budgetCell, table } from './statistics.js';
import { hasWrk, NO_WRK } from './wrk-load.js';

const SECONDS = 0.6;
const CONNECTIONS = 32;
const NOMAD_BUDGET = 1;
const DELAY_BUDGET_MS = 20;
const MANY = 10_000;

/** Lists of many jobs. Where `n` occurs, no two requests are the same, so that no reply can be sent twice. */
const LISTS: readonly (readonly [name: string, path: (n: number) => string])[] = [
  ['the first 100', () => '/v1/jobs?per_page=100'],
  ['100 from a changing position', (n) => `/v1/jobs?per_page=100&next_token=default/job-0${(n * 7) % 9_000}`],
  ['a filter that 100 rows pass', () => `/v1/jobs?filter=${encodeURIComponent('ID contains "-042"')}`],
  [
    'a changing filter that 100 rows pass',
    (n) => `/v1/jobs?filter=${encodeURIComponent(`ID contains "-042" and ID != "${n}"`)}`,
  ],
];

const loadOf = (pathOf: Load['pathOf']): Load => ({ pathOf, seconds: SECONDS, connections: CONNECTIONS });

/** The p99 delay of the event loop during such requests, as the agent measures it, milliseconds. */
async function loopDelayMs(target: Target, pathOf: (n: number) => string): Promise<number> {
  // The agent reports the last complete second.
  const load = measure(target, { ...loadOf(pathOf), seconds: 3 });
  await new Promise((resolve) => setTimeout(resolve, 2_200));
  const delayMs = await measuredDelayMs(target);
  await load;
  return delayMs;
}

async function measuredDelayMs({ url, headers = {} }: Target): Promise<number> {
  const { Gauges } = (await (await fetch(`${url}/v1/metrics`, { headers })).json()) as {
    readonly Gauges: readonly { readonly Name: string; readonly Value: number }[];
  };
  return (Gauges.find(({ Name }) => Name.endsWith('event_loop_delay_p99_seconds'))?.Value ?? Number.NaN) * 1_000;
}

async function listsBesideNomad(): Promise<string> {
  const steppe = await startServer('Steppe');
  const nomad = hasNomad ? await startServer('Nomad') : undefined;
  const rows: string[][] = [];
  try {
    await restore(steppe, await snapshotWith({ jobs: MANY }));
    if (nomad !== undefined) await register(nomad, MANY);
    for (const [name, pathOf] of LISTS) {
      const [ours, theirs] = await compare(loadOf(pathOf), ...(nomad === undefined ? [steppe] : [steppe, nomad]));
      const delayMs = await loopDelayMs(steppe, pathOf);
      if (ours === undefined) continue;
      const ratio = theirs === undefined ? undefined : ours.us / theirs.us;
      rows.push([
        name,
        ours.us.toFixed(0),
        theirs?.us.toFixed(0) ?? '–',
        ratio?.toPrecision(2) ?? '–',
        ratio === undefined ? '–' : budgetCell(`≤ ${NOMAD_BUDGET.toFixed(2)}`, ratio <= NOMAD_BUDGET),
        `${delayMs.toFixed(1)} ms`,
        budgetCell(`< ${DELAY_BUDGET_MS} ms`, delayMs < DELAY_BUDGET_MS),
      ]);
    }
  } finally {
    await Promise.all([steppe.stop(), nomad?.stop()]);
  }
  const head = [
    `CPU time per list of ${MANY} jobs`,
    'Steppe, µs',
    'Nomad, µs',
    'ratio',
    'budget',
    'event loop delay, p99',
    'budget',
  ];
  return table(head, rows) + (nomad === undefined ? '\n\nNomad was not measured, because it is not on `PATH`.' : '');
}

export async function run(): Promise<string> {
  const small = hasWrk
    ? [await measureSmallRequests({ isSecure: false }), await measureSmallRequests({ isSecure: true })]
    : [NO_WRK];
  return [...small, await listsBesideNomad()].join('\n\n');
}
