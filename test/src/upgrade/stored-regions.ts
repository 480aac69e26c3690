import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import type { Release } from './releases.js';
import { RELEASES } from './releases.js';
import type { AgentPlan } from './test-region.js';
import { TestRegion } from './test-region.js';

const STORED_DATA = join(root, 'test', 'stored-data');

/** A region whose data directories are in `test/stored-data`. The first agent also has a node. */
export interface StoredRegion {
  readonly release: Release;
  readonly engine: 'lmdb' | 'external-etcd' | 'own-etcd';
  readonly agents: readonly [AgentPlan, ...AgentPlan[]];
  /** Host of the external etcd. */
  readonly etcd?: string;
}

function storedRegion(release: Release, engine: StoredRegion['engine'], size: number): StoredRegion {
  // The data contains these addresses. `ownLoopbackHost` stays below this range.
  const host = (n: number): string => `127.${240 + RELEASES.indexOf(release)}.${size}.${n}`;
  const etcd = engine === 'external-etcd' ? host(9) : undefined;
  const external = `state {\nengine = "etcd"\netcd {\naddresses = ["${etcd}:2379"]\nlease_ttl = "4s"\n}\n}`;
  const server = etcd === undefined ? `bootstrap_expect = ${size}` : external;
  const others = Array.from({ length: size - 1 }, (_, i) => ({ name: `s${i + 2}`, host: host(i + 2), server }));
  return {
    release,
    engine,
    agents: [{ name: 's1', host: host(1), server, client: '' }, ...others],
    ...(etcd && { etcd }),
  };
}

export const STORED_REGIONS: readonly StoredRegion[] = [
  storedRegion('ae360ac', 'lmdb', 1),
  storedRegion('ae360ac', 'external-etcd', 2),
  storedRegion('4eda344e', 'lmdb', 1),
  storedRegion('4eda344e', 'external-etcd', 2),
  storedRegion('4eda344e', 'own-etcd', 3),
];

export const archiveOf = ({ release, engine }: StoredRegion): string =>
  join(STORED_DATA, `${release}-${engine}.tar.gz`);
export const snapshotOf = (release: Release): string => join(STORED_DATA, `${release}.snap`);

/** A region in a new temporary directory, which tasks of other users can traverse. */
export function emptyRegion(host: string): TestRegion {
  const directory = mkdtempSync(join(tmpdir(), 'steppe-upgrade-'));
  chmodSync(directory, 0o755);
  return new TestRegion(directory, host);
}

export function unpack(stored: StoredRegion, host = stored.agents[0].host): TestRegion {
  const region = emptyRegion(host);
  execFileSync('tar', ['-xmzf', archiveOf(stored), '--no-same-owner', '-C', region.directory]);
  return region;
}
