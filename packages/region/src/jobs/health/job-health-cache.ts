import type { JobKey } from '@steppe/domain';
import { isUnheard } from '@steppe/domain/internal';
import type { Clock, Phase, Startable } from '@steppe/runtime';
import { ClockWatch, eachInSteps, SharedSteps, type Steps } from '@steppe/runtime/internal';
import { EVALUATIONS, JOBS, type Commit, type StateSnapshot, type StateStore } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, jobKey, NAMESPACES, NODES, PERIODIC_LAUNCHES } from '@steppe/state/internal';
import { isDeepStrictEqual } from 'node:util';
import { parentKeyOf } from '../../launches/parent-key.js';
import { jobOfRow } from '../../scheduling/job-rows.js';
import { isVolumeTable } from '../../volumes/volume-locations.js';
import type { HealthStatus, JobHealth } from './health.js';
import { readHealth } from './read-health.js';

interface Entry {
  readonly namespace: string;
  readonly health: JobHealth;
  /** Index of its last change. */
  readonly index: number;
}

/** Stands for all jobs where the key of one is expected. */
const ALL = '';

/**
 * The health of jobs. Commits only mark jobs as stale, and readers recompute those, so it costs nothing until it is read.
 *
 * Its indexes are those of the state, except that they also grow when time alone changes an answer.
 */
export class JobHealthCache implements Startable {
  readonly name = 'job-health-cache';
  readonly phase: Phase = 'work';
  readonly #state: StateStore;
  readonly #clock: Clock;
  readonly #watch: ClockWatch;
  readonly #entries = new Map<string, Entry>();
  readonly #stale = new Set<string>();
  readonly #computing = new Map<string, SharedSteps<void>>();
  readonly #expiries = new Map<string, number>();
  readonly #dependingOnNodes = new Set<string>();
  /** By namespace and status: the index at which a job last got, changed or lost that status. */
  readonly #listIndexes = new Map<string, Map<HealthStatus, number>>();
  readonly #listeners = new Map<string, Set<() => void>>();
  /** No entry expires before this. */
  #nextExpiryMs = Infinity;
  /** Whether every job has an entry or is stale. */
  #isComplete = false;
  #firstIndex = 0;
  /** The highest list index of deleted namespaces, so that the index of a list never falls. */
  #forgottenIndex = 0;
  #index = 0;
  /** Whether a reader may know {@link #index}, so that the next change needs a greater one. */
  #isIndexKnown = false;
  #unlisten: (() => void) | undefined;

  constructor({ state, clock }: { readonly state: StateStore; readonly clock: Clock }) {
    this.#state = state;
    this.#clock = clock;
    this.#watch = new ClockWatch(clock);
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    this.#unlisten?.();
  }

  /** When time alone may next change an answer, in Unix milliseconds. */
  get nextExpiryMs(): number {
    return this.#nextExpiryMs;
  }

  /** The health of a job as of its last refresh. */
  healthOf(job: JobKey): JobHealth | undefined {
    return this.#entries.get(jobKey(job))?.health;
  }

  /** Index of the last change to a job's health. */
  indexOf(job: JobKey): number {
    return this.#markKnown(this.#entries.get(jobKey(job))?.index ?? this.#firstIndex);
  }

