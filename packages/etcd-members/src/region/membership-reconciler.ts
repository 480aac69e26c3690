import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { Duty, retry } from '@steppe/runtime/internal';
import type { StoragePeer, StoragePeers } from '@steppe/state';
import { EtcdMembership, storagePeerNeeded, type EtcdMember, type EtcdMemberStatus } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import type { MemberReport } from '../member/bootstrap.js';
import { peerUrl, serverIdOf } from '../member/etcd-arguments.js';
import type { LocalMember } from '../member/local-member.js';
import type { KnownServer } from '../member/known-server.js';
import {
  hasQuorumWithout,
  isSettled,
  nextChange,
  type MembershipChange,
  type MembershipRules,
  type MemberView,
  type ServerView,
} from './next-change.js';

export interface MembershipReconcilerDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly member: LocalMember;
  /** All servers of the region, this one included. */
  readonly servers: () => readonly KnownServer[];
  readonly rules: () => MembershipRules;
}

const CHECK_MS = 2_000;
/** The pause while the membership is settled. Only fragmentation can grow without an event. */
const REST_MS = 30_000;
/** Smaller databases are not worth defragmenting. */
const SMALL_BYTES = 64 * 2 ** 20;
/** Backoff after a failed change, in milliseconds. */
const REFUSED_MS = 3_000;
/** etcd removes a running member only once the others have been connected for five seconds. */
const REMOVE_ATTEMPTS = 7;
const REMOVE_RETRY_MS = 1_000;

const fragmentationOf = (status: EtcdMemberStatus | undefined): number =>
  status === undefined || status.dbSize < SMALL_BYTES ? 0 : 1 - status.dbSizeInUse / status.dbSize;

/** Reconciles etcd's membership with the region's servers, and defragments members. Runs on the leader. */
export class MembershipReconciler implements StoragePeers {
  readonly #deps: MembershipReconcilerDeps;
  readonly #membership: EtcdMembership;
  readonly #duty: Duty;
  /** Condition of each server, and since when, in monotonic milliseconds. */
  readonly #since = new Map<string, { readonly condition: string; readonly atMs: number }>();
  /** The members, for as long as nothing has happened since they were found settled. */
  #settled: readonly EtcdMember[] | undefined;
  #events = 0;

  constructor(deps: MembershipReconcilerDeps) {
    this.#deps = deps;
    this.#duty = new Duty({ task: 'change etcd membership', round: () => this.#reconcile() }, deps);
    this.#membership = new EtcdMembership({ addresses: () => deps.member.clientAddresses }, deps);
  }

  /** Starts or stops the loop when leadership changes. */
  lead(isLeading: boolean): void {
    this.endRest();
    if (isLeading) this.#duty.start();
    else void this.#duty.stop();
  }

  /** Called when the servers have changed. */
  wake(): void {
    this.endRest();
    this.#duty.wake();
  }

  /** Called when the members may have changed. Elections and changes of the membership are entries of etcd's log. */
  endRest(): void {
    if (this.#settled !== undefined) this.#duty.wake();
    this.#settled = undefined;
    this.#events += 1;
  }

  async list(): Promise<readonly StoragePeer[]> {
    const members = this.#settled ?? (await this.#membership.list());
    return members.map(({ peerUrls, isLearner }) => {
      const serverId = serverIdOf(peerUrls) ?? '';
      const lastSeen = this.#deps.member.seenServers.find(({ id }) => id === serverId);
      return { serverId, isVoter: !isLearner, ...(lastSeen && { lastSeen }) };
    });
  }

  async remove(serverId: string): Promise<void> {
    const members = await this.#verifyHealth(await this.#inspectMembers(await this.#membership.list()));
    const member = members.find((each) => each.serverId === serverId);
    if (member === undefined) return;
    if (!member.isLearner && !hasQuorumWithout(members, member)) {
      throw storagePeerNeeded('the other servers would lose quorum without it');
    }
    await retry(
      {
        clock: this.#deps.clock,
        backoff: { baseMs: REMOVE_RETRY_MS, maxMs: REMOVE_RETRY_MS },
        maxAttempts: REMOVE_ATTEMPTS,
        isRetryable: (error) => errorMessage(error).includes('etcdserver: unhealthy cluster'),
      },
      () => this.#remove(member, members),
    );
  }

  async close(): Promise<void> {
    await this.#duty.stop();
    this.#membership.close();
  }

  async #reconcile(): Promise<number> {
    const events = this.#events;
    this.#settled = undefined;
    try {
      const listed = await this.#membership.list();
      const reported = await this.#inspectMembers(listed);
      const servers = await this.#listServers(reported);
      if (nextChange(reported, servers, this.#deps.rules()) === undefined) {
        if (events !== this.#events || !isSettled(reported, servers)) return CHECK_MS;
        this.#settled = listed;
        return REST_MS;
      }
      const members = await this.#verifyHealth(reported);
      const change = nextChange(members, servers, this.#deps.rules());
      if (change !== undefined) await this.#make(change, members);
      return CHECK_MS;
    } catch (error) {
      // etcd refuses changes as a matter of course while a member is down.
      this.#deps.logger.debug('failed to change etcd membership', { error: errorMessage(error) });
      return REFUSED_MS;
    }
  }

  async #make(change: MembershipChange, members: readonly MemberView[]): Promise<void> {
    const { logger } = this.#deps;
    if (change.kind === 'add') {
      await this.#membership.addLearner(peerUrl(change.serverId));
      logger.info('added the etcd member of a server', { server: change.serverId });
      return;
    }
    const { id, serverId } = change.member;
    if (change.kind === 'move-leader') {
      await this.#membership.moveLeader(this.#deps.member.addressOf(serverId ?? ''), change.successor.id);
      return;
    }
    if (change.kind === 'defragment') {
      await this.#moveLeaderAway(change.member, members);
      await this.#membership.defragment(this.#deps.member.addressOf(serverId ?? ''));
      logger.info('defragmented the etcd member of a server', { server: serverId });
      return;
    }
    if (change.kind === 'remove') {
      await this.#remove(change.member, members);
      logger.info('removed the etcd member of a server', { server: serverId, reason: change.reason });
    } else if (await this.#membership.promote(id)) {
      logger.info('promoted the etcd member of a server to voter', { server: serverId });
    }
  }

  async #remove(member: MemberView, members: readonly MemberView[]): Promise<void> {
    await this.#moveLeaderAway(member, members);
    await this.#membership.remove(member.id).finally(() => this.endRest());
  }

  /** Transfers etcd's leadership away from a member, so that the region does not have to wait for an election. */
  async #moveLeaderAway(member: MemberView, members: readonly MemberView[]): Promise<void> {
    const successor = members.find((other) => other !== member && !other.isLearner && other.isHealthy);
    if (!member.isLeading || successor === undefined) return;
    await this.#membership.moveLeader(this.#deps.member.addressOf(member.serverId ?? ''), successor.id);
  }

