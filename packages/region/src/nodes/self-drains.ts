import type { DrainStatus, DrainStrategy, Node, NodeCredentials } from '@steppe/domain';
import { drainDeadlineMs } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { draining, type DrainSpec } from './node-availability.js';
import { putNode } from './node-events.js';
import { ownNode } from './node-secrets.js';

/** Drains that nodes request for themselves before they shut down. */
export class SelfDrains {
  readonly #state: StateStore;
  readonly #clock: Clock;

  constructor({ state, clock }: { readonly state: StateStore; readonly clock: Clock }) {
    this.#state = state;
    this.#clock = clock;
  }

  /**
   * Starts a drain, or tightens the one in progress. A node can never relax a drain that an operator started.
   * @throws NODE_NOT_FOUND, NODE_SECRET_MISMATCH, and what a transaction throws
   */
  async start(credentials: NodeCredentials, spec: DrainSpec): Promise<void> {
    await this.#state.transact((tx) => {
      const node = ownNode(tx, credentials);
      const nowMs = this.#clock.now();
      const change =
        node.drain === undefined
          ? draining(node, spec, { meta: { message: 'shutting down' }, nowMs })
          : tightened(node, node.drain, spec, nowMs);
      if (change === undefined) return;
      const { node: next, ...event } = change;
      putNode(next, event, { tx, nowMs });
    });
  }

  /** The status of the node's last drain. @throws NODE_NOT_FOUND, NODE_SECRET_MISMATCH */
  status(credentials: NodeCredentials): DrainStatus {
    const { drain, lastDrain } = ownNode(this.#state.snapshot(), credentials);
    return drain === undefined ? (lastDrain?.status ?? 'canceled') : 'draining';
  }
}

function tightened(
  node: Node,
  drain: DrainStrategy,
  spec: DrainSpec,
  nowMs: number,
): ReturnType<typeof draining> | undefined {
  const dueMs = (each: DrainStrategy): number => (each.deadlineMs < 0 ? 0 : (drainDeadlineMs(each) ?? Infinity));
  const isSooner = dueMs({ ...spec, startedAtMs: nowMs }) < dueMs(drain);
  const ignoreSystemJobs = drain.ignoreSystemJobs && spec.ignoreSystemJobs;
  if (!isSooner && ignoreSystemJobs === drain.ignoreSystemJobs) return undefined;
  const change = draining(node, { ...spec, ignoreSystemJobs }, { meta: node.lastDrain?.meta ?? {}, nowMs });
  return isSooner ? change : { ...change, node: { ...change.node, drain: { ...drain, ignoreSystemJobs } } };
}
