// Measures what the counters of requests cost a proxy that is as busy as it can be.
import { COUNTER_ARGUMENTS } from '@steppe/ingress/job/internal';
import {
  createTempDirectory,
  eventually,
  freePort,
  MockServer,
  Program,
  programOnPath,
  writeFiles,
} from '@steppe/testing';
import { median, table } from './statistics.js';
import { hasWrk, WrkLoad, type WrkSample } from './wrk-load.js';

const TURNS = Number(process.env['STEPPE_BENCH_TURNS'] ?? 150);
const SAMPLE_MS = 200;
const WARM_UP = 10_000;
const BUDGET = 0.03;
/** The second proxy without counters shows the error of the method. */
const PROXIES: Readonly<Record<string, readonly string[]>> = {
  'without counters': [],
  'the same again': [],
  'with counters': COUNTER_ARGUMENTS,
};
const NOTE =
  'wrk sends requests over 32 connections with TLS to a Traefik with one router, and an empty handler of Node.js answers them on the same machine. ' +
  `The proxies take ${TURNS} turns of ${SAMPLE_MS} ms. The figures are medians, and the loss is the median of the losses within a turn. The aim is a loss below ${100 * BUDGET} %.`;

export async function run(): Promise<string> {
  const traefik = programOnPath('traefik');
  if (traefik === undefined || !hasWrk) return 'Not measured: it needs `traefik` and `wrk`.';
  const app = await MockServer.start((_, response) => response.end());
  const http = {
    routers: { app: { rule: 'PathPrefix(`/`)', service: 'app', middlewares: ['retry'], tls: {} } },
    middlewares: { retry: { retry: { attempts: 20 } } },
    services: { app: { loadBalancer: { servers: [{ url: app.url }] } } },
  };
  const directory = writeFiles(createTempDirectory(), { 'routes.yml': JSON.stringify({ http }) });
  const proxies: { name: string; program: Program; load: WrkLoad; samples: WrkSample[] }[] = [];
  try {
    for (const [name, flags] of Object.entries(PROXIES)) {
      const address = `127.0.0.1:${await freePort()}`;
      const common = ['--global.checkNewVersion=false', `--providers.file.directory=${directory}`];
      const program = new Program(traefik, [...common, `--entryPoints.web.address=${address}`, ...flags], {
        runner: [],
      });
      await eventually(async () => {
        const probe = new Program('curl', ['-skf', `https://${address}`], { runner: [] });
        if ((await probe.exit) !== 0) throw new Error(`Traefik does not serve: ${program.output}`);
      });
      const load = await WrkLoad.start({ url: `https://${address}`, pid: program.pid }, '/products/12', WARM_UP);
      proxies.push({ name, program, load, samples: [] });
    }
    for (let turn = 0; turn < TURNS; turn += 1)
      for (const { load, samples } of proxies) samples.push(await load.measure(SAMPLE_MS));
    for (const { load } of proxies) await load.stop();
  } finally {
    for (const { program } of proxies) program.kill('SIGKILL');
    await app.close();
  }
  const rows = proxies.map(({ name, samples }) => {
    const loss = median(samples.map(({ rate }, turn) => 1 - rate / (proxies[0]?.samples[turn]?.rate ?? Number.NaN)));
    const text = `${(100 * loss).toFixed(1)} %`;
    const [rate, us] = [median(samples.map((each) => each.rate)), median(samples.map((each) => each.us))];
    return [name, `${rate.toFixed(0)}/s`, `${us.toFixed(0)} µs`, loss < BUDGET ? text : `**${text}**`];
  });
  return `${table(['Proxy', 'requests', 'its CPU time for each', 'loss'], rows)}\n\n${NOTE}`;
}
