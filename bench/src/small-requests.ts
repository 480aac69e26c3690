// Compares the CPU time of small requests with Nomad's, and with that of a bare server that sends the same bytes.
import type { BareReply } from './bare-server.js';
import { startLoadedAgent, type LoadedAgent } from './loaded-agent.js';
import { hasNomad } from './products.js';
import type { Target } from './request-load.js';
import { SecureCluster } from './secure-cluster.js';
import { startBareServer } from './start-bare-server.js';
import { budgetCell, median, table } from './statistics.js';
import { WrkLoad } from './wrk-load.js';

const SLICE_MS = 150;
const ROUNDS = 5;
/** For all paths in turn. V8 optimizes after a number of calls, and again whenever a new route appears. */
const WARM_UP_REQUESTS = 120_000;
const FIRST_REQUESTS = 500;
const BUDGETS = { nomad: 1, bare: 1.3 };
const PATHS = [
  '/v1/agent/health',
  '/v1/agent/members',
  '/v1/agent/servers',
  '/v1/agent/schedulers',
  '/v1/status/leader',
  '/v1/jobs',
  '/v1/nodes',
  '/v1/agent/self',
  '/v1/regions',
  '/v1/metrics',
];

async function recordReplies({ api }: LoadedAgent): Promise<Record<string, BareReply>> {
  const replies: Record<string, BareReply> = {};
  for (const path of PATHS) {
    const { text, headers } = await api.request(path);
    const own = [...headers].filter(([name]) => /^(content-type|vary|x-)/.test(name));
    replies[path] = { body: text, headers: Object.fromEntries(own) };
  }
  return replies;
}

/**
 * Measures in short turns, so that other load on the machine affects all targets equally.
 * @returns microseconds per request, by path and target
 */
async function measureInTurns(targets: readonly Target[]): Promise<readonly (readonly number[])[]> {
  const series: { readonly load: WrkLoad; readonly samples: number[] }[][] = [];
  for (const path of PATHS) {
    const loads = await Promise.all(targets.map((target) => WrkLoad.start(target, path, FIRST_REQUESTS)));
    series.push(loads.map((load) => ({ load, samples: [] })));
  }
  const ours = series.flatMap((ofPath) => ofPath.slice(0, 1));
  for (let sent = 0; sent < WARM_UP_REQUESTS; ) {
    for (const { load } of ours) sent += ((await load.measure(SLICE_MS)).rate * SLICE_MS) / 1_000;
  }
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const { load, samples } of series.flat()) samples.push((await load.measure(SLICE_MS)).us);
  }
  await Promise.all(series.flat().map(({ load }) => load.stop()));
  return series.map((ofPath) => ofPath.map(({ samples }) => median(samples)));
}

function cellsOf([ours = Number.NaN, bare, nomad]: readonly number[] = []): readonly string[] {
  const beside = (theirs: number | undefined, budget: number): readonly string[] =>
    theirs === undefined
      ? ['–', '–', '–']
      : [theirs.toFixed(0), (ours / theirs).toFixed(2), budgetCell(`≤ ${budget.toFixed(2)}`, ours / theirs <= budget)];
  return [ours.toFixed(0), ...beside(nomad, BUDGETS.nomad), ...beside(bare, BUDGETS.bare)];
}

export async function measureSmallRequests({ isSecure }: { readonly isSecure: boolean }): Promise<string> {
  const [steppe, nomad] = await Promise.all([
    startLoadedAgent('Steppe', isSecure),
    hasNomad ? startLoadedAgent('Nomad', isSecure) : undefined,
  ]);
  const rows: string[][] = [];
  try {
    const { cluster } = steppe;
    const tls = cluster instanceof SecureCluster ? cluster.issueCertificate('server', '127.0.0.1') : undefined;
    const bare = { ...steppe, ...(await startBareServer({ replies: await recordReplies(steppe), tls })) };
    cluster.onStop(bare.stop);
    const costs = await measureInTurns(nomad === undefined ? [steppe, bare] : [steppe, bare, nomad]);
    for (const [n, path] of PATHS.entries()) {
      rows.push([isSecure ? `with ACLs and TLS: ${path}` : path, ...cellsOf(costs[n])]);
    }
  } finally {
    await Promise.all([steppe.stop(), nomad?.stop()]);
  }
  const columns = ['Steppe, µs', 'Nomad, µs', 'ratio', 'budget', 'bare server, µs', 'ratio to it', 'budget'];
  return table(['CPU time per request, 32 connections, agent with both roles', ...columns], rows);
}
