// Measures what requests to the HTTP API cost: small replies and lists of 100 rows compared with a bare `node:http` server that sends
// the same bytes, and small replies and lists of 10,000 rows compared with Nomad.
import { register, restore, snapshotWith, startServer, type ListServer } from './list-servers.js';
import { hasNomad } from './products.js';
import { compare, measure, type Load, type Target } from './request-load.js';
import { startBareServer } from './start-bare-server.js';
import { budgetCell, table } from './statistics.js';

const SECONDS = 1.2;
const CONNECTIONS = 32;
const NOMAD_BUDGET = 1;
const DELAY_BUDGET_MS = 20;
const POLICY = 'agent { policy = "read" } node { policy = "read" } namespace "default" { policy = "read" }';
const PATHS = [
  '/v1/agent/health',
  '/v1/agent/members',
  '/v1/agent/self',
  '/v1/status/leader',
  '/v1/regions',
  '/v1/jobs',
  '/v1/nodes',
];
const SMALL_PATHS = ['/v1/agent/health', '/v1/agent/members', '/v1/agent/self', '/v1/metrics'];
const FEW = 100;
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

async function put(url: string, body: object, token: string): Promise<{ readonly SecretID: string }> {
  const reply = await fetch(url, { method: 'PUT', headers: { 'X-Nomad-Token': token }, body: JSON.stringify(body) });
  const text = await reply.text();
  if (reply.status !== 200) throw new Error(`${url}: ${text}`);
  return text === '' ? { SecretID: '' } : (JSON.parse(text) as { readonly SecretID: string });
}

const bootstrap = async ({ url }: ListServer): Promise<string> =>
  (await put(`${url}/v1/acl/bootstrap`, {}, '')).SecretID;

/** Fills a server, which replaces its tokens. @returns a new token that may read the measured routes */
async function fill(server: ListServer, snapshot: Buffer): Promise<string> {
  await restore(server, snapshot, await bootstrap(server));
  const root = await bootstrap(server);
  await put(`${server.url}/v1/acl/policy/reader`, { Name: 'reader', Rules: POLICY }, root);
  return (await put(`${server.url}/v1/acl/token`, { Type: 'client', Policies: ['reader'] }, root)).SecretID;
}

/** Headers that the bare server sends as well. */
const HEADERS = new Set(['content-type', 'vary', 'x-nomad-index', 'x-nomad-knownleader', 'x-nomad-lastcontact']);

async function besideBareServer(): Promise<string> {
  const server = await startServer('Steppe', { withAcls: true });
  const rows: string[][] = [];
  try {
    const headers = { 'X-Nomad-Token': await fill(server, await snapshotWith({ jobs: FEW, nodes: FEW })) };
    for (const path of PATHS) {
      const reply = await fetch(server.url + path, { headers: { ...headers, 'accept-encoding': 'identity' } });
      const sent = Object.fromEntries([...reply.headers].filter(([name]) => HEADERS.has(name)));
      const bare = await startBareServer(await reply.text(), sent);
      const [ours, theirs] = await compare(
        loadOf(() => path),
        { ...server, headers },
        { ...bare, headers },
      );
      bare.stop();
      if (ours === undefined || theirs === undefined) continue;
      const ratio = ours.us / theirs.us;
      rows.push([
        path,
        ours.us.toFixed(0),
        theirs.us.toFixed(0),
        ratio.toFixed(2),
        (ours.rate / theirs.rate).toFixed(2),
        (ours.p99 / Math.max(1, theirs.p99)).toFixed(1),
      ]);
    }
  } finally {
    await server.stop();
  }
  const head = ['CPU time per request', 'agent, µs', 'bare server, µs', 'ratio', 'requests/s, ratio', 'p99, ratio'];
  return table(head, rows);
}

/** The p99 delay of the event loop during such requests, as the agent measures it, milliseconds. */
async function loopDelayMs(target: Target, pathOf: (n: number) => string): Promise<number> {
  // The agent reports the last complete second.
  const load = measure(target, { ...loadOf(pathOf), seconds: 3 });
  await new Promise((resolve) => setTimeout(resolve, 2_200));
  const delayMs = await measuredDelayMs(target);
  await load;
  return delayMs;
}

async function measuredDelayMs({ url }: Target): Promise<number> {
  const { Gauges } = (await (await fetch(`${url}/v1/metrics`)).json()) as {
    readonly Gauges: readonly { readonly Name: string; readonly Value: number }[];
  };
  return (Gauges.find(({ Name }) => Name.endsWith('event_loop_delay_p99_seconds'))?.Value ?? Number.NaN) * 1_000;
}

async function smallBesideNomad(): Promise<string> {
  const [steppe, nomad] = [await startServer('Steppe'), await startServer('Nomad')];
  const rows: string[][] = [];
  try {
    for (const path of SMALL_PATHS) {
      const [ours = Number.NaN, theirs = Number.NaN] = (
        await compare(
          loadOf(() => path),
          steppe,
          nomad,
        )
      ).map(({ us }) => us);
      const budget = budgetCell(`≤ ${NOMAD_BUDGET.toFixed(2)}`, ours / theirs <= NOMAD_BUDGET);
      rows.push([path, ours.toFixed(0), theirs.toFixed(0), (ours / theirs).toFixed(2), budget]);
    }
  } finally {
    await Promise.all([steppe.stop(), nomad.stop()]);
  }
  return table(['CPU time per request, empty server', 'Steppe, µs', 'Nomad, µs', 'ratio', 'budget'], rows);
}

async function listsBesideNomad(): Promise<string> {
  const steppe = await startServer('Steppe');
  const nomad = hasNomad ? await startServer('Nomad') : undefined;
  const rows: string[][] = [];
  try {
    await restore(steppe, await snapshotWith({ jobs: MANY, nodes: 0 }));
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

/** The overhead over a bare server, from profiles of the agent. */
const REST =
  'What a bare server does not do is spread over many small steps: finding the route, checking the token, reading parameters, counting the request in the metrics, and looking up the encoded list. None of them takes more than 5 % of the profile.';

export async function run(): Promise<string> {
  const small = hasNomad ? [await smallBesideNomad()] : [];
  return [...small, await listsBesideNomad(), await besideBareServer(), REST].join('\n\n');
}
