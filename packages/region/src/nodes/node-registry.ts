import {
  NODE_POOL_WIRE,
  type Evaluation,
  type HeartbeatReply,
  type Node,
  type NodeCredentials,
  type NodeRegistration,
  type NodeStatus,
} from '@steppe/domain';
import {
  hasDiskPressure,
  isTerminalAllocation,
  isUnheard,
  MAX_TERMS,
  RESTART_NOTICE,
  type MachineClaim,
  type RestartGrant,
  type RestartLoss,
} from '@steppe/domain/internal';
import {
  TimeSlicer,
  type Clock,
  type Logger,
  type Phase,
  type Random,
  type Startable,
  type Timer,
} from '@steppe/runtime';
import { ListeningTimers } from '@steppe/runtime/internal';
import { EVALUATIONS, type Leadership, type StateReader, type StateStore, type StateTransaction } from '@steppe/state';
import { ALLOCATIONS, jobKey, NODE_POOLS, NODE_SECRETS, NODES } from '@steppe/state/internal';
import { errorMessage, isSteppeError, SteppeError, type Secret } from '@steppe/values';
import { ensureRegionIdentity, regionIdentity, stampFor } from '../backups/region-identity.js';
import type { RegionLineage } from '../backups/region-lineage.js';
import { hasNodePool } from '../jobs/node-pools.js';
import { transactWithEvaluations, writeEvaluations } from '../scheduling/region-writes.js';
import { touchServicesOfNode } from '../services/node-services.js';
import { HeartbeatStagger } from './heartbeat-stagger.js';
import { evaluationFor, evaluationsOfNode, type NodeEvaluationContext } from './node-evaluations.js';
import { putNode, type NodeEventInput } from './node-events.js';
import { affectsFeasibility, computedClass } from './node-feasibility.js';
import { NodeHolders, storeMachine, withoutCopyNotice } from './node-holders.js';
import { bindSecret, hasNodeSecret, ownNode, requireNodeSecret } from './node-secrets.js';
import { mayReconnect, needsEvaluations, nextStatus } from './node-status.js';
import { whyOutdated } from './outdated-nodes.js';
import {
  PAUSE_NOTICE,
  PlannedRestarts,
  RESTART_WAIT_MS,
  restartLosses,
  restartNoticeOf,
  withoutRestartNotice,
} from './planned-restarts.js';
import { registeredNode } from './registered-node.js';
import { UnheardNodes } from './unheard-nodes.js';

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
  /** Without it, no other machine with the same secret is noticed. */
  readonly claim?: MachineClaim | undefined;
}

const STATUSES: readonly NodeStatus[] = ['initializing', 'ready', 'down', 'disconnected'];
/** The pool that contains all nodes, which nodes cannot register in. */
const ALL_POOLS = 'all';
/** How long a node may stay silent after failed heartbeats: its longest retry delay, and a call that times out. */
const MAX_RETRY_MS = 40_000;

const cluster = (message: string): NodeEventInput => ({ message, subsystem: 'Cluster' });

/** Manages client nodes on servers: accepts registrations and heartbeats, and marks nodes down when heartbeats stop. */
export class NodeRegistry implements Startable {
  readonly name = 'node-registry';
  readonly phase: Phase = 'work';
  readonly #options: NodeRegistryOptions;
  readonly #deps: NodeRegistryDeps;
  readonly #timers = new Map<string, Timer>();
  readonly #listening: ListeningTimers;
  readonly #stagger: HeartbeatStagger;
  readonly #unheard: UnheardNodes;
  readonly #holders: NodeHolders;
  readonly #restarts: PlannedRestarts;
  readonly #unlisten: (() => void)[] = [];
  /** Changes whenever leadership is gained or lost. */
  #term = 0;

