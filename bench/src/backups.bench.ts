// Measures what it costs to stream a volume through the agents into restic, instead of letting restic read it.
import { steppePath } from '@steppe/test/kit';
import { createTempDirectory, hasRestic, hasSeaweedFs, Program, S3Server, writeFiles } from '@steppe/testing';
import { randomBytes } from 'node:crypto';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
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
  'One server, one node and SeaweedFS on one machine, with ACLs and TLS. The volume has new, random files of 10 MiB. ' +
  'A run also backs up the region and prunes the repository, which is nearly all that the first row shows. ' +
  'Its memory is the peak of the resident memory of its program and of restic together.';

async function secondsOf(program: Program): Promise<string> {
  const startMs = performance.now();
  if ((await program.exit) !== 0) throw new Error(program.output);
  return `${((performance.now() - startMs) / 1_000).toFixed(1)} s`;
}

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
    for (const size of [0, 50, 500]) {
      for (let n = 0; n < size / 10; n += 1) writeFileSync(join(HostPath, `${n}`), randomBytes(10 * MIB));
      peak = 0;
      const own = await secondsOf(steppe('backups', 'run'));
      rows.push([`${size} MiB`, own, `${Math.round(peak / MIB)} MiB`, await secondsOf(restic('backup', HostPath))]);
    }
  } finally {
    clearInterval(sampler);
    await Promise.all([cluster.stop(), s3.stop()]);
  }
  return `${table(['Volume', '`steppe backups run`', 'its memory', '`restic backup`'], rows)}\n\n${NOTE}`;
}