  /** Index of the last change to a list of jobs. @param statuses - empty for all */
  listIndex(isVisible: (namespace: string) => boolean, statuses: readonly string[]): number {
    let last = Math.max(this.#firstIndex, this.#forgottenIndex);
    for (const [namespace, indexes] of this.#listIndexes) {
      if (!isVisible(namespace)) continue;
      for (const [status, index] of indexes)
        if (statuses.length === 0 || statuses.includes(status)) last = Math.max(last, index);
    }
    return this.#markKnown(last);
  }

  /** Brings one job, or all, up to date. Concurrent callers share the work. */
  *refresh(job?: JobKey): Steps<void> {
    this.#follow();
    this.#expire();
    if (job !== undefined) {
      const key = jobKey(job);
      if (!this.#entries.has(key) && !this.#computing.has(key)) this.#stale.add(key);
      return yield* this.#refresh(key);
    }
    if (!this.#isComplete) {
      const firstIndex = this.#firstIndex;
      yield* eachInSteps(this.#state.snapshot().range(JOBS), (row) => {
        if (!this.#entries.has(jobKey(row))) this.#stale.add(jobKey(row));
      });
      this.#isComplete = firstIndex === this.#firstIndex;
    }
    for (const key of [...this.#computing.keys(), ...this.#stale]) {
      yield* this.#refresh(key);
      yield;
    }
  }

  /** Calls a listener whenever one job, or any, may have changed. @returns a function that removes it */
  onDidInvalidate(job: JobKey | undefined, listener: () => void): () => void {
    const key = job === undefined ? ALL : jobKey(job);
    const listeners = this.#listeners.get(key) ?? new Set();
    this.#listeners.set(key, listeners.add(listener));
    return () => {
      if (listeners.delete(listener) && listeners.size === 0) this.#listeners.delete(key);
    };
  }

  *#refresh(key: string): Steps<void> {
    const begun = this.#computing.get(key);
    if (begun !== undefined) yield* begun.join();
    if (!this.#computing.has(key) && this.#stale.delete(key))
      this.#computing.set(key, new SharedSteps(this.#compute(key)));
    const current = this.#computing.get(key);
    if (current !== undefined) yield* current.join();
  }

  *#compute(key: string): Steps<void> {
    try {
      const reader = this.#state.snapshot();
      const row = reader.get(JOBS, key);
      this.#dependingOnNodes.delete(key);
      if (row === undefined) return this.#remove(key);
      const didReadNodes = (): void => {
        this.#dependingOnNodes.add(key);
        if (this.#state.snapshot().revision(NODES) !== reader.revision(NODES)) this.#invalidate(key);
      };
      const { health, untilMs } = yield* readHealth(jobOfRow(reader, row), {
        reader,
        nowMs: this.#clock.now(),
        didReadNodes,
      });
      if (this.#state.snapshot().get(JOBS, key) === undefined) return this.#remove(key);
      this.#put(key, row.namespace, health);
      if (untilMs === Infinity) this.#expiries.delete(key);
      else this.#expiries.set(key, untilMs);
      this.#nextExpiryMs = Math.min(this.#nextExpiryMs, untilMs);
    } catch (error) {
      this.#stale.add(key);
      throw error;
    } finally {
      this.#computing.delete(key);
    }
  }

  #put(key: string, namespace: string, health: JobHealth): void {
    const before = this.#entries.get(key);
    if (isDeepStrictEqual(before?.health, health)) return;
    const entry = { namespace, health, index: this.#advanceIndex() };
    this.#entries.set(key, entry);
    if (before !== undefined) this.#didChange(before, entry.index);
    this.#didChange(entry, entry.index);
  }

  #remove(key: string): void {
    const before = this.#entries.get(key);
    for (const each of [this.#entries, this.#stale, this.#expiries, this.#dependingOnNodes]) each.delete(key);
    if (before !== undefined) this.#didChange(before, this.#advanceIndex());
  }

  #didChange({ namespace, health }: Entry, index: number): void {
    const indexes = this.#listIndexes.get(namespace) ?? new Map<HealthStatus, number>();
    this.#listIndexes.set(namespace, indexes.set(health.status, index));
  }

  #advanceIndex(): number {
    this.#index = Math.max(this.#state.index, this.#index + (this.#isIndexKnown ? 1 : 0));
    this.#isIndexKnown = false;
    return this.#index;
  }

  #markKnown(index: number): number {
    if (index === this.#index) this.#isIndexKnown = true;
    return index;
  }

  #expire(): void {
    if (this.#watch.takeJumpMs() !== 0) for (const key of this.#entries.keys()) this.#invalidate(key);
    const nowMs = this.#clock.now();
    if (nowMs < this.#nextExpiryMs) return;
    this.#nextExpiryMs = Infinity;
    for (const [key, untilMs] of this.#expiries) {
      if (untilMs > nowMs) this.#nextExpiryMs = Math.min(this.#nextExpiryMs, untilMs);
      else {
        this.#expiries.delete(key);
        this.#invalidate(key);
      }
    }
  }

  #follow(): void {
    if (this.#unlisten !== undefined) return;
    let before = this.#state.snapshot();
    this.#firstIndex = this.#advanceIndex();
    this.#unlisten = this.#state.onDidCommit((commit) => {
      const after = this.#state.snapshot();
      if (commit === undefined) this.#reset();
      else this.#apply(commit, before, after);
      before = after;
    });
  }

  /** The state has been replaced. */
  #reset(): void {
    this.#isComplete = false;
    this.#isIndexKnown = true;
    this.#firstIndex = this.#advanceIndex();
    for (const key of [...this.#entries.keys(), ...this.#computing.keys()]) this.#invalidate(key);
    this.#notify(ALL);
  }

  #apply({ mutations }: Commit, before: StateSnapshot, after: StateSnapshot): void {
    const changed = new Set<string>();
    let hasNodes = false;
    for (const { table, key } of mutations) {
      const rows = ROWS_OF_JOBS.get(table);
      const row = rows && (rows(after, key) ?? rows(before, key));
      if (row !== undefined) changed.add(jobKey({ namespace: row.namespace, id: row.jobId }));
      else if (table === JOBS.name || table === PERIODIC_LAUNCHES.name) changed.add(key);
      else if (isVolumeTable(table)) hasNodes = true;
      else if (table === NODES.name) {
        hasNodes = true;
        for (const job of jobsAffectedByNode(key, before, after)) changed.add(job);
      }
    }
    // The loop also visits the parents that it adds.
    for (const key of changed) {
      const parent = parentKeyOf(key);
      if (parent !== undefined) changed.add(parent);
    }
    for (const key of hasNodes ? [...changed, ...this.#dependingOnNodes] : changed) {
      if (after.get(JOBS, key) !== undefined) this.#invalidate(key);
      else {
        this.#remove(key);
        this.#notify(key, ALL);
      }
    }
    if (mutations.some(({ op, table }) => op === 'delete' && table === NAMESPACES.name)) this.#forgetNamespaces(after);
  }

  #forgetNamespaces(state: StateSnapshot): void {
    for (const [namespace, indexes] of this.#listIndexes) {
      if (namespace === 'default' || state.get(NAMESPACES, namespace) !== undefined) continue;
      this.#forgottenIndex = Math.max(this.#forgottenIndex, ...indexes.values());
      this.#listIndexes.delete(namespace);
    }
  }

  #invalidate(key: string): void {
    this.#stale.add(key);
    this.#notify(key, ALL);
  }

  #notify(...keys: readonly string[]): void {
    for (const key of keys) for (const listener of this.#listeners.get(key) ?? []) listener();
  }
}

/** The keys of a node's jobs, if it has become unheard or has ceased to be. */
const jobsAffectedByNode = (nodeId: string, before: StateSnapshot, after: StateSnapshot): readonly string[] =>
  isUnheard(before.get(NODES, nodeId)) === isUnheard(after.get(NODES, nodeId))
    ? []
    : Array.from(after.find(ALLOCATIONS, 'node', nodeId), ({ namespace, jobId }) => jobKey({ namespace, id: jobId }));

type RowOfJob = (
  snapshot: StateSnapshot,
  key: string,
) => { readonly namespace: string; readonly jobId: string } | undefined;

const ROWS_OF_JOBS: ReadonlyMap<string, RowOfJob> = new Map<string, RowOfJob>([
  [ALLOCATIONS.name, (snapshot, key) => snapshot.get(ALLOCATIONS, key)],
  [EVALUATIONS.name, (snapshot, key) => snapshot.get(EVALUATIONS, key)],
  [DEPLOYMENTS.name, (snapshot, key) => snapshot.get(DEPLOYMENTS, key)],
]);