  constructor(options: NodeRegistryOptions, deps: NodeRegistryDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#listening = new ListeningTimers(deps.clock, { maxRecoveryMs: MAX_RETRY_MS });
    this.#stagger = new HeartbeatStagger(options);
    this.#unheard = new UnheardNodes(deps);
    this.#restarts = new PlannedRestarts(deps.clock);
    this.#holders = new NodeHolders(deps.clock, () => this.#longestSilenceMs() - options.heartbeatGraceMs);
  }

  async start(): Promise<void> {
    const { leadership, state } = this.#deps;
    this.#holders.reset();
    this.#unlisten.push(
      leadership.onDidChange(() => this.#holders.reset()),
      leadership.onDidChange((leads) => (leads ? void this.#startFailoverTimers() : this.#cancelTimers())),
      // A restore can bring back nodes that will never send a heartbeat.
      state.onDidCommit((commit) => void (commit === undefined && leadership.isLeader && this.#startFailoverTimers())),
    );
    if (leadership.isLeader) void this.#startFailoverTimers();
  }

  async stop(): Promise<void> {
    for (const unlisten of this.#unlisten.splice(0)) unlisten();
    this.#cancelTimers();
  }

  /** @throws NODE_REGISTRATION_INVALID, NODE_SECRET_MISMATCH, NODE_IN_USE, NODE_COPIED, NO_LEADER, HEARTBEAT_NOT_RESET, and what a transaction throws */
  async register(
    registration: NodeRegistration,
    secret: Secret,
    { admit, claim }: RegisterOptions = {},
  ): Promise<HeartbeatReply> {
    this.#requireLeader();
    validate(registration, secret);
    const { state, clock } = this.#deps;
    const outdated = whyOutdated(registration);
    if (outdated !== undefined && state.snapshot().get(NODES, registration.id) === undefined)
      throw invalid('NODE_REGISTRATION_INVALID', outdated);
    if (hasNodeSecret(state.snapshot(), registration.id, secret)) {
      this.#holders.refuseCopy(state.snapshot(), registration, claim);
      this.#keepAliveDuringWrite(registration.id);
    }
    let isNew = false;
    const { index } = await this.#writeStatus(registration.id, (tx) => {
      const admitted = admit?.(tx);
      bindSecret(tx, registration.id, secret);
      this.#holders.claim(tx, registration, claim);
      const known = tx.get(NODES, registration.id);
      isNew = known === undefined;
      const nowMs = clock.now();
      const node = {
        ...registeredNode(tx, registration, known),
        ...admitted,
        statusDescription: withoutRestartNotice(known?.statusDescription ?? ''),
        statusUpdatedAt: Math.floor(nowMs / 1_000),
        computedClass: computedClass(registration),
      };
      const isWaiting = !this.#hasPool(tx, node.nodePool);
      const message = isWaiting ? 'Node registered but waiting for node pool to be created' : 'Node registered';
      // The event for the start of disk pressure comes from the status description.
      const change =
        known && hasDiskPressure(known) && !hasDiskPressure(node) ? cluster('Disk pressure has ended') : undefined;
      putNode(node, known === undefined ? cluster(message) : change, { tx, nowMs });
      return known?.status === 'ready' && affectsFeasibility(known, node) ? this.#evaluations(tx, node) : [];
    });
    this.#restarts.end(registration.id);
    if (isNew) this.#deps.logger.info('node registered', { node_id: registration.id, name: registration.name });
    return {
      ...this.#resetHeartbeat(registration.id, index),
      ...stampFor(state.snapshot(), registration.id, MAX_TERMS),
      firstHeartbeatWithinMs: this.#stagger.record(clock.monotonic()),
    };
  }

  /**
   * Processes a heartbeat.
   * @param told - why the node gets no allocations; stored as the description of its status
   * @param machine - the `id` of the claim with which it has registered
   * @throws NODE_STATUS_INVALID, NODE_NOT_FOUND, NODE_SECRET_MISMATCH, NODE_IN_USE, NO_LEADER, HEARTBEAT_NOT_RESET, and what a
   *   transaction throws
   */
  async updateStatus(
    nodeId: string,
    secret: Secret,
    status: string,
    told = '',
    machine?: string,
  ): Promise<HeartbeatReply> {
    this.#requireLeader();
    if (nodeId === '') throw invalid('NODE_STATUS_INVALID', 'missing node ID for client status update');
    if (!isNodeStatus(status)) throw invalid('NODE_STATUS_INVALID', 'invalid status for node');
    const { state } = this.#deps;
    const node = state.snapshot().get(NODES, nodeId);
    if (node === undefined) throw invalid('NODE_NOT_FOUND', 'node not found');
    // Differs from Nomad: the node's id alone is not enough to send its heartbeat.
    requireNodeSecret(state.snapshot(), nodeId, secret);
    this.#holders.renew(state.snapshot(), node, machine);
    this.#restarts.hear(nodeId);
    const outdated = whyOutdated(node);
    const granted = outdated !== undefined && status === 'ready' ? 'initializing' : status;
    const description = this.#restarts.describe(nodeId, this.#holders.describe(nodeId, outdated ?? told));
    // Most heartbeats change nothing and need no write.
    const isSame =
      nextStatus(state.snapshot(), node, granted) === node.status && description === node.statusDescription;
    if (isSame && this.#isRecorded(state.snapshot(), nodeId, machine)) return this.#resetHeartbeat(nodeId, 0);
    this.#keepAliveDuringWrite(nodeId);
    const { index } = await this.#writeStatus(nodeId, (tx) => {
      if (machine !== undefined) storeMachine(tx, nodeId, machine);
      const before = tx.get(NODES, nodeId);
      if (before === undefined) return [];
      const next = nextStatus(tx, before, granted);
      const isBack = before.status === 'down' && next === 'ready';
      const newDescription = description === before.statusDescription ? '' : description;
      const message = isBack ? 'Node reregistered by heartbeat' : newDescription;
      return this.#setStatus(tx, { ...before, statusDescription: description }, { status: next, message });
    });
    this.#announceServices(node);
    return this.#resetHeartbeat(nodeId, index);
  }

  /**
   * Waits longer than usual for a node whose agent is about to restart, until it registers again.
   * @param isPause - whether the agent only stands still, so that a heartbeat ends the wait
   * @throws NODE_NOT_FOUND, NODE_SECRET_MISMATCH, NO_LEADER, and what a transaction throws
   * @internal
   */
  async announceRestart(credentials: NodeCredentials, isPause = false): Promise<RestartGrant> {
    this.#requireLeader();
    const { state, clock } = this.#deps;
    const snapshot = state.snapshot();
    const node = ownNode(snapshot, credentials);
    const { id } = node;
    if (isGone(node)) return { waitMs: 0, index: snapshot.index };
    const notice = isPause ? PAUSE_NOTICE : RESTART_NOTICE;
    if (this.#restarts.begin(id, notice)) this.#arm(id, this.#longestSilenceMs());
    await state.transact((tx) => {
      const before = tx.get(NODES, id);
      if (before === undefined || isGone(before)) return this.#restarts.end(id);
      const statusDescription = this.#restarts.describe(id, isUnheard(before) ? '' : before.statusDescription);
      if (restartNoticeOf(before) === notice || restartNoticeOf({ ...before, statusDescription }) !== notice) return;
      putNode({ ...before, statusDescription }, cluster(notice), { tx, nowMs: clock.now() });
    });
    return { waitMs: this.#restarts.leftMs(id), index: snapshot.index };
  }

  /**
   * @param sinceIndex - that of {@link announceRestart}
   * @throws NODE_NOT_FOUND, NODE_SECRET_MISMATCH
   * @internal
   */
  findRestartLosses(credentials: NodeCredentials, sinceIndex: number): readonly RestartLoss[] {
    const snapshot = this.#deps.state.snapshot();
    return restartLosses(snapshot, ownNode(snapshot, credentials), sinceIndex);
  }

  /** Whether the state has all that a node checks in a reply. */
  #isRecorded(reader: StateReader, nodeId: string, machine: string | undefined): boolean {
    if (machine !== undefined && machine !== reader.get(NODE_SECRETS, nodeId)?.machine) return false;
    return this.#deps.lineage?.isRecorded(reader) ?? regionIdentity(reader) !== undefined;
  }

  /** A node has been heard when its call arrives, even if the write for it is slow or fails. */
  #keepAliveDuringWrite(nodeId: string): void {
    const status = this.#deps.state.snapshot().get(NODES, nodeId)?.status;
    if (status === undefined || status === 'down') return;
    this.#arm(nodeId, this.#longestSilenceMs() + MAX_RETRY_MS);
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
      // The node may be up in the state now, and would stay so for ever if it did not call again.
      const mayBeWritten =
        isSteppeError(error, 'STATE_OUTCOME_UNKNOWN') || isSteppeError(error, 'STATE_STORAGE_FAILED');
      if (mayBeWritten && !this.#timers.has(nodeId)) this.#arm(nodeId, this.#longestSilenceMs());
      throw error;
    }
  }

  /** TTLs are between one and two times this. */
  #baseTtlMs(nodeCount: number): number {
    const { minHeartbeatTtlMs, maxHeartbeatsPerSecond } = this.#options;
    return Math.max(minHeartbeatTtlMs, (nodeCount / maxHeartbeatsPerSecond) * 1_000);
  }

  /** The longest TTL that any leader may have granted, and its grace. */
  #longestSilenceMs(): number {
    return 2 * this.#baseTtlMs(this.#deps.state.snapshot().count(NODES)) + this.#options.heartbeatGraceMs;
  }

