import type { Allocation, NodeCredentials } from '@steppe/domain';
import { INGRESS_JOB, isTraefikTag, type StoredService } from '@steppe/domain/internal';
import { sleep, type Clock } from '@steppe/runtime';
import type { StateStore, WatchTarget } from '@steppe/state';
import { ALLOCATIONS, jobKey, SERVICE_INSTANCES } from '@steppe/state/internal';
import { requireNodeSecret } from '../nodes/node-secrets.js';
import { readServedNamespaces } from './ingress-policy.js';

interface IngressWaitsDeps {
  readonly state: StateStore;
  /** Asks an ingress for the index of the route table that its proxy has applied; `null` if it is unable to tell. */
  readonly readAppliedIndex: (ingress: Allocation) => Promise<number | null>;
  readonly clock: Clock;
}

const POLL_MS = 50;

const mayBeRouted = (row: StoredService | undefined): boolean =>
  row !== undefined && (row.serviceName === row.jobId || row.tags.some(isTraefikTag));

/** The instances whose changes make a new route table. */
export const ROUTED_INSTANCES: WatchTarget = {
  table: SERVICE_INSTANCES,
  mattersName: 'routed',
  matters: (before: StoredService | undefined, after: StoredService | undefined) => [before, after].some(mayBeRouted),
};

/** Lets a stopping allocation wait for the ingress. It stores nothing, so the node can repeat its call to a new leader. */
export class IngressWaits {
  readonly #deps: IngressWaitsDeps;
  /** The open question to each ingress. All callers share it, so that they cannot multiply the load on the ingress. */
  readonly #polls = new Map<string, Promise<number>>();

  constructor(deps: IngressWaitsDeps) {
    this.#deps = deps;
  }

  /**
   * Resolves when every running ingress routes by a table that has no instance of the allocation but those in `kept`.
   * Such a table also has every successor that was healthy before.
   * @throws NODE_SECRET_MISMATCH, and the reason of the signal
   */
  async untilDropped(
    node: NodeCredentials,
    query: { readonly allocId: string; readonly kept: readonly string[] },
    signal: AbortSignal,
  ): Promise<void> {
    const { state } = this.#deps;
    requireNodeSecret(state.snapshot(), node.id, node.secret);
    const allocation = state.snapshot().get(ALLOCATIONS, query.allocId);
    if (allocation?.nodeId !== node.id) return;
    const target = { ...ROUTED_INSTANCES, namespace: allocation.namespace };
    const kept = new Set(query.kept);
    // The index is fixed once the withdrawal is stored, so that later changes do not prolong the wait.
    let withdrawnAt: number | undefined;
    for (;;) {
      signal.throwIfAborted();
      const snapshot = state.snapshot();
      if (!readServedNamespaces(snapshot).includes(allocation.namespace)) return;
      const instances = [...snapshot.find(SERVICE_INSTANCES, 'allocation', allocation.id)];
      if (instances.every(({ id }) => kept.has(id))) withdrawnAt ??= state.changeIndex(target);
      const ingresses = [...snapshot.find(ALLOCATIONS, 'job', jobKey(INGRESS_JOB))];
      const polls = ingresses.filter(({ clientStatus }) => clientStatus === 'running').map((each) => this.#poll(each));
      const applied = Math.min(...(await Promise.all(polls)));
      if (applied >= (withdrawnAt ?? Infinity)) return;
      // The last change may be one that makes no new route table, so that the ingress never reaches its index.
      if (withdrawnAt !== undefined && !(await state.waitBeyond(target, applied, { timeoutMs: 0 }))) return;
    }
  }

  /** An ingress that does not answer may still route. One that is unable to tell is not waited for. */
  #poll(ingress: Allocation): Promise<number> {
    const { readAppliedIndex, clock } = this.#deps;
    const poll =
      this.#polls.get(ingress.id) ??
      sleep(clock, POLL_MS)
        .then(async () => (await readAppliedIndex(ingress)) ?? Infinity)
        .catch(() => 0)
        .finally(() => this.#polls.delete(ingress.id));
    this.#polls.set(ingress.id, poll);
    return poll;
  }
}
