import type { Clock, Logger, Metrics, Phase, Startable } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { isSteppeError } from '@steppe/values';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Commit, StateImage } from '../change/commit.js';
import type { EngineLimits, StateEngine } from '../engine/state-engine.js';
import { stateError } from '../errors.js';
import type { Leadership } from '../leadership/leadership.js';
import { STATE_METRICS } from '../metrics.js';
import type { Table } from '../table/table.js';
import { ChangeIndexes } from './change-indexes.js';
import { GroupDraft, assertWithin } from './group-draft.js';
import { refuseGrowth } from './growth.js';
import { Projection } from './projection.js';
import type { StateTransaction } from './state-draft.js';
import type { StateSnapshot } from './state-snapshot.js';
import { StoredNames } from './stored-names.js';
import { UnreadableReport } from './unreadable-report.js';
import type { WatchTarget } from './watch-target.js';
import { Watches, type WaitOptions } from './watches.js';

/** A value, and the index at which it is valid. */
export interface Indexed<T> {
  readonly index: number;
  readonly value: T;
}

/**
 * The region's shared state: the tables that result from an ordered log of changes.
 * Reads use memory and never wait. Writes wait until the engine has made them durable.
 */
export interface StateStore {
  /** Index of the newest commit applied here. */
  readonly index: number;
  readonly engine: string;
  /** Limits of one transaction. */
  readonly limits: EngineLimits;
  /** `false` until the engine has delivered the state for the first time. Until then, all tables are empty. */
  readonly isLoaded: boolean;
  /** Upper bound on the staleness of the local state, in milliseconds; 0 on the leader. */
  readonly ageMs: number;
  /** All tables in their current state, without copying. */
  snapshot(): StateSnapshot;
  /**
   * Runs `work` on the newest state, after all transactions requested earlier, and commits what it writes: all of it,
   * or nothing if it throws. Resolves with the result of `work` once the writes are durable and visible in
   * {@link snapshot}.
   *
   * Transactions requested at the same time may be committed together and then share an index, but no two of them
   * change the same row, unless its table has `mergesWrites`. A transaction that writes nothing resolves with the index that it read.
   * @param work - synchronous and without side effects: it may run again if a commit fails
   * @param options - `canSplit`: whether the caller retries a transaction that is too large in smaller parts. It then
   * gets the engine's limits instead of their ceiling
   * @throws what `work` throws; STATE_NOT_LEADER, STATE_DEPOSED, STATE_TRANSACTION_TOO_LARGE, STATE_CLOSED if nothing
   * was written; STATE_OUTCOME_UNKNOWN, STATE_STORAGE_FAILED if it may have been
   */
  transact<T>(work: (tx: StateTransaction) => T, options?: { readonly canSplit?: boolean }): Promise<Indexed<T>>;
  /**
   * Resolves with true once one of the targets has changed beyond `index`, or with false on timeout or abort. It
   * resolves at once if the {@link changeIndex} of a target is higher.
   * @throws RangeError for an unknown table or secondary index
   */
  waitBeyond(targets: WatchTarget | readonly WatchTarget[], index: number, options: WaitOptions): Promise<boolean>;
  /**
   * Index of the newest commit that added, updated or removed a row of the target; never 0. Only recent removals are
   * remembered, and none from before the state was loaded, so it may be higher, up to the index of the table.
   */
  changeIndex(target: WatchTarget): number;
  /** Resolves once everything committed anywhere before the call is visible here. @throws STATE_ENGINE_UNAVAILABLE */
  catchUp(): Promise<void>;
  /**
   * Calls `listener` after each commit, in order, with the commit, or with `undefined` if everything may have changed.
   * Listeners run before waiting callers are woken, and must not throw. Returns a function that removes the listener.
   */
  onDidCommit(listener: (commit: Commit | undefined) => void): () => void;
  /** The commits after `index`, oldest first; `undefined` when the log no longer reaches back that far. */
  commitsAfter(index: number): readonly Commit[] | undefined;
  /** Replaces everything, with the next index. @throws STATE_ROW_INVALID before anything is changed, and as `transact` */
  replace(image: StateImage): Promise<number>;
}

export interface StateStoreOptions {
  /** Every table that will be read or written. */
  readonly tables: readonly Table[];
}

