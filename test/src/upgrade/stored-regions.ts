import { createTempDirectory } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { RegionOperator } from './region-operator.js';
import type { AgentPlan } from './release-agents.js';
import { isSince, RELEASES, type Release } from './releases.js';

const STORED_DATA = join(root, 'test', 'stored-data');
/** Recordings use an empty file system at this path, so that the data names no directory of their machine. */
export const NEUTRAL = '/mnt';

/** A region whose data directories are in `test/stored-data`. The first agent also has a node. */
export interface StoredRegion {
  readonly release: Release;
  readonly engine: 'lmdb' | 'external-etcd' | 'own-etcd';
  readonly agents: readonly [AgentPlan, ...AgentPlan[]];
  /** Host of the external etcd. */
  readonly etcd?: string;
  /** Whether it has the jobs of `storage-format.ts`. Other regions of the same release stay at format 1. */
  readonly hasFormat2: boolean;
}

/** The data contains these addresses. `ownLoopbackHost` stays below their range. */
export const storedHost = (release: Release, region: number, n: number): string =>
  `127.${240 + RELEASES.indexOf(release)}.${region}.${n}`;

function storedRegion(release: Release, engine: StoredRegion['engine'], size: number): StoredRegion {
  const host = (n: number): string => storedHost(release, size, n);
  const etcd = engine === 'external-etcd' ? host(9) : undefined;
  const external = `state {\nengine = "etcd"\netcd {\naddresses = ["${etcd}:2379"]\nlease_ttl = "4s"\n}\n}`;
  const server = etcd === undefined ? `bootstrap_expect = ${size}` : external;
  const others = Array.from({ length: size - 1 }, (_, i) => ({ name: `s${i + 2}`, host: host(i + 2), server }));
  return {
    release,
    engine,
    hasFormat2: isSince(release, '4397b76a') && engine !== 'own-etcd',
    agents: [{ name: 's1', host: host(1), server, client: '' }, ...others],
    ...(etcd && { etcd }),
  };
}

export const STORED_REGIONS: readonly StoredRegion[] = [
  storedRegion('ae360ac', 'lmdb', 1),
  storedRegion('ae360ac', 'external-etcd', 2),
  ...RELEASES.slice(1).flatMap((release) => [
    storedRegion(release, 'lmdb', 1),
    storedRegion(release, 'external-etcd', 2),
    storedRegion(release, 'own-etcd', 3),
  ]),
];

export const archiveOf = ({ release, engine }: StoredRegion): string =>
  join(STORED_DATA, `${release}-${engine}.tar.gz`);
export const secureArchiveOf = (release: Release): string => join(STORED_DATA, `${release}-secure.tar.gz`);
export const appArchiveOf = (release: Release): string => join(STORED_DATA, `${release}-app.tar.gz`);
export const machineArchiveOf = (release: Release): string => join(STORED_DATA, `${release}-machine.tar.gz`);
export const imagesArchiveOf = (release: Release): string => join(STORED_DATA, `${release}-images.tar.gz`);
export const removedArchiveOf = (release: Release): string => join(STORED_DATA, `${release}-removed.tar.gz`);
export const snapshotOf = (release: Release): string => join(STORED_DATA, `${release}.snap`);

/** A new temporary directory, which tasks of other users can traverse. */
function createDirectory(): string {
  const directory = createTempDirectory();
  chmodSync(directory, 0o755);
  return directory;
}

export const emptyRegion = (host: string): RegionOperator => new RegionOperator(createDirectory(), host);

/** @returns a new temporary directory with the files of the archive */
export function extract(archive: string, { keepsOwners = false } = {}): string {
  const directory = createDirectory();
  execFileSync('tar', ['-xmzf', archive, keepsOwners ? '--same-owner' : '--no-same-owner', '-C', directory]);
  return directory;
}

export const unpack = (stored: StoredRegion): RegionOperator =>
  new RegionOperator(extract(archiveOf(stored)), stored.agents[0].host);