  /**
   * Restarts the node's heartbeat timer.
   * @throws HEARTBEAT_NOT_RESET if leadership was lost after the write, so that no timer runs
   */
  #resetHeartbeat(nodeId: string, index: number): HeartbeatReply {
    // Leadership may have been lost during the write; the new leader runs the timers then.
    if (!this.#deps.leadership.isLeader) {
      throw invalid('HEARTBEAT_NOT_RESET', 'failed to reset heartbeat since server is not leader');
    }
    const base = this.#baseTtlMs(this.#timers.size);
    const heartbeatTtlMs = Math.round(base + this.#deps.random.next() * base);
    this.#timers.get(nodeId)?.cancel();
    this.#timers.delete(nodeId);
    this.#holders.expect(nodeId, heartbeatTtlMs);
    const { servers, state } = this.#deps;
    const snapshot = state.snapshot();
    const node = snapshot.get(NODES, nodeId);
    if (node?.status !== 'down') this.#arm(nodeId, heartbeatTtlMs + this.#options.heartbeatGraceMs);
    const { status = 'initializing', schedulingEligibility = 'eligible' } = node ?? {};
    const nodeCount = snapshot.count(NODES);
    let allocIndex = 0;
    for (const row of snapshot.find(ALLOCATIONS, 'node', nodeId))
      allocIndex = Math.max(allocIndex, row.allocModifyIndex);
    return {
      heartbeatTtlMs,
      index,
      ...(allocIndex > 0 && { allocIndex }),
      servers: servers(),
      nodeCount,
      status,
      schedulingEligibility,
      ...stampFor(snapshot, nodeId),
    };
  }