export interface StateStoreDeps {
  readonly engine: StateEngine;
  /** Only the leader writes, even if the engine would accept writes from others. Absent if there is no leadership. */
  readonly leadership?: Pick<Leadership, 'isLeader'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

interface Waiting {
  readonly work: (tx: StateTransaction) => unknown;
  readonly canSplit: boolean;
  resolve(result: Indexed<unknown>): void;
  reject(error: unknown): void;
}

interface Evaluated {
  readonly waiting: Waiting;
  readonly value: unknown;
}

interface Group {
  readonly draft: GroupDraft;
  readonly evaluated: Evaluated[];
}

/** Maximum number of retries of a group after a write conflict. */
const MAX_CONFLICTS = 5;
/** Maximum size of a group. A larger one would only delay its first transactions. */
const MAX_GROUP: EngineLimits = { mutations: 4_096, bytes: 8 * 1_024 * 1_024 };
/** Time for which transactions may block the event loop, in milliseconds. */
const MAX_EVALUATION_MS = 10;
/** Turns of the event loop that one group may take. A commit costs more than many transactions. */
const MAX_EVALUATION_TURNS = 4;

/** The store on top of a {@link StateEngine}, which it opens and closes. */
export class EngineStateStore implements StateStore, Startable {
  readonly name = 'state';
  readonly phase: Phase = 'storage';
  readonly #deps: StateStoreDeps;
  readonly #projection: Projection;
  readonly #names: StoredNames;
  readonly #watches: Watches;
  readonly #changeIndexes = new ChangeIndexes();
  readonly #listeners = new Set<(commit: Commit | undefined) => void>();
  #queue: Waiting[] = [];
  readonly #exclusive = new SerialQueue();
  #isDraining = false;
  #isOpen = false;
  /** Whether the engine has delivered the state for the first time. */
  #isLoaded = false;
  #hasLoggedOpen = false;
  /** Set after an unknown outcome: no transaction may run until the log has been read again. */
  #mustCatchUp = false;

  constructor({ tables }: StateStoreOptions, deps: StateStoreDeps) {
    this.#deps = deps;
    this.#names = new StoredNames(tables);
    const report = new UnreadableReport(deps);
    this.#projection = new Projection(tables, {
      didCommit: (commit) => {
        const tables = { before: applied, after: this.#projection.tables };
        applied = tables.after;
        this.#changeIndexes.didCommit(commit, tables);
        report.update(this.snapshot(), { isCommit: true });
        for (const listener of this.#listeners) listener(commit);
        this.#watches.didCommit(commit, tables);
        deps.metrics.setGauge(STATE_METRICS.appliedIndex, commit.index);
      },
      didReset: () => {
        this.#isLoaded = true;
        applied = this.#projection.tables;
        this.#changeIndexes.didReset(applied);
        report.update(this.snapshot(), { isCommit: false });
        this.#logOpened();
        for (const listener of this.#listeners) listener(undefined);
        this.#watches.didReset();
        deps.metrics.setGauge(STATE_METRICS.appliedIndex, this.index);
      },
    });
    let applied = this.#projection.tables;
    this.#changeIndexes.didReset(applied);
    this.#watches = new Watches(deps);
  }

  get index(): number {
    return this.#projection.snapshot.index;
  }

  get engine(): string {
    return this.#deps.engine.kind;
  }

  get limits(): EngineLimits {
    return this.#deps.engine.limits;
  }

  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  get ageMs(): number {
    const { engine, leadership } = this.#deps;
    return leadership?.isLeader === true ? 0 : engine.ageMs;
  }

  async start(): Promise<void> {
    const { engine } = this.#deps;
    try {
      await engine.open(this.#names.sinkFor(this.#projection));
    } catch (error) {
      await engine.close();
      throw error;
    }
    this.#isOpen = true;
    this.#logOpened();
  }

  /** Logs once, when the store is open and has its state. */
  #logOpened(): void {
    if (this.#hasLoggedOpen || !this.#isOpen || !this.#isLoaded) return;
    this.#hasLoggedOpen = true;
    this.#deps.logger.info('state opened', { engine: this.engine, index: this.index });
  }

  async stop(): Promise<void> {
    this.#isOpen = false;
    // Transactions requested earlier are written or rejected before the engine closes.
    await this.#exclusive.waitUntilDrained();
    await this.#deps.engine.close();
  }

  snapshot(): StateSnapshot {
    return this.#projection.snapshot;
  }

  transact<T>(work: (tx: StateTransaction) => T, options?: { readonly canSplit?: boolean }): Promise<Indexed<T>> {
    return new Promise((resolve, reject) => {
      if (!this.#isOpen) {
        reject(closed());
        return;
      }
      this.#queue.push({ work, canSplit: options?.canSplit === true, resolve: resolve as Waiting['resolve'], reject });
      if (this.#isDraining) return;
      this.#isDraining = true;
      void this.#exclusive.run(() => this.#drain());
    });
  }

  waitBeyond(targets: WatchTarget | readonly WatchTarget[], index: number, options: WaitOptions): Promise<boolean> {
    const all = 'table' in targets ? [targets] : targets;
    if (all.some((target) => this.#hasChanged(target, index))) return Promise.resolve(true);
    return this.#watches.wait(all, index, options);
  }

  changeIndex(target: WatchTarget): number {
    return this.#changeIndexes.of(this.snapshot(), target);
  }

  catchUp(): Promise<void> {
    return this.#deps.engine.catchUp();
  }

  onDidCommit(listener: (commit: Commit | undefined) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  commitsAfter(index: number): readonly Commit[] | undefined {
    return this.#deps.engine.tail(index)?.map((commit) => this.#names.fromLog(commit));
  }

  async replace(given: StateImage): Promise<number> {
    if (!this.#isOpen) throw closed();
    const image = this.#names.fromSnapshot(given);
    // Validates the rows before the current state is discarded.
    await this.#projection.verify(image);
    return this.#exclusive.run(async () => {
      await this.#assertWritable();
      return this.#deps.engine.replace(this.#names.toStoredImage(image));
    });
  }

  #hasChanged(target: WatchTarget, index: number): boolean {
    const { table, where } = target;
    const snapshot = this.snapshot();
    if (where !== undefined && !Object.hasOwn(snapshot.declaration(table).indexes, where.index))
      throw new RangeError(`table ${table.name} has no index ${where.index}`);
    return this.#changeIndexes.mayHaveMattered(snapshot, target, index) && this.changeIndex(target) > index;
  }

  async #drain(): Promise<void> {
    try {
      while (this.#queue.length > 0) await this.#commitGroup();
    } finally {
      this.#isDraining = false;
    }
  }

  /** Commits as many transactions from the queue as fit into one group. Never throws. */
  async #commitGroup(): Promise<void> {
    let taken: readonly Waiting[] = [];
    for (let conflicts = 0; ; conflicts += 1) {
      // Requeues the transactions of a failed group at the front, in order.
      this.#queue.unshift(...taken);
      taken = [];
      try {
        await this.#assertWritable();
        const group = this.#newGroup();
        for (let turns = 1; ; turns += 1) {
          const hasMore = this.#evaluate(group);
          taken = group.evaluated.map(({ waiting }) => waiting);
          if (!hasMore || turns === MAX_EVALUATION_TURNS) break;
          await nextTurn();
          this.#assertLeading();
          if (group.draft.base !== this.#projection.tables)
            throw stateError({ code: 'STATE_CONFLICT' }, 'the state has changed during a transaction');
        }
        if (taken.length === 0) return;
        const index = group.draft.mutations.length === 0 ? this.index : await this.#append(group.draft, taken.length);
        for (const { waiting, value } of group.evaluated) waiting.resolve({ index, value });
        return;
      } catch (error) {
        if (isSteppeError(error, 'STATE_CONFLICT') && conflicts < MAX_CONFLICTS) {
          this.#mustCatchUp = true;
          continue;
        }
        this.#mustCatchUp ||=
          isSteppeError(error, 'STATE_OUTCOME_UNKNOWN') || isSteppeError(error, 'STATE_STORAGE_FAILED');
        this.#deps.metrics.incrCounter(STATE_METRICS.failed, 1, {
          code: isSteppeError(error) ? error.code : 'unknown',
        });
        // An error before any transaction was dequeued applies to all queued ones.
        const refused = taken.length > 0 ? taken : this.#queue.splice(0);
        for (const waiting of refused) waiting.reject(error);
        return;
      }
    }
  }

  #assertLeading(): void {
    const { engine, leadership } = this.#deps;
    if (!engine.isWritable || leadership?.isLeader === false)
      throw stateError({ code: 'STATE_NOT_LEADER' }, 'No cluster leader');
  }

  async #assertWritable(): Promise<void> {
    this.#assertLeading();
    if (!this.#mustCatchUp) return;
    await this.#deps.engine.catchUp();
    this.#mustCatchUp = false;
  }

  #newGroup(): Group {
    const { limits } = this.#deps.engine;
    const draft = new GroupDraft(this.index + 1, this.#projection.tables, {
      mutations: Math.min(limits.mutations, MAX_GROUP.mutations),
      bytes: Math.min(limits.bytes, MAX_GROUP.bytes),
    });
    return { draft, evaluated: [] };
  }

