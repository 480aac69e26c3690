import type { Clock, Random } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { purgeCollectedNode, removeNode } from '../nodes/admission/former-nodes.js';
import type { NodeChange } from '../nodes/node-availability.js';
import { evaluationsOfNode } from '../nodes/node-evaluations.js';
import { transactWithEvaluations } from '../scheduling/region-writes.js';

export interface NodeOperationsDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

/** Re-evaluates the jobs on a node, and purges nodes. */
export class NodeOperations {
  readonly #deps: NodeOperationsDeps;

  constructor(deps: NodeOperationsDeps) {
    this.#deps = deps;
  }

  /** @throws NODE_NOT_FOUND, and what a transaction throws */
  evaluate(nodeId: string): Promise<NodeChange> {
    return this.#change(nodeId, { purge: false });
  }

  /**
   * Deletes a node, even one that has been collected. If it still runs, it is a new node that needs a new introduction.
   * @throws NODE_NOT_FOUND, and what a transaction throws
   */
  purge(nodeId: string): Promise<NodeChange> {
    return this.#change(nodeId, { purge: true });
  }

  #change(nodeId: string, { purge }: { readonly purge: boolean }): Promise<NodeChange> {
    const { state, clock, random } = this.#deps;
    return transactWithEvaluations(state, (tx) => {
      const node = tx.get(NODES, nodeId);
      if (node === undefined && purge && purgeCollectedNode(tx, nodeId, clock.now())) return [];
      if (node === undefined) throw regionError('NODE_NOT_FOUND');
      const evaluations = evaluationsOfNode(tx, node, { trigger: 'node-update', nowMs: clock.now(), random });
      if (purge) removeNode(tx, node, { isPurge: true, nowMs: clock.now() });
      return evaluations;
    });
  }
}
