import type { Node, NodeCredentials } from '@steppe/domain';
import { drainDeadlineMs, type DrainStatus, type DrainStrategy } from '@steppe/domain/internal';
import { departureMeta, returnsEligible } from './departed-nodes.js';
import { changeAvailability, draining, ended, type NodeAvailabilityDeps, type DrainSpec } from './node-availability.js';
import { putNode } from './node-events.js';
import { ownNode } from './node-secrets.js';

/** Drains that nodes request for themselves before they shut down. */
export class SelfDrains {
  readonly #deps: NodeAvailabilityDeps;

  constructor(deps: NodeAvailabilityDeps) {
    this.#deps = deps;
  }

  /**
   * Starts a drain, or tightens the one in progress. A node can never relax a drain that an operator started.
   * @throws NODE_NOT_FOUND, NODE_SECRET_MISMATCH, and what a transaction throws
   */
  async start(credentials: NodeCredentials, spec: DrainSpec, { isLeaving = false } = {}): Promise<void> {
    await this.#deps.state.transact((tx) => {
      const node = ownNode(tx, credentials);
      const nowMs = this.#deps.clock.now();
      // `drain_on_shutdown` may follow a leave.
      const meta = isLeaving || returnsEligible(node) ? departureMeta(node) : { message: 'shutting down' };
      const change =
        node.drain === undefined ? draining(node, spec, { meta, nowMs }) : tightened(node, node.drain, spec, nowMs);
      if (change === undefined) return;
      const { node: next, ...event } = change;
      putNode(next, event, { tx, nowMs });
    });
  }

  /** Makes a node eligible again if only its own leave has made it ineligible. @throws as {@link start} */
  async rejoin(credentials: NodeCredentials): Promise<void> {
    const { state, clock } = this.#deps;
    const { id } = ownNode(state.snapshot(), credentials);
    await changeAvailability(this.#deps, id, (node) =>
      returnsEligible(node) ? ended(node, 'canceled', { markEligible: true, nowMs: clock.now() }) : undefined,
    );
  }

  /** The status of the node's last drain. @throws NODE_NOT_FOUND, NODE_SECRET_MISMATCH */
  status(credentials: NodeCredentials): DrainStatus {
    const { drain, lastDrain } = ownNode(this.#deps.state.snapshot(), credentials);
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
