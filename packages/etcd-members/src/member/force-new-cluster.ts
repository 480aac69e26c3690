import { sleep, type Clock } from '@steppe/runtime';
import type { Peer } from './bootstrap.js';

export interface LocalEtcd {
  readonly clock: Clock;
  /** Raft index of the local member. */
  readonly logIndex: number;
  /** Whether the local member knows a leader. */
  readonly isWorking: () => Promise<boolean>;
  /** Restarts the local member with additional arguments. */
  readonly restart: (...more: readonly string[]) => Promise<void>;
}

/** How long to wait for a quorum before recovering, in milliseconds. */
const QUORUM_TIMEOUT_MS = 8_000;
/** Timeout for etcd's start, in milliseconds. */
const START_MS = 30_000;
const CHECK_MS = 200;

/**
 * Restarts the local member as a single-member cluster with its current data, unless that would lose writes.
 * @returns why the recovery was refused; `undefined` on success
 */
export async function forceNewCluster(others: readonly Peer[], local: LocalEtcd): Promise<string | undefined> {
  const working = others.find(({ report }) => report?.cluster?.isWorking === true);
  if (working !== undefined) return `the region is healthy, and server ${working.name} belongs to it`;
  const ahead = others.find(({ report }) => (report?.cluster?.logIndex ?? 0) > local.logIndex);
  if (ahead !== undefined) return `server ${ahead.name} has newer data: run this command there`;
  if (await hasLeaderWithin(QUORUM_TIMEOUT_MS, local))
    return 'the servers have a quorum, so there is nothing to recover';
  await local.restart('--force-new-cluster=true');
  if (await hasLeaderWithin(START_MS, local)) return undefined;
  await local.restart();
  return 'etcd failed to start with the data of this server: see the agent log';
}

async function hasLeaderWithin(ms: number, { clock, isWorking }: LocalEtcd): Promise<boolean> {
  for (const until = clock.monotonic() + ms; clock.monotonic() < until; await sleep(clock, CHECK_MS)) {
    if (await isWorking()) return true;
  }
  return false;
}
