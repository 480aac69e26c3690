import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { EtcdLeadership, type EtcdLeadershipOptions } from '../../leadership/etcd-leadership.js';
import { EtcdClient, type EtcdClientOptions } from './etcd-client.js';
import { EtcdEngine } from './etcd-engine.js';
import type { EtcdSpaceOptions } from './etcd-housekeeping.js';
import { etcdKeys } from './etcd-keys.js';

export interface EtcdStateOptions extends EtcdClientOptions, EtcdLeadershipOptions {
  /** Prefix of all keys of the region, such as `/steppe/global`. Every region needs its own. */
  readonly prefix: string;
  readonly space?: EtcdSpaceOptions;
}

export interface EtcdStateDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Minimum number of commits that the log retains; values below the default of 1024 are ignored. */
  readonly logCommits?: number | undefined;
}

export interface EtcdState {
  readonly engine: EtcdEngine;
  readonly leadership: EtcdLeadership;
}

/** Creates the state and the leadership of a server whose region's state is in etcd. They depend on each other. */
export function createEtcdState(options: EtcdStateOptions, deps: EtcdStateDeps): EtcdState {
  const keys = etcdKeys(options.prefix);
  const clientDeps = { ...deps, reached: (): number => engine.clusterRevision };
  const client = new EtcdClient(options, clientDeps);
  // A separate client keeps lease renewals on time during large reads and writes.
  const leadershipClient = new EtcdClient(options, clientDeps);
  const engine: EtcdEngine = new EtcdEngine({
    ...deps,
    client,
    keys,
    fence: () => leadership.fence,
    hasLeader: () => leadership.leader() !== undefined,
    onDeposed: () => leadership.handleDeposed(),
    ...(options.space === undefined ? {} : { space: options.space }),
  });
  const leadership: EtcdLeadership = new EtcdLeadership(options, {
    ...deps,
    client: leadershipClient,
    keys,
    isStateRead: () => engine.isLoaded,
    catchUp: () => engine.catchUp(),
  });
  return { engine, leadership };
}
