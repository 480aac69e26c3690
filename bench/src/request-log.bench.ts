// Measures what the request log costs an ingress that is as busy as it can be.
import { eventually, programOnPath } from '@steppe/testing';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { cpuMsOf, processTree } from './process-tree.js';
import { HOST, IngressRegion } from './ingress-region.js';
import { median, table } from './statistics.js';
import { hasWrk, WrkLoad, type WrkSample } from './wrk-load.js';

const TURNS = Number(process.env['STEPPE_BENCH_TURNS'] ?? 3);
const SAMPLE_MS = 5_000;
const WARM_UP = 10_000;
const BUDGET = 0.1;
const PROXY = { url: 'https://127.0.0.1', headers: { Host: HOST } };

type Sample = WrkSample & { readonly controllerUs: number };

/** The innermost process with this word in its command line. */
const findProcess = ({ worker }: IngressRegion, mark: string): number =>
  processTree(worker.pid).findLast(({ pid }) => readFileSync(`/proc/${pid}/cmdline`, 'latin1').includes(mark))?.pid ??
  0;

async function measure(region: IngressRegion, isLogged: boolean): Promise<Sample> {
  await region.enable(`-request-log=${isLogged}`);
  await eventually(async () => {
    const [response] = await once(get(PROXY.url, { headers: PROXY.headers, rejectUnauthorized: false }), 'response');
    if ((response as IncomingMessage).resume().statusCode !== 200) throw new Error('the app is not served');
  });
  const controller = findProcess(region, 'controller');
  const load = await WrkLoad.start(
    { ...PROXY, pid: findProcess(region, 'entryPoints.websecure') },
    '/products/12?page=3',
    WARM_UP,
  );
  const beforeMs = cpuMsOf(controller);
  const sample = await load.measure(SAMPLE_MS);
  const controllerUs = ((cpuMsOf(controller) - beforeMs) * 1_000) / ((sample.rate * SAMPLE_MS) / 1_000);
  await load.stop();
  return { ...sample, controllerUs };
}

async function measureRow(region: IngressRegion, apps: number): Promise<readonly string[]> {
  await region.fill(apps);
  const [off, on]: [Sample[], Sample[]] = [[], []];
  for (let turn = 0; turn < TURNS; turn += 1) {
    off.push(await measure(region, false));
    on.push(await measure(region, true));
  }
  const { text } = await region.server.command('app status', '-name=app0');
  const middle = (samples: readonly Sample[], key: keyof Sample): number => median(samples.map((each) => each[key]));
  const loss = 1 - middle(on, 'rate') / middle(off, 'rate');
  const lossText = `${(100 * loss).toFixed(0)} %`;
  return [
    `${apps}`,
    ...[off, on].map((samples) => `${middle(samples, 'rate').toFixed(0)}/s`),
    loss < BUDGET ? lossText : `**${lossText}**`,
    ...[middle(off, 'us'), middle(on, 'us'), middle(on, 'controllerUs')].map((us) => `${us.toFixed(0)} µs`),
    /Requests += \d+ .* ms$/m.test(text) ? 'yes' : 'no',
  ];
}

const TITLES = [
  'Apps',
  'without the log',
  'with it',
  'loss',
  'proxy without',
  'proxy with',
  'controller',
  'all counted',
];
const NOTE =
  `wrk sends requests for one app over 32 connections with TLS, and an empty handler of Node.js answers them on the same machine. Medians of ${TURNS} turns ` +
  `of ${SAMPLE_MS / 1_000} s. Times are CPU time for each request. The aim is a loss below ${100 * BUDGET} %.`;

export async function run(): Promise<string> {
  const traefik = programOnPath('traefik');
  if (traefik === undefined || !hasWrk || process.getuid?.() !== 0)
    return 'Not measured: it needs root, `traefik` and `wrk`.';
  const region = new IngressRegion(traefik);
  try {
    await region.start();
    const rows = [await measureRow(region, 10), await measureRow(region, 100)];
    return `${table(TITLES, rows)}\n\n${NOTE}`;
  } finally {
    await region.stop();
  }
}
