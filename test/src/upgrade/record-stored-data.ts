// `node record-stored-data.js RELEASE [ARCHIVE...]`: writes its files in `test/stored-data`. Its README lists what that needs.
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { APP_NETWORK, populateApp } from './app-workload.js';
import { populateImages } from './image-workload.js';
import { populateMachine } from './machine-workload.js';
import { MANAGEMENT_TOKEN, RegionOperator } from './region-operator.js';
import { startEtcd, startRelease } from './release-agents.js';
import {
  APP_RELEASES,
  buildRelease,
  MACHINE_RELEASES,
  RELEASES,
  REMOVING_RELEASES,
  SECURE_RELEASES,
  type Release,
} from './releases.js';
import { populateRemoved } from './removal-workload.js';
import { RECORDED_MS, SecureRegion } from './secure-region.js';
import { populateSecure } from './secure-workload.js';
import { registerLongJob, templateFor } from './storage-format.js';
import {
  appArchiveOf,
  archiveOf,
  imagesArchiveOf,
  machineArchiveOf,
  removedArchiveOf,
  NEUTRAL,
  secureArchiveOf,
  snapshotOf,
  STORED_REGIONS,
  type StoredRegion,
} from './stored-regions.js';
import { populate } from './workload.js';

const INSIDE = '--in-namespaces';
const ARCHIVES = ['app', 'secure', 'lmdb', 'external-etcd', 'own-etcd', 'machine', 'removed', 'images'];

const run = (program: string, ...args: readonly string[]): void =>
  void execFileSync(program, args, { stdio: 'inherit' });

async function record(stored: StoredRegion): Promise<void> {
  const { release, engine, agents, etcd } = stored;
  const checkout = join(NEUTRAL, release);
  const region = new RegionOperator(join(NEUTRAL, `${release}-${engine}`), agents[0].host);
  mkdirSync(region.cluster.directory);
  if (etcd !== undefined) startEtcd(region.cluster, etcd);
  const joining = `\nserver_join {\nretry_join = ["${agents[0].host}"]\nretry_interval = "1s"\n}`;
  for (const [i, agent] of agents.entries()) {
    await startRelease(region.cluster, checkout, i === 0 ? agent : { ...agent, server: agent.server + joining });
  }
  await populate(region, release, checkout, 1).catch((error: unknown) => {
    for (const { program } of region.cluster.running) process.stderr.write(program.output);
    throw error;
  });
  if (stored.hasFormat2) {
    await registerLongJob(region, templateFor(engine));
    await region.settle();
    run('grep', '-rq', 'steppe-state 2', region.cluster.directory);
  }
  if (engine === 'lmdb') {
    const reply = await fetch(`${region.url}/v1/operator/snapshot`, { headers: { 'X-Nomad-Token': MANAGEMENT_TOKEN } });
    if (!reply.ok) throw new Error(await reply.text());
    writeFileSync(snapshotOf(release), Buffer.from(await reply.arrayBuffer()));
  }
  await region.cluster.stop('SIGTERM');
  // etcd reserves 64 MB for each file of its log.
  run('find', region.cluster.directory, '-name', '*.wal', '-exec', 'fallocate', '--dig-holes', '{}', ';');
  pack(region.cluster.directory, archiveOf(stored));
}

async function recordSecure(release: Release): Promise<void> {
  const directory = join(NEUTRAL, `${release}-secure`);
  await populateSecure(new SecureRegion(release, { directory, checkout: join(NEUTRAL, release), nowMs: RECORDED_MS }));
  pack(directory, secureArchiveOf(release));
}

async function recordApp(release: Release): Promise<void> {
  const directory = join(NEUTRAL, `${release}-app`);
  const checkout = join(NEUTRAL, release);
  await populateApp(new SecureRegion(release, { directory, checkout, nowMs: RECORDED_MS, network: APP_NETWORK }));
  pack(directory, appArchiveOf(release));
}

/** Packs the directory that a workload has filled. */
async function recordWith(
  release: Release,
  archive: string,
  workload: (release: Release, checkout: string, directory: string) => Promise<void>,
): Promise<void> {
  const directory = join(NEUTRAL, basename(archive, '.tar.gz'));
  await workload(release, join(NEUTRAL, release), directory);
  // Several tasks have the same large program.
  run('hardlink', '--quiet', '--ignore-time', '--minimum-size=20K', directory);
  pack(directory, archive);
}

function pack(directory: string, archive: string): void {
  // As after a reboot, no volume is mounted.
  const mounts = readFileSync('/proc/self/mounts', 'utf8').split(/\s/);
  for (const path of mounts.filter((word) => word.startsWith(`${directory}/`)).toReversed()) run('umount', path);
  const names = readdirSync(directory).filter((name) => !name.endsWith('.hcl'));
  const options = ['--sparse', '--numeric-owner', '--sort=name', '--exclude=*.tmp', '--use-compress-program=gzip -9n'];
  run('tar', '-cf', archive, '--warning=no-file-ignored', ...options, '-C', directory, ...names);
}

const chosen = RELEASES.find((release) => release === process.argv[2]);
if (chosen === undefined) throw new Error(`name one of the releases: ${RELEASES.join(', ')}`);
const archives = process.argv.slice(3).filter((word) => word !== INSIDE);
if (archives.some((name) => !ARCHIVES.includes(name))) throw new Error(`the archives are: ${ARCHIVES.join(', ')}`);
const isWanted = (name: string): boolean => archives.length === 0 || archives.includes(name);
const built = buildRelease(chosen);
if (process.argv[3] === INSIDE) {
  run('hostname', 'example');
  run('ip', 'link', 'set', 'lo', 'up');
  run('mount', '-t', 'tmpfs', 'tmpfs', NEUTRAL);
  // Agents must not find the container engines of this machine.
  run('mount', '-t', 'tmpfs', 'tmpfs', '/run');
  run('mount', '--bind', '--mkdir', built, join(NEUTRAL, chosen));
  // The tests then see a reboot on this machine too, as on any other.
  writeFileSync('/run/boot_id', `${randomUUID()}\n`);
  run('mount', '--bind', '/run/boot_id', '/proc/sys/kernel/random/boot_id');
  process.chdir(NEUTRAL);
  if (isWanted('app') && APP_RELEASES.includes(chosen)) await recordApp(chosen);
  if (isWanted('secure') && SECURE_RELEASES.includes(chosen)) await recordSecure(chosen);
  for (const stored of STORED_REGIONS.filter(({ release, engine }) => release === chosen && isWanted(engine)))
    await record(stored);
  if (isWanted('machine') && MACHINE_RELEASES.includes(chosen))
    await recordWith(chosen, machineArchiveOf(chosen), populateMachine);
  if (isWanted('removed') && REMOVING_RELEASES.includes(chosen))
    await recordWith(chosen, removedArchiveOf(chosen), populateRemoved);
  // Podman comes last, because it leaves a bridge and firewall rules.
  if (isWanted('images') && MACHINE_RELEASES.includes(chosen))
    await recordWith(chosen, imagesArchiveOf(chosen), populateImages);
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
    chosen,
    INSIDE,
    ...archives,
  );
}
