import { WakeableSleep } from '@steppe/runtime/internal';
import {
  createEtcdState,
  LmdbEngine,
  SingleServerLeadership,
  type EtcdStateOptions,
  type ServerState,
  type ServerStateDeps,
  type SingleServerOptions,
  type StoragePeer,
  type StoragePeers,
} from '@steppe/state';
import { storagePeerNeeded } from '@steppe/state/internal';
import type { TunnelTls } from '../supervisor/supervisor-messages.js';
import { reserveFor } from '../member/etcd-arguments.js';
import { LocalMember } from '../member/local-member.js';
import type { LocalMemberOptions } from '../member/member-options.js';
import type { KnownServer } from '../member/known-server.js';
import { DeferredState } from './deferred-state.js';
import { MembershipReconciler } from './membership-reconciler.js';
import { SingleServerState } from './single-server-state.js';
import type { MembershipRules } from './next-change.js';

export interface MemberStateOptions extends Omit<LocalMemberOptions, 'serverId' | 'expect' | 'raftMultiplier'> {
  /** Directory of the LMDB state that a single server uses. */
  readonly singleFolder: string;
  /** Whether a single server also keeps its state in etcd, so that others can join without a restart. */
  readonly staysInEtcd: boolean;
  readonly prefix: string;
  readonly historyMs: number;
  /** Nomad's `raft_multiplier`: scales etcd's heartbeat interval and election timeout, and the lease TTL. 1 is the fastest. */
  readonly slowness: number;
}

export interface MemberStateSources {
  /** All servers of the region except this one. */
  readonly servers: () => readonly KnownServer[];
  /** Calls back when they change. */
  readonly onServersChange: (listener: () => void) => void;
  readonly tls: () => TunnelTls | undefined;
  /** Whether this server is leaving the region. */
  readonly isLeaving: () => boolean;
  readonly rules: () => MembershipRules;
  /** Tells which of two states of a region is the newcomer; `undefined` while the state is not open. */
  readonly holdings?: () => { readonly nodes: number; readonly jobs: number } | undefined;
}

/** Lease TTL in seconds, scaled by the Raft multiplier. A shorter one expires spuriously on overloaded machines. */
const LEASE_SECONDS = 3;
/** Timeout before a call fails over to the next member, in milliseconds; scaled by the Raft multiplier. */
const ATTEMPT_MS = 500;
/** How long startup waits for the existing state, in milliseconds. */
const OPEN_MS = 1_500;
/** Interval between requests for the member list at startup, in milliseconds. */
const RETRY_MS = 200;

/** Creates state that is replicated across the servers of a region, each of which runs an etcd member. */
export function createMemberState(
  options: MemberStateOptions,
  sources: MemberStateSources,
  server: SingleServerOptions,
  deps: ServerStateDeps,
): ServerState {
  const { clock, logger } = deps;
  const { prefix, historyMs, quotaBytes, slowness: raftMultiplier, singleFolder, staysInEtcd } = options;
  const servers = (): readonly KnownServer[] => sources.servers();
  const { serverId, bootstrapExpect } = server;
  const single = new SingleServerState(singleFolder, deps);
  let hasEarlierState: Promise<boolean> | undefined;
  const etcdOptions: EtcdStateOptions = {
    ...server,
    addresses: () => member.clientAddresses,
    // Calls to the other members pass through two supervisors.
    prefersFirst: true,
    prefix,
    leaseSeconds: LEASE_SECONDS * raftMultiplier,
    attemptTimeoutMs: ATTEMPT_MS * raftMultiplier,
    space: { historyMs, quotaBytes, reserveBytes: reserveFor(quotaBytes) },
  };
  const member: LocalMember = new LocalMember(
    {
      ...options,
      serverId,
      expect: bootstrapExpect,
      raftMultiplier,
    },
    {
      ...deps,
      logger: logger.named('etcd'),
      servers,
      isLeaving: sources.isLeaving,
      holdings: sources.holdings,
      tls: sources.tls,
      onChange: () => changes.endRest(),
      earlier: {
        exists: () => (hasEarlierState ??= single.exists()),
        copy: async () => {
          await single.moveTo(createEtcdState(etcdOptions, deps), clock);
          hasEarlierState = undefined;
        },
      },
    },
  );
  const changes = new MembershipReconciler({
    ...deps,
    member,
    servers: () => [{ id: serverId, name: serverId, status: 'alive', supervisorAddress: '' }, ...servers()],
    rules: sources.rules,
  });
  sources.onServersChange(() => {
    member.wake();
    changes.wake();
  });

  let isSingle = false;
  const closed = new AbortController();
  const retry = new WakeableSleep(deps);
  const prepare = async (): Promise<ServerState> => {
    await server.heldBack?.();
    if (!closed.signal.aborted) member.start();
    await member.joined;
    if (bootstrapExpect <= 1 && !staysInEtcd && (await isAlone())) {
      await single.takeFrom(createEtcdState(etcdOptions, deps), clock);
      await changes.close();
      await member.decommission();
      isSingle = true;
      return {
        engine: new LmdbEngine({ folder: singleFolder }, deps),
        leadership: new SingleServerLeadership(server, deps),
      };
    }
    const state = createEtcdState(etcdOptions, deps);
    state.leadership.onDidChange((isLeader) => changes.lead(isLeader));
    return state;
  };
  const isAlone = async (): Promise<boolean> => {
    // etcd may still be starting. Until a member answers there is no state to open, and `trouble` says why.
    while (!closed.signal.aborted) {
      const peers = await changes.list().catch(() => undefined);
      if (peers?.length === 1) return true;
      if (peers !== undefined) {
        logger.warn('the cluster has other members, so server.bootstrap_expect has no effect', {
          servers: peers.length,
        });
        break;
      }
      await retry.wait(RETRY_MS);
    }
    return false;
  };

  const { engine, leadership } = new DeferredState(
    {
      limits: { mutations: 512, bytes: 1_048_576 },
      rpcAddress: server.rpcAddress,
      openMs: () => (member.isMember ? OPEN_MS : 0),
    },
    {
      clock,
      logger,
      prepare,
      trouble: () => member.trouble,
      close: async () => {
        closed.abort();
        retry.wake();
        await changes.close();
        await member.stop({ keepsEtcd: server.heldBack?.() === undefined });
      },
    },
  );
  return { engine, leadership, peers: new PeersOrSelf(changes, () => isSingle, serverId) };
}

/** The members of the etcd cluster, or only this server while it uses LMDB. */
class PeersOrSelf implements StoragePeers {
  readonly #peers: StoragePeers;
  readonly #isSingle: () => boolean;
  readonly #serverId: string;

  constructor(peers: StoragePeers, isSingle: () => boolean, serverId: string) {
    this.#peers = peers;
    this.#isSingle = isSingle;
    this.#serverId = serverId;
  }

  async list(): Promise<readonly StoragePeer[]> {
    return this.#isSingle() ? [{ serverId: this.#serverId, isVoter: true }] : this.#peers.list();
  }

  async remove(serverId: string): Promise<void> {
    if (this.#isSingle()) throw storagePeerNeeded('it is the only server');
    await this.#peers.remove(serverId);
  }
}
