// Measures what it costs to stream a volume through the agents into restic and back, instead of letting restic read and write it.
import { steppePath } from '@steppe/test/kit';
import { createTempDirectory, hasRestic, hasSeaweedFs, Program, S3Server, writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { processTree, residentBytes } from './process-tree.js';
import { SecureCluster } from './secure-cluster.js';
import { table } from './statistics.js';

const PASSPHRASE = 'the passphrase of the benchmark';
const MIB = 2 ** 20;
const PROJECT = {
  'package.json': JSON.stringify({ name: 'shop', steppe: { volumes: { data: '/data' } } }),
  'server.js': `require('http').createServer((_, response) => response.end()).listen(process.env.PORT);`,
};
const NOTE =
  'One server, one node and SeaweedFS on one machine, with ACLs and TLS. The files are new and random. ' +
  'A run also checks the repository and backs up the region, and a restore also stops the app and waits until it runs again, ' +
  'which is all that the first row shows. A restore also deletes the old files. restic restores into an empty directory, which is then flushed. ' +
  'The memory is the peak of the resident memory of the program of the run and of restic together.';
const COLUMNS = [
  'Volume',
  '`backups run`',
  '`restic backup`',
  'ratio',
  'memory of the run',
  '`backups restore`',
  '`restic restore`',
  'ratio',
];
/** The number and the size of the files of each volume. */
const VOLUMES = {
  empty: [0, 0],
  '500 MiB in 50 files': [50, 10 * MIB],
  '100,000 files of 2 KiB': [100_000, 2_048],
} as const;

function fill(volume: string, [count, size]: readonly [number, number]): void {
  rmSync(join(volume, 'files'), { recursive: true, force: true });
  for (let n = 0; n < count; n += 1) {
    const directory = join(volume, 'files', `${Math.floor(n / 1_000)}`);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, `${n}`), randomBytes(size));
  }
  execFileSync('sync', ['-f', volume]);
}

async function secondsOf(program: Program, finish = (): unknown => undefined): Promise<number> {
  const startMs = performance.now();
  if ((await program.exit) !== 0) throw new Error(program.output);
  finish();
  return (performance.now() - startMs) / 1_000;
}

const compare = (own: number, alone: number): readonly string[] => [
  `${own.toFixed(1)} s`,
  `${alone.toFixed(1)} s`,
  `${(own / alone).toFixed(1)} ×`,
];

function memoryOfRun(agent: number): number {
  const isOfRun = (pid: number): boolean =>
    /^(?:restic|steppe-node backup)/.test(readFileSync(`/proc/${pid}/cmdline`, 'latin1'));
  try {
    return processTree(agent).reduce((sum, { pid }) => sum + (isOfRun(pid) ? residentBytes(pid) : 0), 0);
  } catch {
    // A process has just ended.
    return 0;
  }
}

export async function run(): Promise<string> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0 || !hasRestic || !hasSeaweedFs)
    return 'Not measured: it needs Linux, root, restic and SeaweedFS.';
  const cluster = new SecureCluster({}, { renews: true });
  const server = cluster.addServer({ name: 'server' });
  const worker = cluster.addWorker({ servers: [server.host] });
  chmodSync(dirname(worker.dataDir), 0o755);
  const s3 = await S3Server.start();
  const steppe = (...args: readonly string[]): Program => {
    const connection = { NOMAD_ADDR: server.url, NOMAD_TOKEN: server.token, NOMAD_CACERT: cluster.caFile };
    const secrets = { ...s3.credentials, STEPPE_BACKUP_PASSPHRASE: PASSPHRASE };
    return new Program(steppePath, args, { environment: { ...connection, ...secrets, HOME: createTempDirectory() } });
  };
  const restic = (...args: readonly string[]): Program => {
    const environment = { ...s3.credentials, RESTIC_PASSWORD: PASSPHRASE, RESTIC_REPOSITORY: `${s3.repository}-plain` };
    return new Program('restic', ['--no-cache', ...args], { environment, runner: [] });
  };
  const rows: string[][] = [];
  let peak = 0;
  let sampler: NodeJS.Timeout | undefined;
  try {
    await cluster.start();
    await secondsOf(steppe('deploy', writeFiles(createTempDirectory(), PROJECT)));
    const [{ ID, NodeID }] = await server.json<[{ ID: string; NodeID: string }]>('/v1/volumes?type=host');
    const { HostPath } = await server.json<{ HostPath: string }>(`/v1/volume/host/${ID}`);
    await secondsOf(steppe('backups', 'enable', `-node=${NodeID}`, s3.repository));
    await secondsOf(restic('init'));
    sampler = setInterval(() => (peak = Math.max(peak, memoryOfRun(worker.pid))), 200);
    for (const [name, files] of Object.entries(VOLUMES)) {
      fill(HostPath, files);
      peak = 0;
      const saves = compare(await secondsOf(steppe('backups', 'run')), await secondsOf(restic('backup', HostPath)));
      const target = createTempDirectory();
      const restores = compare(
        await secondsOf(steppe('backups', 'restore', '-yes', 'shop')),
        await secondsOf(restic('restore', 'latest', `--target=${target}`), () => execFileSync('sync', ['-f', target])),
      );
      rows.push([name, ...saves, `${Math.round(peak / MIB)} MiB`, ...restores]);
    }
  } finally {
    clearInterval(sampler);
    await Promise.all([cluster.stop(), s3.stop()]);
  }
  return `${table(COLUMNS, rows)}\n\n${NOTE}`;
}
