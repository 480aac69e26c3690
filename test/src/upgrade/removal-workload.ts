// What a server stores from 0.6.0 on if it returns after its removal.
import { eventually } from '@steppe/testing';
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { MANAGEMENT_TOKEN, RegionOperator } from './region-operator.js';
import { startEtcd, startRelease, type AgentPlan } from './release-agents.js';
import type { Release } from './releases.js';
import { storedHost } from './stored-regions.js';

const host = (release: Release, n: number): string => storedHost(release, 7, n);

const etcdOf = (release: Release): string => host(release, 9);

/** The second is removed. */
export const serverOf = (release: Release, n: 1 | 2): AgentPlan => ({
  name: `s${n}`,
  host: host(release, n),
  server: `state {\nengine = "etcd"\netcd {\naddresses = ["${etcdOf(release)}:2379"]\n}\n}
    server_join {\nretry_join = ["${host(release, 1)}"]\nretry_interval = "1s"\n}`,
});

/** Leaves only the data directory of the removed server. */
export async function populateRemoved(release: Release, checkout: string, directory: string): Promise<void> {
  mkdirSync(directory);
  const region = new RegionOperator(directory, host(release, 1));
  startEtcd(region.cluster, etcdOf(release));
  await startRelease(region.cluster, checkout, serverOf(release, 1));
  await region.bootstrapAcl(MANAGEMENT_TOKEN);
  const removed = await startRelease(region.cluster, checkout, serverOf(release, 2));
  await region.until<{ Members: readonly unknown[] }>('/v1/agent/members', ({ Members }) => Members.length === 2);
  await removed.powerOff();
  // The command refuses until gossip has noticed the failure.
  await eventually(() => region.cli(checkout, ['machine', 'remove', '-yes', removed.name]));
  removed.spawn();
  await eventually(() => assert.ok(existsSync(join(removed.dataDir, 'server/removed')), removed.program.output));
  await region.cluster.stop('SIGTERM');
  for (const name of ['etcd', 's1']) rmSync(join(directory, name), { recursive: true });
}