  /**
   * Runs transactions from the head of the queue, each on top of the previous ones. Those that throw are rejected at once.
   * @returns whether the time is up while more transactions may fit into the group
   */
  #evaluate({ draft: group, evaluated }: Group): boolean {
    const { clock, engine } = this.#deps;
    const { limits, shortage } = engine;
    const begunMs = clock.monotonic();
    for (let [waiting] = this.#queue; waiting !== undefined; [waiting] = this.#queue) {
      if (evaluated.length > 0 && clock.monotonic() - begunMs >= MAX_EVALUATION_MS) return true;
      const draft = group.next();
      try {
        const value = waiting.work(draft);
        if (value instanceof Promise) throw new TypeError('a transaction callback must be synchronous');
        assertWithin(draft, waiting.canSplit ? limits : (limits.ceiling ?? limits));
        // The shape is checked, because a custom engine may have an unrelated member named `shortage`.
        if (typeof shortage?.message === 'string') refuseGrowth(draft, group, shortage);
        if (!group.take(draft)) break;
        evaluated.push({ waiting, value });
      } catch (error) {
        waiting.reject(error);
      }
      this.#queue.shift();
    }
    return false;
  }

  async #append(draft: GroupDraft, transactions: number): Promise<number> {
    const { engine, clock, metrics } = this.#deps;
    const start = clock.monotonic();
    this.#projection.expect(draft);
    const index = await engine.append(this.#names.toStored(draft.mutations));
    metrics.addSample(STATE_METRICS.commitMs, clock.monotonic() - start);
    metrics.addSample(STATE_METRICS.groupSize, transactions);
    metrics.incrCounter(STATE_METRICS.applied, transactions);
    return index;
  }
}

const closed = () => stateError({ code: 'STATE_CLOSED' }, 'the state is not open');
