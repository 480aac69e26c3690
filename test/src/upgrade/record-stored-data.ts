// Writes `test/stored-data` with the builds of the releases. Needs root on Linux, etcd 3.4 and GNU tar.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildRelease, RELEASES } from './releases.js';
import type { StoredRegion } from './stored-regions.js';
import { archiveOf, snapshotOf, STORED_REGIONS } from './stored-regions.js';
import { MANAGEMENT_TOKEN, TestRegion } from './test-region.js';
import { populate } from './workload.js';

/** An empty file system in the namespace, so that the data names no path of this machine. */
const NEUTRAL = '/mnt';
const INSIDE = '--in-namespaces';

const run = (program: string, ...args: readonly string[]): void =>
  void execFileSync(program, args, { stdio: 'inherit' });

async function record(stored: StoredRegion): Promise<void> {
  const { release, engine, agents, etcd } = stored;
  const checkout = join(NEUTRAL, release);
  const region = new TestRegion(join(NEUTRAL, `${release}-${engine}`), agents[0].host);
  mkdirSync(region.directory);
  if (etcd !== undefined) region.startEtcd(etcd);
  const joining = `\nserver_join {\nretry_join = ["${agents[0].host}"]\nretry_interval = "1s"\n}`;
  for (const [i, agent] of agents.entries()) {
    await region.start(checkout, i === 0 ? agent : { ...agent, server: agent.server + joining });
  }
  await populate(region, release, checkout, 1);
  if (engine === 'lmdb') {
    const reply = await fetch(`${region.url}/v1/operator/snapshot`, { headers: { 'X-Nomad-Token': MANAGEMENT_TOKEN } });
    if (!reply.ok) throw new Error(await reply.text());
    writeFileSync(snapshotOf(release), Buffer.from(await reply.arrayBuffer()));
  }
  await region.stopAll('SIGTERM');
  // etcd reserves 64 MB for each file of its log.
  run('find', region.directory, '-name', '*.wal', '-exec', 'fallocate', '--dig-holes', '{}', ';');
  const directories = readdirSync(region.directory).filter((name) => !name.endsWith('.hcl'));
  const options = ['--sparse', '--numeric-owner', '--sort=name', '--exclude=*.tmp', '--use-compress-program=gzip -9n'];
  run('tar', '-cf', archiveOf(stored), ...options, '-C', region.directory, ...directories);
}

const checkouts = RELEASES.map((release) => [buildRelease(release), join(NEUTRAL, release)] as const);
if (process.argv[2] === INSIDE) {
  run('hostname', 'example');
  run('ip', 'link', 'set', 'lo', 'up');
  run('mount', '-t', 'tmpfs', 'tmpfs', NEUTRAL);
  for (const [checkout, neutral] of checkouts) run('mount', '--bind', '--mkdir', checkout, neutral);
  for (const stored of STORED_REGIONS) await record(stored);
  process.exit(0);
} else {
  const namespaces = ['--net', '--mount', '--uts', '--pid', '--fork', '--kill-child', '--mount-proc'];
  // The shell reaps the processes that agents leave behind.
  run(
    'unshare',
    ...namespaces,
    'sh',
    '-c',
    '"$@"; exit',
    'sh',
    process.execPath,
    fileURLToPath(import.meta.url),
    INSIDE,
  );
}
