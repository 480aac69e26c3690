// Measures how long an instance gets requests after its check has failed and how many requests a deployment fails, also beside
// full namespaces, and what idle WebSockets cost.
import type { BuiltAgent } from '@steppe/test/kit';
import { eventually, freePort, Program, programOnPath } from '@steppe/testing';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get as getPlain, type IncomingMessage } from 'node:http';
import { get } from 'node:https';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';
import { addFullNamespaces } from './full-shares.js';
import { measureDeployment } from './ingress-bystander.js';
import { HOST, IngressRegion, type Instance } from './ingress-region.js';
import { processTree } from './process-tree.js';
import { median, table } from './statistics.js';

const ROUNDS = 5;
const FULL_NAMESPACES = 10;
const SOCKETS = 10_000;
const LOCAL = { host: '127.0.0.1', rejectUnauthorized: false };
const UPGRADE = { connection: 'Upgrade', upgrade: 'websocket' };

/** Sends requests through both proxies, until the instance has had none for four seconds. */
async function measureRound(instance: Instance, plainPort: number): Promise<readonly number[]> {
  const paths = ['/ingress', '/plain'];
  const send = async (): Promise<void> => {
    const options = { ...LOCAL, headers: { host: HOST } };
    const requests = [get({ ...options, path: '/ingress' }), getPlain({ ...options, port: plainPort, path: '/plain' })];
    await Promise.all([
      pause(5),
      ...requests.map(async (each) => ((await once(each, 'response'))[0] as IncomingMessage).resume()),
    ]);
  };
  Object.assign(instance, { isFailing: false, failedMs: undefined }).lastMs.clear();
  await eventually(async () => {
    await send();
    if (!paths.every((path) => instance.lastMs.has(path))) throw new Error('a proxy does not use the instance');
  });
  // Neither proxy may still be throttled by the last change.
  await pause(5_000);
  instance.isFailing = true;
  const lastOf = (path: string): number => instance.lastMs.get(path) ?? 0;
  do await send();
  while (instance.failedMs === undefined || performance.now() - Math.max(...paths.map(lastOf)) < 4_000);
  const { failedMs } = instance;
  return paths.map((path) => lastOf(path) - failedMs);
}

function readSize(worker: BuiltAgent, mark: string, field: string): string {
  const sizes = processTree(worker.pid)
    .filter(({ pid }) => readFileSync(`/proc/${pid}/cmdline`, 'latin1').includes(mark))
    .map(({ pid }) => readFileSync(`/proc/${pid}/status`, 'latin1').split(`${field}:`)[1] ?? '0')
    .map((rest) => Number.parseInt(rest, 10));
  return `${Math.round(Math.max(...sizes) / 1_024)} MiB`;
}

const readMemory = (worker: BuiltAgent): readonly string[] =>
  ['entryPoints.websecure', 'controller'].map((mark) => readSize(worker, mark, 'RssAnon'));

/** A controller that was killed for its memory would look small. */
async function requireNoRestart(server: BuiltAgent): Promise<void> {
  const allocations = await server.json('/v1/job/steppe-ingress/allocations?namespace=steppe-ingress');
  if (/"Restarts":[1-9]/.test(JSON.stringify(allocations))) throw new Error('a task of the ingress has restarted');
}

async function measureSockets(worker: BuiltAgent): Promise<string> {
  const options = { ...LOCAL, secureContext: createSecureContext(), headers: { ...UPGRADE, host: HOST } };
  const sockets: Duplex[] = [];
  const rows: string[][] = [];
  // Each takes two descriptors, here and in the proxy.
  const limit = Number(/open files +(\d+)/.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1]);
  try {
    for (const count of [0, SOCKETS / 10, Math.min(SOCKETS, 100 * Math.floor(limit / 200) - 200)]) {
      while (sockets.length < count) {
        const requests = Array.from({ length: 20 }, () => get(options));
        for (const [, socket] of await Promise.all(
          requests.map((each) => once(each, 'upgrade', { signal: AbortSignal.timeout(60_000) })),
        ))
          sockets.push((socket as Duplex).on('error', () => undefined).resume());
      }
      await pause(count);
      rows.push([`${count} WebSockets`, `${sockets.filter((each) => each.readable).length}`, ...readMemory(worker)]);
    }
  } finally {
    for (const each of sockets) each.destroy();
  }
  return table(['Idle connections', 'still open', 'proxy', 'controller'], rows);
}

const NOTE =
  `Time from the reply to the first failed check until the last request that reaches that instance, in ${ROUNDS} rounds. Each app has two instances, on one ` +
  'node, without TLS or ACLs between the agents. The baseline is a Traefik that watches the same tags on a server with `only_healthy`. Memory is anonymous RSS, with the default settings. The limit on open files can lower the last count.';

export async function run(): Promise<string> {
  const traefik = programOnPath('traefik');
  if (traefik === undefined || process.getuid?.() !== 0) return 'Not measured: it needs root and `traefik`.';
  const region = new IngressRegion(traefik);
  const { server, worker, instances } = region;
  let plain: Program | undefined;
  try {
    await region.start();
    const port = await freePort();
    const provider = [`endpoint.address=${server.url}`, 'watch=true', 'exposedByDefault=false'].map(
      (each) => `--providers.nomad.${each}`,
    );
    plain = new Program(
      traefik,
      ['--global.checkNewVersion=false', `--entryPoints.web.address=127.0.0.1:${port}`, ...provider],
      { runner: [] },
    );
    const rows: string[][] = [];
    const deployments: string[][] = [];
    const addRow = async (name: string): Promise<void> => {
      const rounds: (readonly number[])[] = [];
      for (const first of instances.slice(0, 1))
        while (rounds.length < ROUNDS) rounds.push(await measureRound(first, port));
      const times = [0, 1].map((at) => rounds.map((each) => each[at] ?? 0));
      rows.push([
        name,
        ...times.flatMap((all) => [median(all), Math.max(...all)]).map((ms) => `${ms.toFixed(0)} ms`),
        ...['RssAnon', 'VmHWM'].map((field) => readSize(worker, 'controller', field)),
      ]);
      deployments.push([name, ...(await measureDeployment(server))]);
    };
    for (const apps of [10, 100]) {
      await region.fill(apps);
      await addRow(`${apps} apps`);
    }
    const sockets = await measureSockets(worker);
    const filling = await addFullNamespaces(server, FULL_NAMESPACES);
    await addRow(`100 apps and ${FULL_NAMESPACES} full namespaces`);
    await requireNoRestart(server);
    return [
      table(['Apps', 'ingress', 'its slowest', 'Traefik alone', 'the slowest of that', 'controller', 'its peak'], rows),
      table(['A deployment beside', 'requests', 'failed', 'duration'], deployments),
      sockets,
      `${NOTE} ${filling} The baseline does not watch them. The peak includes mapped files.`,
    ].join('\n\n');
  } finally {
    plain?.kill('SIGKILL');
    await region.stop();
  }
}
