import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { rateLimitedLogger, TokenBucket } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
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
const RATE = { burst: 10, perSecond: 5 / (30 * 60) };

/**
 * Marks nodes as ineligible that repeatedly reject plans: the servers' view of such a node is wrong, so placements on
 * it would never succeed.
 */
export class PlanRejectionTracker implements PlanRejections {
  readonly #options: PlanRejectionTrackerOptions;
  readonly #deps: PlanRejectionTrackerDeps;
  /** Rejection times on the monotonic clock, oldest first, by node. */
  readonly #rejections = new LRUCache<string, number[]>({ max: MAX_NODES });
  readonly #budget: TokenBucket;

  constructor(options: PlanRejectionTrackerOptions, deps: PlanRejectionTrackerDeps) {
    this.#options = options;
    this.#deps = { ...deps, logger: rateLimitedLogger(deps.logger, deps.clock) };
    this.#budget = new TokenBucket(RATE, deps.clock);
  }

  rejected(nodeId: string): void {
    const { logger, metrics, clock } = this.#deps;
    const score = this.#count(nodeId, clock.monotonic());
    metrics.setGauge(SCHEDULER_METRICS.rejectionScore, score, { node_id: nodeId });
    if (score < this.#options.nodeThreshold) return;
    if (!this.#budget.tryTake()) {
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
    // Rejections beyond the threshold add no information.
    this.#rejections.set(nodeId, recent.slice(-nodeThreshold));
    return recent.length;
  }
}
