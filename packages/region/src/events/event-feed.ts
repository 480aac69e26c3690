import { SharedSteps, type Steps } from '@steppe/runtime/internal';
import type { Commit, StateStore } from '@steppe/state';
import { mutationBytes } from '@steppe/state/internal';
import { CommitLines } from './commit-lines.js';
import { eventsOf, type EventsOfCommits } from './state-events.js';

export interface EventFeedDeps {
  readonly state: Pick<StateStore, 'index' | 'commitsAfter' | 'onDidCommit'>;
  readonly events: EventsOfCommits;
}

/** Limits for all readers together. */
export interface EventFeedLimits {
  /** Size of the commits that are kept for readers after the log of the state has dropped them. */
  readonly backlogBytes: number;
  /** Size of the encoded events that are kept for readers that have not reached them yet. */
  readonly encodedBytes: number;
}

/** A reader's place in a feed. */
export interface FeedReader {
  /** Index of the last commit that the reader is done with. */
  position: number;
  /** Called after each commit, and when the state is reset. */
  onChange(change: { readonly isReset: boolean }): void;
}

const LIMITS: EventFeedLimits = { backlogBytes: 64 * 1_024 * 1_024, encodedBytes: 32 * 1_024 * 1_024 };
/** Memory of an event that is not encoded, including its row if the state no longer has it. */
const EVENT_BYTES = 2_048;

interface Encoded {
  readonly lines: SharedSteps<CommitLines>;
  bytes: number;
}

/**
 * Keeps the commits that event streams have yet to send, and their encoded events. A burst of writes can pass through
 * the log of the state faster than any reader could follow. Without readers, the feed holds and does nothing.
 */
export class EventFeed {
  readonly #deps: EventFeedDeps;
  readonly #limits: EventFeedLimits;
  readonly #readers = new Set<FeedReader>();
  /** All commits after {@link #base}. */
  #backlog: Commit[] = [];
  #base = Number.POSITIVE_INFINITY;
  #backlogBytes = 0;
  /** In the order of their first use. */
  readonly #encoded = new Map<Commit, Encoded>();
  #encodedBytes = 0;
  #oldestInLog = 0;
  #unlisten: (() => void) | undefined;

  constructor(deps: EventFeedDeps, limits: EventFeedLimits = LIMITS) {
    this.#deps = deps;
    this.#limits = limits;
  }

  /** Keeps the commits after the reader's position. @returns a function that removes the reader */
  add(reader: FeedReader): () => void {
    this.#readers.add(reader);
    this.#unlisten ??= this.#deps.state.onDidCommit((commit) => this.#didCommit(commit));
    this.#reachBackTo(reader.position);
    return () => {
      this.#readers.delete(reader);
      if (this.#readers.size > 0) return;
      this.#unlisten?.();
      this.#unlisten = undefined;
      this.#clear();
    };
  }

  /** The {@link oldestPosition} of the state. Each step of that search copies the log, so its result is reused while it holds. */
  oldestInLog(): number {
    const { state } = this.#deps;
    const isComplete = (position: number): boolean => position >= 0 && state.commitsAfter(position) !== undefined;
    if (isComplete(this.#oldestInLog - 1) || !isComplete(this.#oldestInLog)) this.#oldestInLog = oldestPosition(state);
    return this.#oldestInLog;
  }

  /** Whether all commits after a position are still there. */
  reaches(position: number): boolean {
    return position >= this.#base;
  }

  /** Whether a reader has used up about a quarter of the backlog. */
  isFarBehind(position: number): boolean {
    const share = 1 - this.#countUpTo(position) / this.#backlog.length;
    return share * this.#backlogBytes > this.#limits.backlogBytes / 4;
  }

  /** The first commit after a position; `undefined` if there is none yet. */
  after(position: number): Commit | undefined {
    return this.#backlog[this.#countUpTo(position)];
  }

  /** The events of a commit, shared among the readers. */
  encodeCommit(commit: Commit): Steps<CommitLines> {
    const known = this.#encoded.get(commit);
    if (known !== undefined) return known.lines.join();
    const onGrown = (bytes: number): void => this.#didGrow(commit, encoded, bytes);
    const encoded: Encoded = { lines: new SharedSteps(this.#read(commit, onGrown)), bytes: 0 };
    this.#encoded.set(commit, encoded);
    return encoded.lines.join();
  }

  *#read(commit: Commit, onGrown: (bytes: number) => void): Steps<CommitLines> {
    const events = yield* eventsOf(this.#deps.events, commit);
    onGrown(events.length * EVENT_BYTES);
    return new CommitLines(commit.index, events, onGrown);
  }

  #didGrow(commit: Commit, encoded: Encoded, bytes: number): void {
    if (this.#encoded.get(commit) !== encoded) return;
    encoded.bytes += bytes;
    this.#encodedBytes += bytes;
    for (const oldest of this.#encoded.keys()) {
      if (this.#encodedBytes <= this.#limits.encodedBytes) break;
      if (oldest !== commit) this.#forget(oldest);
    }
  }

  #forget(commit: Commit): void {
    this.#encodedBytes -= this.#encoded.get(commit)?.bytes ?? 0;
    this.#encoded.delete(commit);
  }

  #reachBackTo(position: number): void {
    const commits = this.reaches(position) ? undefined : this.#deps.state.commitsAfter(position);
    if (commits === undefined) return;
    this.#backlog = [...commits];
    this.#base = position;
    this.#backlogBytes = commits.reduce((sum, commit) => sum + bytesOf(commit), 0);
  }

  #didCommit(commit: Commit | undefined): void {
    if (commit === undefined) this.#clear();
    else {
      this.#trim();
      this.#backlog.push(commit);
      this.#backlogBytes += bytesOf(commit);
    }
    for (const reader of this.#readers) reader.onChange({ isReset: commit === undefined });
  }

  /** Drops the commits that all readers have passed, and beyond the limit those that the log has dropped. */
  #trim(): void {
    let slowest = Number.POSITIVE_INFINITY;
    for (const { position } of this.#readers) if (this.reaches(position)) slowest = Math.min(slowest, position);
    let count = 0;
    for (const commit of this.#backlog) {
      if (commit.index > slowest && !this.#isOverfull()) break;
      count += 1;
      this.#base = commit.index;
      this.#backlogBytes -= bytesOf(commit);
      this.#forget(commit);
    }
    this.#backlog.splice(0, count);
  }

  #isOverfull(): boolean {
    return this.#backlogBytes > this.#limits.backlogBytes && this.#deps.state.commitsAfter(this.#base) === undefined;
  }

  #clear(): void {
    this.#backlog = [];
    this.#base = Number.POSITIVE_INFINITY;
    this.#backlogBytes = 0;
    this.#encoded.clear();
    this.#encodedBytes = 0;
  }

  #countUpTo(position: number): number {
    let [low, high] = [0, this.#backlog.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#backlog[middle] as Commit).index <= position) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** The earliest position after which the log is complete. */
export function oldestPosition(state: Pick<StateStore, 'index' | 'commitsAfter'>): number {
  let [missing, complete] = [-1, state.index];
  while (complete - missing > 1) {
    const middle = Math.floor((missing + complete) / 2);
    if (state.commitsAfter(middle) === undefined) missing = middle;
    else complete = middle;
  }
  return complete;
}

/** Memory of a commit besides its mutations. */
const COMMIT_BYTES = 256;

const bytesOf = ({ mutations }: Commit): number =>
  mutations.reduce((sum, mutation) => sum + mutationBytes(mutation), COMMIT_BYTES);
