import type { Clock, Random } from '@steppe/runtime';
import {
  EVALUATIONS,
  JOBS,
  type Indexed,
  type Leadership,
  type StateSnapshot,
  type StateStore,
  type Table,
  type WatchTarget,
} from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, JOB_CHILDREN, NODES, REGION_IDENTITY, writtenIndex } from '@steppe/state/internal';
import { requireEpoch } from '../backups/region-identity.js';
import { RPC_HOLD_MS, type BlockingReadOptions, type ReadOptions, type StateRead } from './read-options.js';
import { awaitLeader } from '../leadership/leader-wait.js';
import { WakeQueue } from './wake-queue.js';

export interface StateReadsDeps {
  readonly leadership: Leadership;
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

type TargetsIn = (snapshot: StateSnapshot) => readonly WatchTarget[];

/** Longest and default wait of a blocking query, milliseconds. */
export const MAX_WAIT_MS = 300_000;

/** Nomad: these have the index 0 until their first write, and the tests of its Go client check that. */
const ZERO_AT_FIRST: ReadonlySet<Table> = new Set<Table>([
  JOBS,
  JOB_CHILDREN,
  ALLOCATIONS,
  EVALUATIONS,
  DEPLOYMENTS,
  NODES,
]);

/** Reads this server's copy of the region's state for the API: requires a leader, and supports blocking queries. */
export class StateReads {
  readonly #deps: StateReadsDeps;
  readonly #woken: WakeQueue;

  constructor(deps: StateReadsDeps) {
    this.#deps = deps;
    this.#woken = new WakeQueue(deps);
  }

  /**
   * @param target - the data that a blocking query waits for
   * @param read - returns the answer and the index for the next blocking query
   * @throws EPOCH_MISMATCH; NO_LEADER, unless the read may be stale
   */
  async read<T>(
    target: WatchTarget | readonly WatchTarget[],
    options: BlockingReadOptions,
    read: (snapshot: StateSnapshot) => Indexed<T>,
  ): Promise<StateRead<T>> {
    return this.readSoon(target, options, read);
  }

  /** Like {@link read}, but returns synchronously if there is nothing to wait for. */
  readSoon<T>(
    target: WatchTarget | readonly WatchTarget[],
    options: BlockingReadOptions,
    read: (snapshot: StateSnapshot) => Indexed<T>,
  ): StateRead<T> | Promise<StateRead<T>> {
    return this.#read(() => ('table' in target ? [target] : target), options, read);
  }

  /**
   * Like {@link readSoon}, with the index of the last change to the targets, which is 0 only as in Nomad:
   * for jobs, allocations, evaluations, deployments and nodes, until the region has had its first one.
   * @param targets - every row that the answer is made of, and those that decide which they are
   */
  readRows(
    targets: readonly WatchTarget[] | ((snapshot: StateSnapshot) => readonly WatchTarget[]),
    options: BlockingReadOptions,
  ): StateRead<StateSnapshot> | Promise<StateRead<StateSnapshot>> {
    const targetsIn = typeof targets === 'function' ? targets : () => targets;
    return this.#read(targetsIn, options, (snapshot) => {
      let index = 0;
      for (const target of targetsIn(snapshot)) index = Math.max(index, this.#indexOf(target, snapshot));
      return { index, value: snapshot };
    });
  }

  #indexOf(target: WatchTarget, snapshot: StateSnapshot): number {
    const { table } = target;
    if (ZERO_AT_FIRST.has(table) && writtenIndex(snapshot, table) === 0) return 0;
    return this.#deps.state.changeIndex(target);
  }

  #read<T>(
    targetsIn: TargetsIn,
    options: BlockingReadOptions,
    read: (snapshot: StateSnapshot) => Indexed<T>,
  ): StateRead<T> | Promise<StateRead<T>> {
    if (options.index > 0 || !this.#mayRead(options)) return this.#readLater(targetsIn, options, read);
    return this.#readNow(options, read);
  }

  async #readLater<T>(
    targetsIn: TargetsIn,
    options: BlockingReadOptions,
    read: (snapshot: StateSnapshot) => Indexed<T>,
  ): Promise<StateRead<T>> {
    await this.requireLeader(options);
    if (options.index > 0) {
      requireEpoch(this.#deps.state.snapshot(), options.epoch, options.position);
      await this.#wait(targetsIn, options);
      await this.#woken.next();
    }
    return this.#readNow(options, read);
  }

  async #wait(targetsIn: TargetsIn, options: BlockingReadOptions): Promise<void> {
    const { state, clock } = this.#deps;
    const { index, signal } = options;
    const deadline = clock.monotonic() + this.#waitMs(options);
    const waitBeyond = (seen: number): Promise<boolean> => {
      const timeoutMs = Math.max(0, deadline - clock.monotonic());
      return state.waitBeyond(targetsIn(state.snapshot()), seen, { timeoutMs, signal });
    };
    // The caller knows a newer state than this server. The commits in between may change which rows it waits for.
    while (state.index < index) {
      const revision = this.#revision;
      if (!(await waitBeyond(state.index)) || this.#revision !== revision) return;
    }
    await waitBeyond(index);
  }

  /** Changes when the state is replaced. */
  get #revision(): number {
    return this.#deps.state.snapshot().revision(REGION_IDENTITY);
  }

  #readNow<T>({ epoch, position }: BlockingReadOptions, read: (snapshot: StateSnapshot) => Indexed<T>): StateRead<T> {
    const { state, leadership } = this.#deps;
    requireEpoch(state.snapshot(), epoch, position);
    const { index, value } = read(state.snapshot());
    return { index, value, knownLeader: leadership.leader() !== undefined, lastContactMs: state.ageMs };
  }

  /** @throws NO_LEADER, unless the read may be stale */
  async requireLeader(options: ReadOptions): Promise<void> {
    const { leadership, clock } = this.#deps;
    // The signal of a request is created on first use, which most reads do not need.
    if (this.#mayRead(options)) return;
    await awaitLeader(leadership, { clock, timeoutMs: RPC_HOLD_MS, signal: options.signal });
  }

  #mayRead({ stale }: ReadOptions): boolean {
    return stale || this.#deps.leadership.leader() !== undefined;
  }

  /** The requested wait, capped at the maximum, plus up to 1/16 of jitter so that waiters do not all return at once. */
  #waitMs({ waitMs }: BlockingReadOptions): number {
    const base = waitMs === 0 ? MAX_WAIT_MS : Math.min(waitMs, MAX_WAIT_MS);
    return base + (this.#deps.random.next() * base) / 16;
  }
}
