import { TimeSlicer } from '@steppe/runtime';
import type { Leadership } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { transactWithEvaluations } from '../scheduling/region-writes.js';
import { HeartbeatTimers, MAX_RETRY_MS, type HeartbeatOptions } from './heartbeat-timers.js';
import { createMissingEvaluations } from './missing-evaluations.js';
import { isDownOrDisconnected } from './node-status.js';
import { announceServices, putAwaitingRestart, putMissedHeartbeat, type StatusDeps } from './node-status-writes.js';
import { RESTART_WAIT_MS, restartNoticeOf, type PlannedRestarts } from './planned-restarts.js';
import { UnheardNodes } from './unheard-nodes.js';

interface HeartbeatMonitorDeps extends StatusDeps {
  readonly leadership: Leadership;
  readonly restarts: PlannedRestarts;
  /** Returns a log field that explains why a node has missed its heartbeats, if the cause is known. */
  readonly causeOfSilence?: (nodeId: string) => { readonly cause: string } | undefined;
  /** Called when the TTL of a node has expired, and the leader does not wait for a restart of its agent. */
  readonly onExpire: (nodeId: string) => void;
}

/** The leader's failure detector. It marks a node as down or disconnected when its heartbeats stop. */
export class HeartbeatMonitor {
  readonly #options: HeartbeatOptions;
  readonly #deps: HeartbeatMonitorDeps;
  readonly #timers: HeartbeatTimers;
  readonly #unheard: UnheardNodes;
  /** Changes with each start and stop, so that work from an earlier leadership term can tell that it is outdated. */
  #term = 0;

  constructor(options: HeartbeatOptions, deps: HeartbeatMonitorDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#timers = new HeartbeatTimers(options, { ...deps, onExpire: (nodeId) => void this.#expire(nodeId) });
    this.#unheard = new UnheardNodes(deps);
  }

  get timerCount(): number {
    return this.#timers.size;
  }

  longestTtlMs(): number {
    return this.#timers.longestTtlMs();
  }

  /** Starts a failover timer for every node, because a new leader does not know the time of their last heartbeats. */
  async start(): Promise<void> {
    const { state, clock, restarts } = this.#deps;
    const slicer = new TimeSlicer(clock);
    const term = (this.#term += 1);
    const ttlMs = Math.max(this.#options.failoverHeartbeatTtlMs, this.#timers.longestSilenceMs());
    for (const node of state.snapshot().rows(NODES)) {
      if (slicer.isOver) await slicer.next();
      if (term !== this.#term) return;
      if (node.status === 'down' || this.#timers.has(node.id)) continue;
      const notice = restartNoticeOf(node);
      if (notice === undefined || isDownOrDisconnected(node)) {
        this.#arm(node.id, ttlMs);
        this.#unheard.add(node.id);
      } else {
        restarts.begin(node.id, notice, Math.max(ttlMs, RESTART_WAIT_MS));
        this.#arm(node.id, this.#timers.longestSilenceMs());
      }
    }
    this.#unheard.markAfter(this.#timers.longestTtlMs());
    await createMissingEvaluations(this.#deps);
  }

  stop(): void {
    this.#term += 1;
    this.#timers.cancelAll();
    this.#unheard.clear();
    this.#deps.restarts.clear();
  }

  /**
   * Restarts the timer of a node after its heartbeat. A node that is down gets no timer.
   * @returns the node's new TTL, in milliseconds
   */
  renew(nodeId: string): number {
    const ttlMs = this.#timers.chooseTtlMs();
    this.#timers.cancel(nodeId);
    const isDown = this.#deps.state.snapshot().get(NODES, nodeId)?.status === 'down';
    if (!isDown) this.#arm(nodeId, ttlMs + this.#options.heartbeatGraceMs);
    return ttlMs;
  }

  /** Extends a node's timer when its call arrives, so that a slow or failed write does not mark the node down. */
  keepAliveDuringWrite(nodeId: string): void {
    const status = this.#deps.state.snapshot().get(NODES, nodeId)?.status;
    if (status === undefined || status === 'down') return;
    this.#arm(nodeId, this.#timers.longestSilenceMs() + MAX_RETRY_MS);
  }

  /** Starts a timer for a node that has none. */
  ensureTimer(nodeId: string): void {
    if (!this.#timers.has(nodeId)) this.#arm(nodeId, this.#timers.longestSilenceMs());
  }

  /** Begins to wait for a node whose agent has announced a restart or a pause. */
  expectRestart(nodeId: string, notice: string): void {
    if (this.#deps.restarts.begin(nodeId, notice)) this.#arm(nodeId, this.#timers.longestSilenceMs());
  }

  #arm(nodeId: string, delayMs: number): void {
    this.#unheard.delete(nodeId);
    this.#timers.set(nodeId, delayMs);
  }

  async #expire(nodeId: string): Promise<void> {
    const { state, leadership, logger, restarts, causeOfSilence, onExpire } = this.#deps;
    if (restarts.leftMs(nodeId) > 0) return this.#awaitRestart(nodeId);
    restarts.end(nodeId);
    onExpire(nodeId);
    const node = state.snapshot().get(NODES, nodeId);
    if (node === undefined || node.status === 'down' || !leadership.isLeader) return;
    const term = this.#term;
    logger.warn('node TTL expired', { node_id: nodeId, ...causeOfSilence?.(nodeId) });
    try {
      await transactWithEvaluations(state, (tx) =>
        // A heartbeat may have arrived while this transaction was waiting.
        this.#timers.has(nodeId) ? [] : putMissedHeartbeat(tx, nodeId, this.#deps),
      );
      announceServices(node, this.#deps);
    } catch (error) {
      logger.error('failed to mark node down', { node_id: nodeId, error: errorMessage(error) });
    }
    // The node is checked again if the write has failed, or while it is disconnected and its allocations may reconnect.
    const isDown = state.snapshot().get(NODES, nodeId)?.status === 'down';
    if (!isDown && term === this.#term && !this.#timers.has(nodeId)) this.#arm(nodeId, this.#options.minHeartbeatTtlMs);
  }

  /** Gives a node whose TTL has expired the remaining time of its planned restart. */
  async #awaitRestart(nodeId: string): Promise<void> {
    const { state, logger, restarts } = this.#deps;
    this.#arm(nodeId, restarts.leftMs(nodeId));
    const timer = this.#timers.get(nodeId);
    try {
      await state.transact((tx) => {
        // A heartbeat may have arrived while this transaction was waiting.
        if (this.#timers.get(nodeId) === timer) putAwaitingRestart(tx, nodeId, this.#deps);
      });
    } catch (error) {
      logger.warn('failed to mark node as initializing', { node_id: nodeId, error: errorMessage(error) });
    }
  }
}
