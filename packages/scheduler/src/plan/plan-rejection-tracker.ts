import { errorMessage } from '@steppe/domain';
import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { SCHEDULER_METRICS } from '../metrics.js';

/** Receives nodes that reject their part of a plan. */
export interface PlanRejections {
  rejected(nodeId: string): void;
}

export interface PlanRejectionTrackerOptions {
  /** Number of rejections within the window that makes a node ineligible. */
  readonly nodeThreshold: number;
  readonly nodeWindowMs: number;
}

export interface PlanRejectionTrackerDeps {
  /** Marks a node as ineligible for scheduling. */
  readonly keepOut: (nodeId: string) => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Number of nodes tracked; the most recently rejected ones are kept. */
const MAX_NODES = 50;
/** Token bucket for marking nodes as ineligible, so that a bug cannot take out the whole region. */
const BURST = 10;
const INTERVAL_MS = (30 * 60_000) / 5;

/**
 * Marks nodes as ineligible that repeatedly reject plans: the servers' view of such a node is wrong, so placements on
 * it would never succeed.
 */
export class PlanRejectionTracker implements PlanRejections {
  readonly #options: PlanRejectionTrackerOptions;
  readonly #deps: PlanRejectionTrackerDeps;
  /** Rejection times on the monotonic clock, oldest first, by node; the most recently rejected node comes last. */
  readonly #rejections = new Map<string, number[]>();
  #tokens = BURST;
  #refilledMs: number;

  constructor(options: PlanRejectionTrackerOptions, deps: PlanRejectionTrackerDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#refilledMs = deps.clock.monotonic();
  }

  rejected(nodeId: string): void {
    const { logger, metrics, clock } = this.#deps;
    const score = this.#count(nodeId, clock.monotonic());
    metrics.setGauge(SCHEDULER_METRICS.rejectionScore, score, { node_id: nodeId });
    if (score < this.#options.nodeThreshold) return;
    if (!this.#takeToken()) {
      logger.warn('node has too many plan rejections, but the limit on marking nodes as ineligible has been reached', {
        node_id: nodeId,
        rejections: score,
      });
      return;
    }
    this.#rejections.delete(nodeId);
    logger.info('marking node as ineligible due to multiple plan rejections', { node_id: nodeId, rejections: score });
    this.#deps.keepOut(nodeId).catch((error: unknown) => {
      logger.error('failed to mark node as ineligible', { node_id: nodeId, error: errorMessage(error) });
    });
  }

  /** Number of a node's rejections within the window, including this one. */
  #count(nodeId: string, nowMs: number): number {
    const { nodeThreshold, nodeWindowMs } = this.#options;
    const recent = (this.#rejections.get(nodeId) ?? []).filter((atMs) => nowMs - atMs < nodeWindowMs);
    recent.push(nowMs);
    this.#rejections.delete(nodeId);
    // Rejections beyond the threshold add no information.
    this.#rejections.set(nodeId, recent.slice(-nodeThreshold));
    if (this.#rejections.size > MAX_NODES) {
      const [oldest] = this.#rejections.keys();
      this.#rejections.delete(oldest as string);
    }
    return recent.length;
  }

  #takeToken(): boolean {
    const nowMs = this.#deps.clock.monotonic();
    const filled = Math.floor((nowMs - this.#refilledMs) / INTERVAL_MS);
    this.#refilledMs += filled * INTERVAL_MS;
    this.#tokens = Math.min(BURST, this.#tokens + filled);
    if (this.#tokens === 0) return false;
    this.#tokens -= 1;
    return true;
  }
}