  /** Number of running heartbeat timers; 0 unless this server is the leader. */
  get activeHeartbeats(): number {
    return this.#timers.size;
  }

  /** Starts a failover timer for every node, because a new leader does not know the time of their last heartbeats. */
  async #startFailoverTimers(): Promise<void> {
    const { state, clock } = this.#deps;
    const turns = new TimeSlicer(clock);
    const term = (this.#term += 1);
    const ttlMs = Math.max(this.#options.failoverHeartbeatTtlMs, this.#longestSilenceMs());
    for (const node of state.snapshot().rows(NODES)) {
      const { id, status } = node;
      if (turns.isOver) await turns.next();
      if (term !== this.#term) return;
      if (status === 'down' || this.#timers.has(id)) continue;
      const notice = restartNoticeOf(node);
      const isRestarting = notice !== undefined && !isGone(node);
      if (isRestarting) this.#restarts.begin(id, notice, Math.max(ttlMs, RESTART_WAIT_MS));
      this.#arm(id, isRestarting ? this.#longestSilenceMs() : ttlMs);
      if (!isRestarting) this.#unheard.add(id);
    }
    this.#unheard.markAfter(this.#longestSilenceMs() - this.#options.heartbeatGraceMs);
    await this.#createMissingEvaluations();
  }

  /** Creates evaluations that the previous leader may have failed to write after it marked a node down. */
  async #createMissingEvaluations(): Promise<void> {
    const { state, clock, logger } = this.#deps;
    const snapshot = state.snapshot();
    const turns = new TimeSlicer(clock);
    const missing: Evaluation[] = [];
    const awaited = new Set<string>();
    for (const { namespace, jobId } of snapshot.find(EVALUATIONS, 'open', 'true')) {
      if (turns.isOver) await turns.next();
      awaited.add(jobKey({ namespace, id: jobId }));
    }
    for (const node of snapshot.find(NODES, 'status', 'down')) {
      if (turns.isOver) await turns.next();
      const left = [...snapshot.find(ALLOCATIONS, 'node', node.id)].filter((each) => !isTerminalAllocation(each));
      const keys = new Map(left.map(({ namespace, jobId }) => [`${namespace}/${jobId}`, { namespace, id: jobId }]));
      for (const key of keys.values()) {
        if (!awaited.has(jobKey(key))) missing.push(evaluationFor(snapshot, node, key, this.#context()));
      }
    }
    try {
      await writeEvaluations(state, missing);
    } catch (error) {
      logger.warn('failed to write evaluations of down nodes', { error: errorMessage(error) });
    }
  }

  #arm(nodeId: string, delayMs: number): void {
    this.#unheard.delete(nodeId);
    this.#timers.get(nodeId)?.cancel();
    this.#timers.set(
      nodeId,
      this.#listening.setTimer(delayMs, () => void this.#expireHeartbeat(nodeId)),
    );
  }

  #cancelTimers(): void {
    this.#term += 1;
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
    this.#unheard.clear();
    this.#restarts.clear();
  }

  async #expireHeartbeat(nodeId: string): Promise<void> {
    this.#timers.delete(nodeId);
    if (this.#restarts.leftMs(nodeId) > 0) return this.#awaitRestart(nodeId);
    this.#restarts.end(nodeId);
    this.#holders.forget(nodeId);
    const { state, leadership, logger, clock } = this.#deps;
    const node = state.snapshot().get(NODES, nodeId);
    if (node === undefined || node.status === 'down' || !leadership.isLeader) return;
    const term = this.#term;
    logger.warn('node TTL expired', { node_id: nodeId, ...this.#deps.causeOfSilence?.(nodeId) });
    try {
      await transactWithEvaluations(state, (tx) => {
        const before = tx.get(NODES, nodeId);
        // A heartbeat may have arrived while this transaction was waiting.
        if (before === undefined || this.#timers.has(nodeId)) return [];
        const status = mayReconnect(tx, nodeId, clock.now()) ? 'disconnected' : 'down';
        if (status === before.status) return [];
        const statusDescription = isUnheard(before)
          ? ''
          : withoutRestartNotice(withoutCopyNotice(before.statusDescription));
        const missed = { ...before, statusDescription, lastMissedHeartbeatIndex: tx.index };
        return this.#setStatus(tx, missed, { status, message: 'Node heartbeat missed' });
      });
      this.#announceServices(node);
    } catch (error) {
      logger.error('failed to mark node down', { node_id: nodeId, error: errorMessage(error) });
    }
    // Checks again if the write has failed, or while the allocations of a disconnected node may reconnect.
    const isDown = state.snapshot().get(NODES, nodeId)?.status === 'down';
    if (!isDown && term === this.#term && !this.#timers.has(nodeId)) this.#arm(nodeId, this.#options.minHeartbeatTtlMs);
  }

  /** A node that would be down by now keeps its allocations and their traffic, but gets no new ones, which would wait. */
  async #awaitRestart(nodeId: string): Promise<void> {
    const { state, logger } = this.#deps;
    this.#arm(nodeId, this.#restarts.leftMs(nodeId));
    const timer = this.#timers.get(nodeId);
    try {
      await state.transact((tx) => {
        const before = tx.get(NODES, nodeId);
        // A heartbeat may have arrived while this transaction was waiting.
        if (before?.status !== 'ready' || this.#timers.get(nodeId) !== timer) return;
        const message = `Waiting for the agent to ${restartNoticeOf(before) === PAUSE_NOTICE ? 'finish its heap snapshot' : 'restart'}`;
        this.#setStatus(tx, before, { status: 'initializing', message });
      });
    } catch (error) {
      logger.warn('failed to mark node as initializing', { node_id: nodeId, error: errorMessage(error) });
    }
  }

  /** The health of a node's services depends on its status. */
  #announceServices({ id, status: before }: Node): void {
    const { state, logger } = this.#deps;
    if (before === state.snapshot().get(NODES, id)?.status) return;
    touchServicesOfNode(state, id).catch((error: unknown) => {
      logger.warn('failed to announce the health of services', { node_id: id, error: errorMessage(error) });
    });
  }

  /** Whether a node pool exists; creates it if this region may. */
  #hasPool(tx: StateTransaction, name: string): boolean {
    if (hasNodePool(tx, name)) return true;
    if (this.#options.createsNodePools === false) return false;
    tx.put(NODE_POOLS, { ...NODE_POOL_WIRE.empty, name });
    return true;
  }

  /** @returns the evaluations that the change requires */
  #setStatus(
    tx: StateTransaction,
    before: Node,
    { status, message }: { readonly status: NodeStatus; readonly message: string },
  ): readonly Evaluation[] {
    const nowMs = this.#deps.clock.now();
    const node = { ...before, status, statusUpdatedAt: Math.floor(nowMs / 1_000) };
    putNode(node, message === '' ? undefined : cluster(message), { tx, nowMs });
    return needsEvaluations(before.status, status) ? this.#evaluations(tx, node) : [];
  }

  #evaluations(tx: StateTransaction, node: Node): readonly Evaluation[] {
    return evaluationsOfNode(tx, node, this.#context());
  }

  #context(): NodeEvaluationContext {
    const { clock, random } = this.#deps;
    return { trigger: 'node-update', nowMs: clock.now(), random };
  }

  #requireLeader(): void {
    if (!this.#deps.leadership.isLeader) throw invalid('NO_LEADER', 'No cluster leader');
  }
}

function validate(node: NodeRegistration, secret: Secret): void {
  const missing = (what: string) => invalid('NODE_REGISTRATION_INVALID', `missing ${what} for client registration`);
  if (node.id === '') throw missing('node ID');
  if (node.datacenter === '') throw missing('datacenter');
  if (node.name === '') throw missing('node name');
  if (Object.keys(node.attributes).length === 0) throw missing('attributes');
  if (secret.isEmpty) throw missing('node secret ID');
  if (node.nodePool === ALL_POOLS) {
    throw invalid('NODE_REGISTRATION_INVALID', `node is not allowed to register in node pool "${ALL_POOLS}"`);
  }
}

const isGone = ({ status }: Node): boolean => status === 'down' || status === 'disconnected';

const isNodeStatus = (text: string): text is NodeStatus => (STATUSES as readonly string[]).includes(text);

const invalid = (code: string, message: string): SteppeError => new SteppeError({ code }, message);
