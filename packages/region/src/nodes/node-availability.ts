import type { Evaluation, Node, SchedulingEligibility } from '@steppe/domain';
import type { DrainRecord } from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import { isReady } from '@steppe/scheduler/internal';
import type { Indexed, StateReader, StateStore } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { requireIndex } from '../check-and-set.js';
import { regionError } from '../errors.js';
import { transactWithEvaluations } from '../scheduling/region-writes.js';
import { returnsEligible, withoutReturn } from './departed-nodes.js';
import { systemEvaluationsOfNode } from './node-evaluations.js';
import { putNode, type NodeEventInput } from './node-events.js';

/** Options of a drain. */
export interface DrainSpec {
  /** Milliseconds; 0 for no deadline, negative to force the drain immediately. */
  readonly deadlineMs: number;
  readonly ignoreSystemJobs: boolean;
}

export interface DrainRequest {
  /** `undefined` cancels the drain. */
  readonly spec: DrainSpec | undefined;
  /** Makes the node eligible again when its drain ends. */
  readonly markEligible: boolean;
  readonly meta: Readonly<Record<string, string>>;
  /** Whether a drain that is under way keeps its deadline. Otherwise, the deadline counts from this request. */
  readonly keepsDeadline?: boolean;
}

export interface NodeAvailabilityDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

/** A changed node, and the evaluations created for it. */
export type NodeChange = Indexed<readonly Evaluation[]>;

/** Manages the scheduling eligibility and drains of client nodes. */
export class NodeAvailability {
  readonly #deps: NodeAvailabilityDeps;

  constructor(deps: NodeAvailabilityDeps) {
    this.#deps = deps;
  }

  /** @throws NODE_NOT_FOUND, NODE_DRAINING, and what a transaction throws */
  setEligibility(nodeId: string, schedulingEligibility: SchedulingEligibility): Promise<NodeChange> {
    return changeAvailability(this.#deps, nodeId, (node) => {
      if (schedulingEligibility === 'eligible' && node.drain !== undefined) throw regionError('NODE_DRAINING');
      const message = `Node marked as ${schedulingEligibility} for scheduling`;
      return node.schedulingEligibility === schedulingEligibility && !returnsEligible(node)
        ? undefined
        : { node: { ...withoutReturn(node), schedulingEligibility }, message, subsystem: 'Cluster' };
    });
  }

  /** Makes a node ineligible after too many rejected plans. @throws NODE_NOT_FOUND, and what a transaction throws */
  keepOut(nodeId: string): Promise<NodeChange> {
    return changeAvailability(this.#deps, nodeId, (node) =>
      node.schedulingEligibility === 'ineligible'
        ? undefined
        : {
            node: { ...node, schedulingEligibility: 'ineligible' },
            message: 'Node marked as ineligible for scheduling due to multiple plan rejections',
            subsystem: 'Scheduler',
          },
    );
  }

  /** Starts, changes or cancels a drain. @throws NODE_NOT_FOUND, CAS_CONFLICT, and what a transaction throws */
  setDrain(nodeId: string, { spec, keepsDeadline, ...request }: DrainRequest, cas?: number): Promise<NodeChange> {
    const nowMs = this.#deps.clock.now();
    return changeAvailability(this.#deps, nodeId, (node) => {
      requireIndex('node', node, cas);
      if (spec === undefined) return ended(node, 'canceled', { ...request, nowMs });
      const change = draining(node, spec, { ...request, nowMs });
      if (keepsDeadline !== true || node.drain === undefined) return change;
      return { ...change, node: { ...change.node, drain: { ...node.drain, ignoreSystemJobs: spec.ignoreSystemJobs } } };
    });
  }

  /** Completes the drain of an empty node, which stays ineligible. @param confirm - runs in the transaction; default: true */
  completeDrain(nodeId: string, confirm?: (reader: StateReader) => boolean): Promise<NodeChange> {
    const nowMs = this.#deps.clock.now();
    return changeAvailability(this.#deps, nodeId, (node, reader) =>
      confirm?.(reader) === false ? undefined : ended(node, 'complete', { markEligible: false, nowMs }),
    );
  }
}

/** Stores a change, with evaluations for the system jobs of a node that has become eligible. */
export function changeAvailability(
  { state, clock, random }: NodeAvailabilityDeps,
  nodeId: string,
  change: (node: Node, reader: StateReader) => Change | undefined,
): Promise<NodeChange> {
  return transactWithEvaluations(state, (tx) => {
    const node = tx.get(NODES, nodeId);
    if (node === undefined) throw regionError('NODE_NOT_FOUND');
    const changed = change(node, tx);
    if (changed === undefined) return [];
    const { node: next, ...happening } = changed;
    const nowMs = clock.now();
    putNode(next, happening, { tx, nowMs });
    if (node.schedulingEligibility === next.schedulingEligibility || !isReady(next)) return [];
    return systemEvaluationsOfNode(tx, next, { trigger: 'node-update', nowMs, random });
  });
}

interface Change {
  readonly node: Node;
  readonly message: string;
  readonly subsystem: NodeEventInput['subsystem'];
}

/** The node with a new or changed drain. */
export function draining(
  node: Node,
  spec: DrainSpec,
  { meta, nowMs }: Pick<DrainRequest, 'meta'> & { readonly nowMs: number },
): Change {
  const startedAtMs = node.drain?.startedAtMs ?? nowMs;
  return {
    node: {
      ...node,
      schedulingEligibility: 'ineligible',
      drain: { ...spec, startedAtMs, ...(node.drain && { updatedAtMs: nowMs }) },
      lastDrain: { status: 'draining', startedAtMs, updatedAtMs: nowMs, accessorId: '', meta },
    },
    message: node.drain === undefined ? 'Node drain strategy set' : 'Node drain strategy updated',
    subsystem: 'Drain',
  };
}

interface Ending extends Partial<Pick<DrainRecord, 'meta'>> {
  readonly markEligible: boolean;
  readonly nowMs: number;
}

/** The node after its drain; `undefined` if nothing changes. */
export function ended(node: Node, status: 'canceled' | 'complete', ending: Ending): Change | undefined {
  const { drain, lastDrain, ...rest } = status === 'canceled' ? withoutReturn(node) : node;
  const { markEligible, nowMs, ...by } = ending;
  const schedulingEligibility = markEligible ? 'eligible' : node.schedulingEligibility;
  if (drain === undefined) {
    // Nomad: canceling a finished drain can still make the node eligible.
    return schedulingEligibility === node.schedulingEligibility
      ? undefined
      : {
          node: { ...withoutReturn(node), schedulingEligibility },
          message: 'Node marked as eligible for scheduling',
          subsystem: 'Cluster',
        };
  }
  const record = lastDrain ?? { startedAtMs: drain.startedAtMs, accessorId: '', meta: {} };
  return {
    node: { ...rest, schedulingEligibility, lastDrain: { ...record, ...by, status, updatedAtMs: nowMs } },
    message: status === 'complete' ? 'Node drain complete' : 'Node drain disabled',
    subsystem: 'Drain',
  };
}
