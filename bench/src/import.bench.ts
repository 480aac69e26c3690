// Measures `steppe import nomad` and its repetition, compared with only reading the same objects from Nomad.
import { steppePath } from '@steppe/test/kit';
import { eventually, Program } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import PQueue from 'p-queue';
import { register, startServer, type ListServer } from './list-servers.js';
import { hasNomad } from './products.js';
import { table } from './statistics.js';

const SIZES = [500, 5_000];
/** As many reads at a time as the command sends. */
const READERS = 16;
const WRITERS = 64;
const ISOLATION = ['--net', '--pid', '--fork', '--kill-child', 'sh', '-ec', 'ip link set lo up; exec "$@"', 'sh'];

async function send(url: string, init?: RequestInit): Promise<unknown> {
  const reply = await fetch(url, init);
  if (!reply.ok && reply.status !== 404) throw new Error(`${url}: ${await reply.text()}`);
  return reply.ok ? reply.json() : reply.text();
}

/** A tenth of the objects are jobs, and the others variables. */
async function fill(nomad: ListServer, objects: number): Promise<void> {
  const body = JSON.stringify({ Items: { password: 'x'.repeat(100) } });
  const put = (at: number): Promise<unknown> => send(`${nomad.url}/v1/var/app/${at}`, { method: 'PUT', body });
  // The first write fails until Nomad has created its root key.
  await eventually(30_000, () => put(0));
  await new PQueue({ concurrency: WRITERS }).addAll(Array.from({ length: objects * 0.9 }, (_, at) => () => put(at)));
  await register(nomad, objects * 0.1);
}

async function readAll({ url }: ListServer): Promise<void> {
  const variables = (await send(`${url}/v1/vars`)) as readonly { readonly Path: string }[];
  const jobs = (await send(`${url}/v1/jobs`)) as readonly { readonly ID: string }[];
  const paths = [
    ...variables.map(({ Path }) => `var/${Path}`),
    ...jobs.flatMap(({ ID }) => [`job/${ID}/versions`, `job/${ID}/submission?version=0`, `job/${ID}`]),
  ];
  await new PQueue({ concurrency: READERS }).addAll(paths.map((path) => () => send(`${url}/v1/${path}`)));
}

async function importAll(nomad: ListServer, steppe: ListServer): Promise<void> {
  const program = new Program(steppePath, ['import', 'nomad', `-nomad-address=${nomad.url}`, `-address=${steppe.url}`]);
  if ((await program.exit) !== 0) throw new Error(program.output);
}

async function seconds(action: () => Promise<void>): Promise<string> {
  const begun = performance.now();
  await action();
  return `${((performance.now() - begun) / 1_000).toFixed(1)} s`;
}

async function row(objects: number): Promise<readonly string[]> {
  const [nomad, steppe] = await Promise.all([startServer('Nomad'), startServer('Steppe')]);
  try {
    await fill(nomad, objects);
    const copy = (): Promise<void> => importAll(nomad, steppe);
    return [
      objects.toLocaleString('en'),
      await seconds(copy),
      await seconds(copy),
      await seconds(() => readAll(nomad)),
    ];
  } finally {
    await Promise.all([nomad.stop(), steppe.stop()]);
  }
}

async function measure(): Promise<string> {
  const rows: (readonly string[])[] = [];
  for (const objects of SIZES) rows.push(await row(objects));
  const note = 'One run each, with one server on each side. A tenth of the objects are jobs, and the others variables.';
  return `${table(['objects', 'import', 'repeated import', 'only reading from Nomad'], rows)}\n\n${note}`;
}

/** Runs in a network namespace, so that Nomad reaches nothing else. */
export async function run({ isIsolated = false } = {}): Promise<string> {
  if (isIsolated) return measure();
  if (!hasNomad || spawnSync('unshare', [...ISOLATION, 'true']).status !== 0) {
    return 'Not measured: it needs `nomad` on `PATH`, and root.';
  }
  const script = `import(${JSON.stringify(import.meta.url)}).then(({ run }) => run({ isIsolated: true })).then(console.log)`;
  const program = new Program('unshare', [...ISOLATION, process.execPath, '-e', script], { runner: [] });
  if ((await program.exit) !== 0) throw new Error(program.output);
  return program.stdout.trim();
}
