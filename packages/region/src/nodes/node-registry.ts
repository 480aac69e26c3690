import type { Evaluation, HeartbeatReply, Node, NodeCredentials, NodeRegistration } from '@steppe/domain';
import {
  isUnheard,
  MAX_TERMS,
  RESTART_NOTICE,
  type MachineClaim,
  type RestartGrant,
  type RestartLoss,
} from '@steppe/domain/internal';
import type { Clock, Logger, Phase, Random, Startable } from '@steppe/runtime';
import type { Leadership, StateReader, StateStore, StateTransaction } from '@steppe/state';
import { NODE_SECRETS, NODES } from '@steppe/state/internal';
import { isSteppeError, SteppeError, type Secret } from '@steppe/values';
import { ensureRegionIdentity, regionIdentity, stampFor } from '../backups/region-identity.js';
import type { RegionLineage } from '../backups/region-lineage.js';
import { transactWithEvaluations } from '../scheduling/region-writes.js';
import { HeartbeatMonitor } from './heartbeat-monitor.js';
import { heartbeatReply } from './heartbeat-reply.js';
import { HeartbeatStagger } from './heartbeat-stagger.js';
import { clusterEvent, putNode } from './node-events.js';
import { NodeHolders, storeMachine } from './node-holders.js';
import { putRegistration, validateRegistration } from './node-registration.js';
import { bindSecret, hasNodeSecret, ownNode, requireNodeSecret } from './node-secrets.js';
import { isDownOrDisconnected, isNodeStatus, nextStatus } from './node-status.js';
import { announceServices, putReportedStatus } from './node-status-writes.js';
import { whyOutdated } from './outdated-nodes.js';
import { PAUSE_NOTICE, PlannedRestarts, restartLosses, restartNoticeOf } from './planned-restarts.js';

export interface NodeRegistryOptions {
  /** `server.min_heartbeat_ttl`, milliseconds. */
  readonly minHeartbeatTtlMs: number;
  /** `server.max_heartbeats_per_second`. */
  readonly maxHeartbeatsPerSecond: number;
  /** `server.failover_heartbeat_ttl`, milliseconds: the least time that nodes get to find a new leader. */
  readonly failoverHeartbeatTtlMs: number;
  /** `server.heartbeat_grace`, milliseconds. */
  readonly heartbeatGraceMs: number;
  /** Whether a node pool is created when its first node registers; only in the authoritative region. Default true. */
  readonly createsNodePools?: boolean;
}

export interface NodeRegistryDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  /** @internal */
  readonly lineage?: RegionLineage;
  /** @internal */
  readonly causeOfSilence?: (nodeId: string) => { readonly cause: string } | undefined;
  /** RPC addresses of the region's servers, as reachable by clients. */
  readonly servers: () => readonly string[];
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

interface RegisterOptions {
  /** Runs in the transaction, before it writes. Throws to refuse the node; returns what is stored about its admission. */
  readonly admit?: (reader: StateReader) => Pick<Node, 'identitySigningKeyId' | 'introducedAs' | 'admission'>;
  /** Identifies the calling machine. If it is absent, a second machine with the same secret goes unnoticed. */
  readonly claim?: MachineClaim | undefined;
}

/** Answers the calls with which client nodes register, send heartbeats, and announce restarts of their agents. */
export class NodeRegistry implements Startable {
  readonly name = 'node-registry';
  readonly phase: Phase = 'work';
  readonly #options: NodeRegistryOptions;
  readonly #deps: NodeRegistryDeps;
  readonly #stagger: HeartbeatStagger;
  readonly #holders: NodeHolders;
  readonly #restarts: PlannedRestarts;
  readonly #monitor: HeartbeatMonitor;
  readonly #unlisten: (() => void)[] = [];

