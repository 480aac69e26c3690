import type { Allocation, AllocationIndexes, HeartbeatReply } from '@steppe/domain';
import { continuesFrom, type RegionStamp } from '@steppe/domain/internal';
import type { Logger } from '@steppe/runtime';
import { CoalescingRunner, withSignals } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { once } from 'node:events';
import { compareRegion, hasCommit, lacksChanges, positionOf } from './compare-region.js';
import type { NodeRegion } from './node-region.js';
import { NO_REGION, type RegionRecord, type RegionRecordStore } from './region-record.js';

export interface RegionGuardDeps {
  readonly store: RegionRecordStore;
  /** Identifies this machine among those that have the node's secret. */
  readonly machine?: string;
  readonly logger: Logger;
}

/** The node that acts on the verdicts of a {@link RegionGuard}. */
export interface GuardedNode {
  /** Ids of all allocations that have data on the node. */
  readonly allocationIds: () => readonly string[];
  /** Called when the node keeps more allocations for an operator, or fewer. */
  readonly onKeptChange?: () => void;
  /** Registers the node again. */
  readonly register: () => void;
  /** Called when the node must stop following the servers. */
  readonly onMismatch: () => void;
  /**
   * Called when the node may follow them again, or a suspected mismatch is ruled out.
   * @param isReplaced - whether their state has been replaced
   */
  readonly onResume: (isReplaced: boolean) => void;
}

interface Lifetime {
  readonly signal: AbortSignal;
}

const NO_LIST = { index: 0, allocs: {} };
const MAX_REMEMBERED = 32;
const ADVICE = 'restore a snapshot, or run "steppe node accept-region"';

/**
 * Keeps a node from following servers that do not have the state of its region. Any reply can suggest a mismatch, but
 * only the reply to a registration decides: a registration is a write, so its reply never comes from a lagging server.
 */
export class RegionGuard implements NodeRegion {
  readonly #deps: RegionGuardDeps;
  readonly #saves = new CoalescingRunner(() => this.#save());
  readonly #listeners = new Set<() => void>();
  /** Aborts when the node stops following the servers, or starts over. */
  #phase = new AbortController();
  #guarded: GuardedNode | undefined;
  #record = NO_REGION;
  /** Stamp of the latest registration. */
  #seen: RegionStamp | undefined;
  /** Stamp of the leader's latest reply. What it lacks, the leader is too old to keep up to date. */
  #ofLeader: RegionStamp | undefined;
  /** What the node knew when its latest request to the leader was sent. */
  #asked: { readonly record: RegionRecord; readonly lossTerm?: string | undefined } = { record: NO_REGION };
  /** The last list that the node has acted on; at first, what it has stored. */
  #listed: Pick<AllocationIndexes, 'index' | 'allocs'> = NO_LIST;
  #hasList = false;
  /** The term of a newer list that has lacked changes of that one. */
  #lossTerm: string | undefined;
  #mismatch: string | undefined;
  #isMismatchSuspected = false;
  /** Whether the next list says nothing about the stored allocations: the record is unreadable, or the node has a new id. */
  #isHistoryBroken = false;

  constructor(deps: RegionGuardDeps) {
    this.#deps = deps;
  }

  /** Connects the node, whose parts depend on the guard and so are created after it. Call it before any reply. */
  attach(node: GuardedNode): void {
    this.#guarded = node;
  }

  get mismatch(): string | undefined {
    return this.#mismatch;
  }

  get epoch(): string {
    return this.#record.epoch;
  }

  get position(): string {
    const { position } = this.#record;
    const isLegacy = this.#seen !== undefined && this.#ofLeader?.history === undefined;
    return position === undefined || isLegacy ? '' : `${position.term}.${position.index}`;
  }

  /** The allocations that only an operator can remove. Until a list has come, the servers may know any of them. */
  get kept(): readonly string[] {
    return this.#hasList && this.#mismatch === undefined ? this.#record.retained : [];
  }

  get record(): RegionRecord {
    return this.#record;
  }

  /** Epoch of the servers at the latest registration, whether the node follows it or not. */
  get seenEpoch(): string {
    return this.#seen?.epoch ?? '';
  }