  #inspectMembers(members: readonly EtcdMember[]): Promise<readonly MemberView[]> {
    return Promise.all(members.map((member) => this.#inspectMember(member)));
  }

  /** A member whose disk hangs still reports its last leader, and handing it the leadership would block all writes. */
  #verifyHealth(members: readonly MemberView[]): Promise<readonly MemberView[]> {
    return Promise.all(
      members.map(async (member): Promise<MemberView> => {
        if (!member.isHealthy || member.isLearner) return member;
        const isInQuorum = await this.#membership.isInQuorum(this.#deps.member.addressOf(member.serverId ?? ''));
        return isInQuorum ? member : { ...member, isHealthy: false, isLeading: false, fragmentation: 0 };
      }),
    );
  }

  async #inspectMember({ id, name, peerUrls, isLearner }: EtcdMember): Promise<MemberView> {
    const serverId = serverIdOf(peerUrls);
    const status =
      serverId === undefined
        ? undefined
        : await this.#membership.status(this.#deps.member.addressOf(serverId)).catch(() => undefined);
    const leader = status?.leader ?? 0n;
    return {
      id,
      serverId,
      isLearner,
      hasStarted: name !== '',
      isHealthy: leader !== 0n,
      isLeading: leader === id,
      fragmentation: fragmentationOf(status),
    };
  }

  /**
   * Members whose servers gossip does not know count as failed, unless another server has seen them leave: gossip does
   * not repeat a departure to a leader that has restarted since, or has missed a prune.
   */
  async #listServers(members: readonly MemberView[]): Promise<readonly ServerView[]> {
    const servers = this.#deps.servers();
    const missing = members.flatMap(({ serverId }): KnownServer[] =>
      serverId === undefined || servers.some(({ id }) => id === serverId)
        ? []
        : [{ id: serverId, name: serverId, status: 'failed' }],
    );
    const all = [...servers, ...missing];
    const reports = await Promise.all(all.map((server) => this.#fetchReport(server)));
    const left = new Set(reports.flatMap((report) => report?.leftServers ?? []));
    return all.map((server, index) => {
      const isGone = (server.status === 'failed' && left.has(server.id)) || this.#deps.member.isForeign(reports[index]);
      const status = isGone ? 'left' : server.status;
      return this.#server({ ...server, status }, reports[index]);
    });
  }

  /** The leader reports too: it can lead through the other members while its own has to be replaced. */
  async #fetchReport({ id, status }: KnownServer): Promise<MemberReport | undefined> {
    return status === 'alive' ? this.#deps.member.report(id).catch(() => undefined) : undefined;
  }

  #server({ id, status, supervisorAddress }: KnownServer, report: MemberReport | undefined): ServerView {
    const isBlank = report !== undefined && report.cluster === undefined;
    return {
      id,
      status,
      // Only the leader runs this.
      isLeader: id === this.#deps.member.serverId,
      // A learner that never starts would block all other joins, because etcd allows only one learner at a time.
      runsMember: supervisorAddress !== undefined && report !== undefined && report.isHeldBack !== true,
      isBlank,
      sinceMs: this.#trackConditionMs(id, `${status} ${isBlank}`),
    };
  }

  #trackConditionMs(id: string, condition: string): number {
    const nowMs = this.#deps.clock.monotonic();
    const known = this.#since.get(id);
    if (known?.condition === condition) return nowMs - known.atMs;
    this.#since.set(id, { condition, atMs: nowMs });
    return 0;
  }
}
