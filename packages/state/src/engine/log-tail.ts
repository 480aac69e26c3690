import { mutationBytes, type Commit } from '../change/commit.js';

/** Log retention. The log grows to at most twice these limits before it is trimmed. */
export interface LogTailLimits {
  readonly commits: number;
  readonly bytes: number;
}

// The limit in bytes is low because lmdb reads the whole log at startup.
const LIMITS: LogTailLimits = { commits: 1_024, bytes: 4 * 1_024 * 1_024 };

/** Limits for at least this many commits, and never below the default. The bytes grow in proportion. */
export function logTailLimits(minCommits = 0): LogTailLimits {
  const commits = Math.max(LIMITS.commits, minCommits);
  return { commits, bytes: (commits * LIMITS.bytes) / LIMITS.commits };
}

/** The newest commits, in memory. */
export class LogTail {
  readonly #limits: LogTailLimits;
  #commits: Commit[] = [];
  #bytes = 0;
  /** Commits up to this index have been dropped. */
  #base: number;

  constructor(base: number, limits: LogTailLimits = LIMITS) {
    this.#base = base;
    this.#limits = limits;
  }

  /** @returns indexes of the commits that were dropped */
  add(commit: Commit): readonly number[] {
    this.#commits.push(commit);
    this.#bytes += bytesOf(commit);
    const { commits, bytes } = this.#limits;
    // Trimming at twice the limit amortizes its cost.
    if (this.#commits.length <= commits * 2 && this.#bytes <= bytes * 2) return [];
    let drop = 0;
    const { length } = this.#commits;
    // The newest commit stays even if it is too large, because no subscriber has read it yet.
    for (; drop < length - 1 && (length - drop > commits || this.#bytes > bytes); drop += 1) {
      this.#bytes -= bytesOf(this.#commits[drop] as Commit);
    }
    const dropped = this.#commits.splice(0, drop).map(({ index }) => index);
    this.#base = dropped.at(-1) ?? this.#base;
    return dropped;
  }

  /** The commits after `index`, oldest first; `undefined` if some of them have been dropped. */
  after(index: number): readonly Commit[] | undefined {
    if (index < this.#base) return undefined;
    return this.#commits.slice(this.#commits.findLastIndex((commit) => commit.index <= index) + 1);
  }

  /** Drops all commits. The log then starts after `base`. */
  reset(base: number): void {
    this.#commits = [];
    this.#bytes = 0;
    this.#base = base;
  }
}

const bytesOf = ({ mutations }: Commit): number =>
  mutations.reduce((sum, mutation) => sum + mutationBytes(mutation), 0);
