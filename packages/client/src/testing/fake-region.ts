import type {
  AllocationIndexes,
  AllocationsQuery,
  AllocReport,
  AssignedAllocation,
  HeartbeatReply,
  NodeStatus,
  SignedIdentity,
} from '@steppe/domain';
import type { RegionHistory, RegionStamp } from '@steppe/domain/internal';
import { sleep, type Clock } from '@steppe/runtime';
import type { AllocLink } from '../servers/alloc-link.js';
import type { ServerCallOptions, ServerLink } from '../servers/server-link.js';

/** The state of a {@link FakeRegion}; a value, so that tests can keep it as a snapshot. */
export interface FakeRegionState extends RegionStamp {
  readonly allocs: ReadonlyMap<string, AssignedAllocation>;
  /** Absent until a server that records its term has led. */
  readonly terms?: RegionHistory['terms'];
  readonly deleted?: readonly string[];
}

/** In-memory servers for one node, whose state can be wiped, restored and rolled back. */
export class FakeRegion implements ServerLink, AllocLink {
  readonly disks = undefined;
  readonly restartSlots = undefined;
  readonly addresses: AllocLink['addresses'] = () => Promise.reject(new Error('this link lists no addresses'));
  /** Whether replies lack the stamp, like those of earlier versions. */
  isLegacy = false;
  /** The answer to registrations and heartbeats. */
  refusal: Error | undefined;
  /** The node's latest heartbeat. */
  heartbeat: { readonly status: NodeStatus; readonly description: string } | undefined;
  readonly #clock: Clock;
  #names = 0;
  #state = this.#empty();
  #changed = new AbortController();

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  get state(): FakeRegionState {
    return this.#state;
  }

  /** Replaces the state without a restore, as a copy of the servers' data directories would. */
  set state(state: FakeRegionState) {
    this.#state = state;
    const changed = this.#changed;
    this.#changed = new AbortController();
    changed.abort();
  }

  wipe(): void {
    this.state = this.#empty();
  }

  restore(snapshot: FakeRegionState): void {
    this.state = { ...snapshot, epoch: this.#name('epoch'), index: Math.max(this.#state.index, snapshot.index) + 1 };
  }

  elect(): void {
    const { index, terms = [] } = this.#state;
    this.state = { ...this.#state, index: index + 1, terms: [...terms, { id: this.#name('term'), start: index + 1 }] };
  }

  delete(id: string, { hasTombstone }: { readonly hasTombstone: boolean }): void {
    const { index, deleted = [] } = this.#state;
    const allocs = new Map([...this.#state.allocs].filter(([each]) => each !== id));
    this.state = { ...this.#state, index: index + 1, allocs, deleted: hasTombstone ? [...deleted, id] : deleted };
  }

  /** Places or changes an allocation. */
  put(assigned: AssignedAllocation): void {
    this.#write({ ...assigned, allocation: { ...assigned.allocation, allocModifyIndex: this.#state.index + 1 } });
  }

  stop(id: string): void {
    const known = this.#state.allocs.get(id);
    if (known !== undefined) this.put({ ...known, allocation: { ...known.allocation, desiredStatus: 'stop' } });
  }

  async register(): Promise<HeartbeatReply> {
    if (this.refusal !== undefined) throw this.refusal;
    return { heartbeatTtlMs: 10_000, index: this.#state.index, servers: [], nodeCount: 1, ...this.#stamp };
  }

  updateStatus(
    _server: string,
    _node: object,
    status: NodeStatus,
    { description = '' }: { readonly description?: string },
  ): Promise<HeartbeatReply> {
    this.heartbeat = { status, description };
    return this.register();
  }

  async ping(): Promise<void> {
    // Always answers.
  }

  async clientAllocs(
    _server: string,
    _node: object,
    { minIndex, maxWaitMs, epoch }: AllocationsQuery,
    { signal }: ServerCallOptions,
  ): Promise<AllocationIndexes> {
    if (minIndex === this.#state.index && (this.isLegacy || epoch === this.#state.epoch)) {
      const end = AbortSignal.any([signal, this.#changed.signal]);
      await sleep(this.#clock, maxWaitMs, { signal: end }).catch(() => undefined);
      signal.throwIfAborted();
    }
    const allocs = [...this.#state.allocs].map(([id, { allocation }]) => [id, allocation.allocModifyIndex] as const);
    return {
      index: this.#state.index,
      allocs: Object.fromEntries(allocs),
      deleted: this.#state.deleted ?? [],
      ...this.#stamp,
    };
  }

  async allocations(
    _server: string,
    _node: object,
    { ids }: { readonly ids: readonly string[] },
  ): Promise<readonly AssignedAllocation[]> {
    return ids.flatMap((id) => this.#state.allocs.get(id) ?? []);
  }

  async signIdentities(): Promise<readonly SignedIdentity[]> {
    return [];
  }

  async updateAllocs(
    _server: string,
    _node: object,
    reports: readonly AllocReport[],
    { epoch }: { readonly epoch?: string },
  ): Promise<void> {
    if (!this.isLegacy && epoch !== this.#state.epoch) throw new Error('another epoch');
    for (const { id, clientStatus } of reports) {
      const known = this.#state.allocs.get(id);
      if (known !== undefined) this.#write({ ...known, allocation: { ...known.allocation, clientStatus } });
    }
  }

  get #stamp(): { readonly region?: RegionStamp } {
    const { id, epoch, index, terms } = this.#state;
    const history = terms && { index, terms, tombstonesSince: terms.at(-1)?.start ?? 0 };
    return this.isLegacy ? {} : { region: { id, epoch, index, ...(history && { history }) } };
  }

  #write(assigned: AssignedAllocation): void {
    const { allocs, index } = this.#state;
    this.state = { ...this.#state, index: index + 1, allocs: new Map(allocs).set(assigned.allocation.id, assigned) };
  }

  #empty(): FakeRegionState {
    return { id: this.#name('id'), epoch: this.#name('epoch'), index: 1, allocs: new Map() };
  }

  #name(kind: string): string {
    this.#names += 1;
    return `${kind}-${this.#names}`;
  }
}
