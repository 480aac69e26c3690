import type { Allocation, Evaluation, Node } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain/internal';
import type { BlockedEvals } from '../blocked/blocked-evals.js';
import type { EvalBroker } from '../broker/eval-broker.js';
import { volumeResource } from '../csi/claims.js';
import { isReady } from '../placement/candidate-nodes.js';

/**
 * Feeds the leader's broker and blocked evaluations from the state. Nothing else adds evaluations to them, so that a
 * new leader can rebuild them.
 */
export class EvalFeed {
  readonly #broker: EvalBroker;
  readonly #blocked: BlockedEvals;

  constructor({ broker, blocked }: { readonly broker: EvalBroker; readonly blocked: BlockedEvals }) {
    this.#broker = broker;
    this.#blocked = blocked;
  }

  /** Handles evaluations that were written to the state. */
  written(evaluations: Iterable<Evaluation>): void {
    for (const evaluation of evaluations) {
      if (evaluation.status === 'pending') this.#broker.enqueue(evaluation);
      // The worker that holds the evaluation reblocks it itself if necessary.
      else if (evaluation.status === 'blocked' && !this.#isOutstanding(evaluation)) this.#blocked.block(evaluation);
      else if (endsWaiting(evaluation)) this.#blocked.discard(evaluation.namespace, evaluation.jobId);
    }
  }

  /**
   * Loads all evaluations of the state once the server leads and the broker is enabled. Capacity may have become
   * available while there was no leader, so blocked evaluations are retried if nodes or allocations have changed since
   * their snapshot.
   * @param placementIndex - index of the newest change to nodes or allocations
   */
  restore(evaluations: Iterable<Evaluation>, placementIndex: number): void {
    for (const evaluation of evaluations) {
      if (evaluation.status === 'blocked' && evaluation.snapshotIndex < placementIndex)
        this.#broker.enqueue(evaluation);
      else if (evaluation.status === 'pending' || evaluation.status === 'blocked') this.written([evaluation]);
    }
  }

  /** Lets a system job go first on a node that has begun to take work. Call it before that room is announced. */
  announce(evaluation: Evaluation, node: (id: string) => Node | undefined): void {
    const { type, status, triggeredBy, nodeId } = evaluation;
    if (type !== 'system' || status !== 'pending' || triggeredBy !== 'node-update') return;
    const home = node(nodeId);
    if (home !== undefined && isReady(home) && this.#broker.isEnabled && !this.#isOutstanding(evaluation))
      this.#broker.opening.add(evaluation);
  }

  /** Handles new or additional capacity on a node. @param index - state index of the change */
  roomOn({ id, computedClass }: Node, index: number): void {
    this.#blocked.unblockClass(computedClass, index);
    this.#blocked.unblockNode(id);
  }

  /** Handles an allocation update from a node. @param node - the node that runs the allocation */
  reported(allocation: Allocation, node: Node, index: number): void {
    if (isClientTerminal(allocation)) this.roomOn(node, index);
  }

  /** Handles a CSI volume that has been written or deleted, or has lost a claim. */
  csiVolumeChanged(namespace: string, volumeId: string, index: number): void {
    this.#blocked.unblockResource(volumeResource(namespace, volumeId), index);
  }

  /** Handles a deleted node, for which a sysbatch job would otherwise wait for ever. */
  nodeDeleted(id: string): void {
    this.#blocked.unblockNode(id);
  }

  /** Handles a stopped or purged job, which needs no more capacity. */
  jobEnded(namespace: string, jobId: string): void {
    this.#blocked.discard(namespace, jobId);
  }

  #isOutstanding({ id }: Evaluation): boolean {
    return this.#broker.outstanding(id) !== undefined;
  }
}

const endsWaiting = ({ status, failedTgAllocs }: Evaluation): boolean =>
  status === 'complete' && Object.keys(failedTgAllocs).length === 0;

/**
 * Returns the blocked evaluations of a job that this evaluation makes obsolete, to be canceled in the same write.
 * @param others - evaluations of the same job
 */
export function obsoletedBy(evaluation: Evaluation, others: Iterable<Evaluation>): readonly Evaluation[] {
  if (!endsWaiting(evaluation)) return [];
  return [...others]
    .filter(({ id, status }) => id !== evaluation.id && status === 'blocked')
    .map((blocked) => ({
      ...blocked,
      status: 'canceled',
      statusDescription: `evaluation "${evaluation.id}" successful`,
      modifyTimeMs: evaluation.modifyTimeMs,
    }));
}