  constructor(options: NodeRegistryOptions, deps: NodeRegistryDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#stagger = new HeartbeatStagger(options);
    this.#restarts = new PlannedRestarts(deps.clock);
    this.#holders = new NodeHolders(deps.clock, () => this.#monitor.longestTtlMs());
    this.#monitor = new HeartbeatMonitor(options, {
      ...deps,
      restarts: this.#restarts,
      onExpire: (nodeId) => this.#holders.forget(nodeId),
    });
  }

  async start(): Promise<void> {
    const { leadership, state } = this.#deps;
    this.#holders.reset();
    this.#unlisten.push(
      leadership.onDidChange(() => this.#holders.reset()),
      leadership.onDidChange((leads) => (leads ? void this.#monitor.start() : this.#monitor.stop())),
      // A restore can bring back nodes that will never send a heartbeat.
      state.onDidCommit((commit) => void (commit === undefined && leadership.isLeader && this.#monitor.start())),
    );
    if (leadership.isLeader) void this.#monitor.start();
  }

  async stop(): Promise<void> {
    for (const unlisten of this.#unlisten.splice(0)) unlisten();
    this.#monitor.stop();
  }

  /** The number of running heartbeat timers, which is 0 unless this server is the leader. */
  get activeHeartbeats(): number {
    return this.#monitor.timerCount;
  }

  /**
   * Registers a new node, or updates a known one.
   * @throws NODE_REGISTRATION_INVALID, NODE_SECRET_MISMATCH, NODE_IN_USE, NODE_COPIED, NO_LEADER, HEARTBEAT_NOT_RESET,
   *   and what a transaction throws
   */
  async register(
    registration: NodeRegistration,
    secret: Secret,
    { admit, claim }: RegisterOptions = {},
  ): Promise<HeartbeatReply> {
    this.#requireLeader();
    const { state, clock, logger } = this.#deps;
    const { id, name } = registration;
    validateRegistration(state.snapshot(), registration, secret);
    if (hasNodeSecret(state.snapshot(), id, secret)) {
      this.#holders.refuseCopy(state.snapshot(), registration, claim);
      this.#monitor.keepAliveDuringWrite(id);
    }
    const createsNodePool = this.#options.createsNodePools !== false;
    let isNew = false;
    const { index } = await this.#writeStatus(id, (tx) => {
      const admitted = admit?.(tx);
      bindSecret(tx, id, secret);
      this.#holders.claim(tx, registration, claim);
      isNew = tx.get(NODES, id) === undefined;
      return putRegistration(tx, { registration, admitted, createsNodePool }, this.#deps);
    });
    this.#restarts.end(id);
    if (isNew) logger.info('node registered', { node_id: id, name });
    return {
      ...this.#resetHeartbeat(id, index),
      ...stampFor(state.snapshot(), id, MAX_TERMS),
      firstHeartbeatWithinMs: this.#stagger.record(clock.monotonic()),
    };
  }

  /**
   * Processes a heartbeat.
   * @param reason - why the node takes no allocations. It is stored as the description of the node's status
   * @param machine - the `id` of the claim with which the node has registered
   * @throws NODE_STATUS_INVALID, NODE_NOT_FOUND, NODE_SECRET_MISMATCH, NODE_IN_USE, NO_LEADER, HEARTBEAT_NOT_RESET,
   *   and what a transaction throws
   */
  async updateStatus(
    nodeId: string,
    secret: Secret,
    status: string,
    reason = '',
    machine?: string,
  ): Promise<HeartbeatReply> {
    this.#requireLeader();
    if (nodeId === '') throw failure('NODE_STATUS_INVALID', 'missing node ID for client status update');
    if (!isNodeStatus(status)) throw failure('NODE_STATUS_INVALID', 'invalid status for node');
    const snapshot = this.#deps.state.snapshot();
    const node = snapshot.get(NODES, nodeId);
    if (node === undefined) throw failure('NODE_NOT_FOUND', 'node not found');
    // Differs from Nomad: the node's id alone is not enough to send its heartbeat.
    requireNodeSecret(snapshot, nodeId, secret);
    this.#holders.renew(snapshot, node, machine);
    this.#restarts.recordHeartbeat(nodeId);
    const outdated = whyOutdated(node);
    const granted = outdated !== undefined && status === 'ready' ? 'initializing' : status;
    const description = this.#restarts.describe(nodeId, this.#holders.describe(nodeId, outdated ?? reason));
    // Most heartbeats change nothing and need no write.
    const isSame = nextStatus(snapshot, node, granted) === node.status && description === node.statusDescription;
    if (isSame && this.#isRecorded(snapshot, nodeId, machine)) return this.#resetHeartbeat(nodeId, 0);
    this.#monitor.keepAliveDuringWrite(nodeId);
    const { index } = await this.#writeStatus(nodeId, (tx) => {
      if (machine !== undefined) storeMachine(tx, nodeId, machine);
      return putReportedStatus(tx, { nodeId, status: granted, description }, this.#deps);
    });
    announceServices(node, this.#deps);
    return this.#resetHeartbeat(nodeId, index);
  }

  /**
   * Makes the leader wait longer than usual for a node whose agent is about to restart, until it registers again.
   * @param isPause - whether the agent only pauses, in which case a heartbeat ends the wait
   * @throws NODE_NOT_FOUND, NODE_SECRET_MISMATCH, NO_LEADER, and what a transaction throws
   * @internal
   */
  async announceRestart(credentials: NodeCredentials, isPause = false): Promise<RestartGrant> {
    this.#requireLeader();
    const { state, clock } = this.#deps;
    const snapshot = state.snapshot();
    const node = ownNode(snapshot, credentials);
    const { id } = node;
    if (isDownOrDisconnected(node)) return { waitMs: 0, index: snapshot.index };
    const notice = isPause ? PAUSE_NOTICE : RESTART_NOTICE;
    this.#monitor.expectRestart(id, notice);
    await state.transact((tx) => {
      const before = tx.get(NODES, id);
      if (before === undefined || isDownOrDisconnected(before)) return this.#restarts.end(id);
      const statusDescription = this.#restarts.describe(id, isUnheard(before) ? '' : before.statusDescription);
      const after = { ...before, statusDescription };
      const gainsNotice = restartNoticeOf(before) !== notice && restartNoticeOf(after) === notice;
      if (gainsNotice) putNode(after, clusterEvent(notice), { tx, nowMs: clock.now() });
    });
    return { waitMs: this.#restarts.leftMs(id), index: snapshot.index };
  }

  /**
   * Lists the jobs that have lost allocations on a node during the restart of its agent.
   * @param sinceIndex - the index that {@link announceRestart} has returned
   * @throws NODE_NOT_FOUND, NODE_SECRET_MISMATCH
   * @internal
   */
  findRestartLosses(credentials: NodeCredentials, sinceIndex: number): readonly RestartLoss[] {
    const snapshot = this.#deps.state.snapshot();
    return restartLosses(snapshot, ownNode(snapshot, credentials), sinceIndex);
  }

  /** Whether the state already has the node's machine, and the region's identity, which a node checks in a reply. */
  #isRecorded(reader: StateReader, nodeId: string, machine: string | undefined): boolean {
    if (machine !== undefined && machine !== reader.get(NODE_SECRETS, nodeId)?.machine) return false;
    return this.#deps.lineage?.isRecorded(reader) ?? regionIdentity(reader) !== undefined;
  }

  async #writeStatus(
    nodeId: string,
    change: (tx: StateTransaction) => readonly Evaluation[],
  ): Promise<{ readonly index: number }> {
    try {
      return await transactWithEvaluations(this.#deps.state, (tx) => {
        ensureRegionIdentity(tx, this.#deps.random);
        this.#deps.lineage?.record(tx);
        return change(tx);
      });
    } catch (error) {
      // The node may be up in the state now. Without a timer, it would stay up for ever if it did not call again.
      const mayBeWritten =
        isSteppeError(error, 'STATE_OUTCOME_UNKNOWN') || isSteppeError(error, 'STATE_STORAGE_FAILED');
      if (mayBeWritten) this.#monitor.ensureTimer(nodeId);
      throw error;
    }
  }

  /**
   * Restarts the node's heartbeat timer, and returns the reply with its new TTL.
   * @throws HEARTBEAT_NOT_RESET if leadership was lost during the write, because the new leader runs the timers then
   */
  #resetHeartbeat(nodeId: string, index: number): HeartbeatReply {
    const { leadership, servers, state } = this.#deps;
    if (!leadership.isLeader)
      throw failure('HEARTBEAT_NOT_RESET', 'failed to reset heartbeat since server is not leader');
    const heartbeatTtlMs = this.#monitor.renew(nodeId);
    this.#holders.expect(nodeId, heartbeatTtlMs);
    return heartbeatReply(state.snapshot(), nodeId, { heartbeatTtlMs, index, servers: servers() });
  }

  #requireLeader(): void {
    if (!this.#deps.leadership.isLeader) throw failure('NO_LEADER', 'No cluster leader');
  }
}

const failure = (code: string, message: string): SteppeError => new SteppeError({ code }, message);