  /** @param allocations - those that the node has stored */
  async load(nodeId: string, allocations: readonly Allocation[]): Promise<void> {
    const stored = await this.#deps.store.load();
    const index = allocations.reduce((highest, { allocModifyIndex }) => Math.max(highest, allocModifyIndex), 0);
    this.#record = typeof stored === 'object' ? stored : { ...NO_REGION, index };
    const followed = allocations.filter(({ id }) => !this.isRetained(id));
    this.#listed = {
      index: this.#record.index,
      allocs: Object.fromEntries(followed.map((each) => [each.id, each.allocModifyIndex])),
    };
    const hasNewId = followed.some((each) => ![nodeId, ''].includes(each.nodeId));
    this.#isHistoryBroken = stored === 'unreadable' || hasNewId;
  }

  /** Call it when a registration or heartbeat is sent. Lists that arrive afterwards may be newer than its reply. */
  asking(): void {
    this.#asked = { record: this.#record, lossTerm: this.#lossTerm };
  }

  /** Decides whether the node follows the servers that have accepted its registration. */
  registered({ region, index }: HeartbeatReply): void {
    const stamp = region ?? { id: '', epoch: '', index };
    this.#seen = stamp;
    this.#ofLeader = stamp;
    this.#lossTerm = undefined;
    if (this.#record.machine !== this.#deps.machine) this.#update({ machine: this.#deps.machine });
    const { index: knownIndex, position } = this.#asked.record;
    const verdict = compareRegion({ ...this.#record, index: knownIndex, position }, stamp, this.#asked.lossTerm);
    if ('reason' in verdict && this.#node.allocationIds().length > 0) {
      if (verdict.kind === 'rolled-back') this.#update({ outdated: appended(this.#record.outdated, stamp.epoch) });
      this.#suspend(`${verdict.reason}; ${ADVICE}`);
    } else if (verdict.kind !== 'same' || this.#mismatch !== undefined || this.#isHistoryBroken) {
      this.#converge(stamp);
    } else {
      if (stamp.epoch !== '' && this.#record.epoch === '') this.#update({ id: stamp.id, epoch: stamp.epoch });
      this.#follow(stamp);
      if (this.#isMismatchSuspected) this.#node.onResume(false);
    }
    this.#isMismatchSuspected = false;
  }

  /** Checks the reply to a heartbeat, which comes from the leader. */
  checkHeartbeat({ region }: HeartbeatReply): void {
    this.#ofLeader = region;
    if (region === undefined) return;
    const [{ history }, { position }] = [region, this.#asked.record];
    this.#compare(
      region,
      region.index,
      history !== undefined && position !== undefined && !hasCommit(history, position),
    );
    if (this.#isFollowing) this.#follow(region);
  }

  /** Whether the node may act on a list of allocations. */
  admits(list: AllocationIndexes): boolean {
    const { region, index } = list;
    const { machine } = this.#deps;
    const isTaken = this.#ofLeader?.machine === machine && (region?.machine ?? machine) !== machine;
    // While a server of an earlier version leads, the stamps of its followers cannot be confirmed.
    this.#compare(this.seenEpoch === '' ? undefined : region, index, isTaken || this.#suggestsFork(list));
    return this.#isFollowing;
  }

  /** Records a list of allocations that the node acts on. */
  advance({ allocs, region, index: listIndex }: AllocationIndexes): void {
    const isFirst = !this.#hasList;
    this.#hasList = true;
    this.#listed = { index: listIndex, allocs };
    const index = Object.values(allocs).reduce((highest, each) => Math.max(highest, each), this.#record.index);
    const retained = this.#record.retained.filter((id) => !Object.hasOwn(allocs, id));
    if (index > this.#record.index) this.#update({ index });
    if (retained.length < this.#record.retained.length || (isFirst && retained.length > 0)) this.#keep(retained);
    this.#follow(region);
  }

  /**
   * Call it when another machine has the node. If this one gets it back, it starts over.
   * @returns whether this machine has had it, so that the stored tasks are its own
   */
  surrender(): boolean {
    this.#isHistoryBroken = true;
    return this.#record.machine === this.#deps.machine;
  }

  retain(id: string): void {
    if (!this.isRetained(id)) this.#keep([...this.#record.retained, id]);
  }

  /** Whether the data of an allocation is kept until an operator removes it. */
  isRetained(id: string): boolean {
    return this.#record.retained.includes(id);
  }

  /** Forgets an allocation whose data has been removed. */
  release(id: string): void {
    if (this.isRetained(id)) this.#keep(this.#record.retained.filter((each) => each !== id));
  }

  async accept(): Promise<boolean> {
    if (this.#mismatch === undefined || this.#seen === undefined) return false;
    this.#converge(this.#seen);
    await this.flush();
    return true;
  }

  onDidRestore(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Runs a loop until `signal` aborts: not during a mismatch, and from its start after each restore. */
  async runWhileFollowing(loop: (options: Lifetime) => Promise<void>, { signal }: Lifetime): Promise<void> {
    while (!signal.aborted) {
      await withSignals([signal, this.#phase.signal], async (phase) => {
        if (this.#mismatch === undefined) await loop({ signal: phase });
        if (!phase.aborted) await once(phase, 'abort');
      });
    }
  }

  /** Resolves when all changes have been written. */
  flush(): Promise<void> {
    return this.#saves.settled();
  }

  get #node(): GuardedNode {
    if (this.#guarded === undefined) throw new Error('no node is attached to the region guard');
    return this.#guarded;
  }

  get #isFollowing(): boolean {
    return !this.#isMismatchSuspected && this.#mismatch === undefined;
  }

  #suggestsFork(list: AllocationIndexes): boolean {
    const history = this.#ofLeader?.history && list.region?.history;
    const { position } = this.#record;
    if (history === undefined || position === undefined || !this.#isFollowing) return false;
    if (!continuesFrom(history.terms, position)) return true;
    if (!lacksChanges(list, this.#listed.allocs)) return false;
    // An older list may come from a server that lags.
    if (history.index >= this.#listed.index) this.#lossTerm = positionOf(history)?.term;
    return true;
  }

  /** Records the last commit of a state that goes on from the node's. */
  #follow(stamp: RegionStamp | undefined): void {
    const { epoch, position } = this.#record;
    const history = stamp?.epoch === epoch ? stamp.history : undefined;
    if (history === undefined || history.index === position?.index) return;
    if (position === undefined || hasCommit(history, position)) this.#update({ position: positionOf(history) });
  }

  #keep(retained: readonly string[]): void {
    this.#update({ retained });
    this.#guarded?.onKeptChange?.();
  }

  /** Registers the node again if a reply suggests a new verdict. */
  #compare(region: RegionStamp | undefined, index: number, isDoubtful: boolean): void {
    const isBehind = isDoubtful || index < this.#record.index;
    const isSuspended = this.#mismatch !== undefined;
    // Servers of earlier versions show a restore only by their index.
    const isChanged =
      region === undefined && this.seenEpoch === ''
        ? isBehind !== isSuspended
        : (region?.epoch ?? this.seenEpoch) !== this.seenEpoch || (isBehind && !isSuspended);
    if (isChanged && !this.#isMismatchSuspected) {
      this.#isMismatchSuspected = true;
      this.#node.register();
    }
  }

  #suspend(reason: string): void {
    if (reason === this.#mismatch) return;
    this.#mismatch = reason;
    this.#deps.logger.error('region mismatch: leaving allocations unchanged and accepting no new ones', { reason });
    this.#endPhase();
    this.#node.onMismatch();
  }

  #converge({ id, epoch, history }: RegionStamp): void {
    const { allocationIds, onResume } = this.#node;
    const outdated = appended(this.#record.outdated, this.#record.epoch).filter((each) => each !== epoch);
    const formerIds = appended(this.#record.formerIds, this.#record.id).filter((each) => each !== id);
    this.#update({
      id,
      epoch,
      index: 0,
      outdated,
      formerIds,
      retained: allocationIds(),
      position: positionOf(history),
    });
    this.#listed = NO_LIST;
    this.#hasList = false;
    this.#lossTerm = undefined;
    this.asking();
    this.#mismatch = undefined;
    this.#isHistoryBroken = false;
    this.#deps.logger.info('comparing all allocations with the state of the servers', { region_id: id });
    this.#endPhase();
    onResume(true);
    for (const listener of this.#listeners) listener();
  }

  #endPhase(): void {
    const phase = this.#phase;
    this.#phase = new AbortController();
    phase.abort(new Error('the state of the servers has been replaced'));
  }

  #update(change: Partial<RegionRecord>): void {
    this.#record = { ...this.#record, ...change };
    void this.#saves.request();
  }

  /** If a change is lost, the agent only reaches the same verdict again after a restart. */
  async #save(): Promise<void> {
    const { store, logger } = this.#deps;
    try {
      await store.save(this.#record);
    } catch (error) {
      logger.warn('failed to save region record', { error: errorMessage(error) });
    }
  }
}

const appended = (known: readonly string[], item: string): readonly string[] =>
  item === '' || known.includes(item) ? known : [...known, item].slice(-MAX_REMEMBERED);
