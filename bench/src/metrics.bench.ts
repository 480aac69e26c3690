// Measures how many requests for metrics a server answers per second, empty and with many jobs, compared with Nomad.
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '@steppe/testing';
import { register, restore, snapshotWith, startServer, type ListServer } from './list-servers.js';
import { hasNomad } from './products.js';
import { compare, type Load } from './request-load.js';
import { budgetCell, table } from './statistics.js';

const JOBS = 10_000;
const FORMATS = [
  ['JSON', '/v1/metrics'],
  ['Prometheus', '/v1/metrics?format=prometheus'],
] as const;

/** Rounds last several collection intervals. Large replies get fewer connections, so that Nomad's do not time out. */
const SMALL = { seconds: 2, connections: 32 };
const LARGE = { seconds: 5, connections: 4 };

async function measureRows(
  region: string,
  load: Omit<Load, 'pathOf'>,
  servers: readonly ListServer[],
): Promise<string[][]> {
  const rows: string[][] = [];
  for (const [format, path] of FORMATS) {
    const samples = await compare({ ...load, pathOf: () => path }, ...servers);
    const [ours = Number.NaN, theirs] = samples.map(({ rate }) => rate);
    const compared =
      theirs === undefined
        ? ['–', '–', '–']
        : [theirs.toFixed(1), (ours / theirs).toFixed(2), budgetCell('≥ 1.00', ours >= theirs)];
    rows.push([`${region}, ${format}`, ours.toFixed(1), ...compared]);
  }
  return rows;
}

/** Waits until a server has collected the series of the last job. */
async function waitForSeries({ url }: ListServer): Promise<void> {
  await eventually(60_000, async () => {
    await pause(1_000);
    const text = await (await fetch(`${url}/v1/metrics`)).text();
    if (!text.includes(`job-0${JOBS - 1}`)) throw new Error(`${url} does not report all jobs`);
  });
}

export async function run(): Promise<string> {
  const steppe = await startServer('Steppe', { withPrometheus: true });
  const servers = [steppe];
  try {
    const nomad = hasNomad ? await startServer('Nomad', { withPrometheus: true }) : undefined;
    if (nomad !== undefined) servers.push(nomad);
    const small = await measureRows('empty server', SMALL, servers);
    await restore(steppe, await snapshotWith({ jobs: JOBS }));
    if (nomad !== undefined) await register(nomad, JOBS);
    for (const server of servers) await waitForSeries(server);
    const large = await measureRows(`${JOBS} jobs`, LARGE, servers);
    const head = ['`GET /v1/metrics` per second', 'Steppe', 'Nomad', 'ratio', 'budget'];
    const note = hasNomad ? '' : '\n\nNomad was not measured, because it is not on `PATH`.';
    return table(head, [...small, ...large]) + note;
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
  }
}
