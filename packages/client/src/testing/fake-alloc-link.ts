import type {
  AllocationIndexes,
  AllocationsQuery,
  AllocReport,
  AssignedAllocation,
  SignedIdentity,
} from '@steppe/domain';
import { sleep, type Clock } from '@steppe/runtime';
import type { AllocLink } from '../servers/alloc-link.js';
import type { ServerCallOptions } from '../servers/server-link.js';

/** In-memory servers that hold allocations for the node. */
export class FakeAllocLink implements AllocLink {
  readonly disks = undefined;
  readonly restartSlots = undefined;
  readonly addresses: AllocLink['addresses'] = () => Promise.reject(new Error('this link lists no addresses'));
  /** Calls as `what@ms`, for comparing complete histories. */
  readonly calls: string[] = [];
  readonly reports: AllocReport[] = [];
  /** May throw to reject a call. */
  onCall: (call: string) => void = () => undefined;
  /** Called with each poll. */
  onQuery: (query: AllocationsQuery) => void = () => undefined;
  readonly #clock: Clock;
  readonly #allocs = new Map<string, AssignedAllocation>();
  /** Ids that are listed but whose allocations are not returned. */
  readonly hidden = new Set<string>();
  readonly #deleted: string[] = [];
  index = 1;
  hasIngress = false;
  #signed = 0;
  #changed = new AbortController();

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /** Places or changes an allocation. */
  put(assigned: AssignedAllocation): void {
    this.index += 1;
    const allocation = { ...assigned.allocation, allocModifyIndex: this.index };
    this.#allocs.set(allocation.id, { ...assigned, allocation });
    this.#wake();
  }

  remove(id: string): void {
    this.index += 1;
    this.#allocs.delete(id);
    this.#deleted.push(id);
    this.#wake();
  }

  async clientAllocs(
    _server: string,
    _node: object,
    query: AllocationsQuery,
    { signal }: ServerCallOptions,
  ): Promise<AllocationIndexes> {
    const { minIndex, maxWaitMs } = query;
    this.#record(`list ${minIndex}`);
    this.onQuery(query);
    if (minIndex > 0 && this.index <= minIndex) {
      const end = AbortSignal.any([signal, this.#changed.signal]);
      await sleep(this.#clock, maxWaitMs, { signal: end }).catch(() => undefined);
      signal.throwIfAborted();
    }
    const allocs = [...this.#allocs.values()].map(({ allocation }) => [allocation.id, allocation.allocModifyIndex]);
    const extras = { deleted: this.#deleted, ...(this.hasIngress && { hasIngress: this.hasIngress }) };
    return { index: this.index, allocs: Object.fromEntries(allocs) as Record<string, number>, ...extras };
  }

  async allocations(
    _server: string,
    _node: object,
    { ids, minIndex }: { readonly ids: readonly string[]; readonly minIndex: number },
  ): Promise<readonly AssignedAllocation[]> {
    this.#record(`pull ${ids.length} ${minIndex}`);
    return ids
      .filter((id) => !this.hidden.has(id))
      .map((id) => this.#allocs.get(id))
      .filter((assigned) => assigned !== undefined);
  }

  async signIdentities(
    _server: string,
    _node: object,
    { names }: { readonly names: readonly Omit<SignedIdentity, 'token'>[] },
  ): Promise<readonly SignedIdentity[]> {
    this.#record(`sign ${names.map(({ task, identity }) => `${task}/${identity}`).join(' ')}`);
    this.#signed += 1;
    return names.map((name) => ({ ...name, token: `renewed-${this.#signed}` }));
  }

  async updateAllocs(_server: string, _node: object, reports: readonly AllocReport[]): Promise<void> {
    this.#record(`report ${reports.map(({ clientStatus }) => clientStatus).join(' ')}`);
    this.reports.push(...reports);
  }

  #wake(): void {
    const changed = this.#changed;
    this.#changed = new AbortController();
    changed.abort();
  }

  #record(what: string): void {
    const call = `${what}@${Math.round(this.#clock.monotonic())}`;
    this.calls.push(call);
    this.onCall(what);
  }
}
