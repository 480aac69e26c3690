import type { ReservedResources } from '@steppe/domain';
import { Backoff, sleep } from '@steppe/runtime';
import { CoalescingRunner, onAbort, raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { CLIENT_METRICS } from '../metrics.js';
import { combined, fingerprintDeadline, type FingerprintNodeDeps, type NodeFingerprint } from './fingerprint-node.js';
import type { FingerprintStore } from './fingerprint-store.js';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';
import { shortages, type FingerprintFailure } from './readiness.js';

interface FingerprintWatchOptions {
  /** Time limit of one attempt, milliseconds. */
  readonly timeoutMs: number;
  readonly reserved: ReservedResources;
}

interface FingerprintWatchDeps extends FingerprintNodeDeps {
  /** `undefined` for agents that keep nothing across a restart. */
  readonly store: FingerprintStore | undefined;
}

/** One fingerprinter, and what is known of it. */
interface Source {
  readonly fingerprinter: Fingerprinter;
  /** Its result before the agent started, which stands in until there is a current one. */
  stored?: Fingerprint | undefined;
  current?: Fingerprint;
  /** The changes that `follow` has reported. */
  followed?: Fingerprint;
  /** Why the last attempt failed. */
  error?: string;
  /** Whether the current result leaves something for allocations. A full disk, for example, is measured again. */
  isDone?: boolean;
}

const RETRIES = { baseMs: 1_000, maxMs: 30_000 };
const NOTHING: Fingerprint = { attributes: {} };

/** Runs the fingerprinters of a node, and repeats each until it has a usable result. */
export class FingerprintWatch {
  readonly #sources: readonly Source[];
  readonly #options: FingerprintWatchOptions;
  readonly #deps: FingerprintWatchDeps;
  readonly #saves = new CoalescingRunner(() => this.#save());
  /** Whether a result arrived between {@link FingerprintWatch.start} and {@link FingerprintWatch.run}. */
  #hasChanged = false;
  #onChange: () => void = () => {
    this.#hasChanged = true;
  };

  constructor(fingerprinters: readonly Fingerprinter[], options: FingerprintWatchOptions, deps: FingerprintWatchDeps) {
    this.#sources = fingerprinters.map((fingerprinter) => ({ fingerprinter }));
    this.#options = options;
    this.#deps = deps;
  }

  get found(): NodeFingerprint {
    return combined(this.#sources.map((source) => overlaid(lastResult(source), source.followed)));
  }

  get failures(): readonly FingerprintFailure[] {
    return this.#sources
      .filter(({ current }) => current === undefined)
      .map(({ fingerprinter: { name }, error = '', stored }) => ({
        name,
        error,
        hasStaleResources: stored?.resources !== undefined,
      }));
  }

  /** Resolves when each fingerprinter has answered, failed or timed out once. Never rejects. */
  async start(): Promise<void> {
    await Promise.all(this.#sources.map((source) => this.#attempt(source)));
    const stored = this.failures.length === 0 ? undefined : await this.#deps.store?.load();
    for (const source of this.#sources) source.stored = stored?.get(source.fingerprinter.name);
    this.#hasChanged = false;
  }

  /** Calls `onChange` whenever {@link FingerprintWatch.found} changes. Resolves once the signal aborted; never rejects. */
  async run(onChange: () => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    this.#onChange = () => {
      if (signal.aborted) return;
      void this.#saves.request();
      onChange();
    };
    void this.#saves.request();
    if (this.#hasChanged) onChange();
    await Promise.all([
      ...this.#sources.flatMap((source) => [this.#repeat(source, signal), this.#follow(source, signal)]),
      new Promise((resolve) => void onAbort(signal, resolve)),
    ]);
    await this.#saves.settled();
  }

  /** Runs a fingerprinter once more, although it has a result. Never rejects. */
  async rerun(name: string, signal: AbortSignal): Promise<void> {
    const source = this.#sources.find(({ fingerprinter }) => fingerprinter.name === name);
    if (source === undefined) return;
    source.isDone = false;
    await this.#attempt(source, signal);
  }

  async #repeat(source: Source, signal: AbortSignal): Promise<void> {
    const backoff = new Backoff(RETRIES);
    const isDue = (): boolean => source.isDone !== true && !signal.aborted;
    while (isDue()) {
      await sleep(this.#deps.clock, backoff.next(), { signal }).catch(() => undefined);
      if (isDue()) await this.#attempt(source, signal);
    }
  }

  async #follow(source: Source, signal: AbortSignal): Promise<void> {
    const onFound = (found: Fingerprint): void => {
      source.followed = overlaid(source.followed, found);
      this.#onChange();
    };
    await source.fingerprinter.follow?.(onFound, { signal });
  }

  async #attempt(source: Source, signal?: AbortSignal): Promise<void> {
    const { clock, logger, metrics } = this.#deps;
    const { name } = source.fingerprinter;
    // Goes on after the timeout, so that a late result is used.
    const find = async (): Promise<void> => this.#accept(source, await source.fingerprinter.fingerprint());
    try {
      await raceDeadline({ ...fingerprintDeadline(name, this.#options.timeoutMs, clock), signals: [signal] }, find);
    } catch (cause) {
      if (source.isDone === true || signal?.aborted === true) return;
      const error = errorMessage(cause);
      logger[error === source.error ? 'debug' : 'warn']('fingerprint failed', { fingerprinter: name, error });
      metrics.incrCounter(CLIENT_METRICS.fingerprintFailed, 1, { fingerprinter: name });
      source.error = error;
    }
  }

  #accept(source: Source, found: Fingerprint): void {
    const { logger } = this.#deps;
    const { name } = source.fingerprinter;
    const isDone = shortages(found.resources ?? {}, this.#options.reserved).length === 0;
    if (source.isDone === true || (source.current !== undefined && !isDone)) return;
    source.current = found;
    source.isDone = isDone;
    if (source.error !== undefined) logger.info('fingerprint succeeded', { fingerprinter: name });
    for (const warning of found.warnings ?? []) logger.warn(warning, { fingerprinter: name });
    this.#onChange();
  }

  async #save(): Promise<void> {
    const known = new Map(this.#sources.map((source) => [source.fingerprinter.name, lastResult(source)]));
    await this.#deps.store?.save(known);
  }
}

const lastResult = ({ current, stored }: Source): Fingerprint => current ?? stored ?? NOTHING;

const overlaid = (base: Fingerprint = NOTHING, change: Fingerprint = NOTHING): Fingerprint => ({
  attributes: {
    ...Object.fromEntries(Object.entries(base.attributes).filter(([name]) => change.removed?.includes(name) !== true)),
    ...change.attributes,
  },
  removed: [...new Set([...(base.removed ?? []), ...(change.removed ?? [])])],
  resources: { ...base.resources, ...change.resources },
});
