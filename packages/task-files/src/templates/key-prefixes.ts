import { Deferred, sleep, type Clock } from '@steppe/runtime';
import { abortable, onAbort } from '@steppe/runtime/internal';

/** Consul scans all keys of a prefix for its index, which pays only if it saves many reads. */
const MIN_KEYS = 32;
const POLL_MS = 2_000;
/** The index does not show a change of ACLs, nor that a lagging server has answered the last read. */
const MAX_AGE_MS = 300_000;

interface KeyPrefixesDeps {
  readonly clock: Clock;
  /** Resolves with 0 if Consul does not tell. */
  readonly readIndex: (url: string, signal: AbortSignal) => Promise<number>;
}

interface Prefix {
  /** The signal of each polled key, and the first change that the key has not seen. */
  readonly keys: Map<AbortSignal, Deferred<void> | undefined>;
  readonly end: AbortController;
  /** The arrival of the first index. Both are `undefined` until there are enough keys. */
  firstChange?: Deferred<void>;
  nextChange?: Deferred<void>;
}

/** Polls the index of a prefix in place of its many keys, so that these cost nothing while none of them changes. */
export class KeyPrefixes {
  readonly #deps: KeyPrefixesDeps;
  readonly #prefixes = new Map<string, Prefix>();

  constructor(deps: KeyPrefixesDeps) {
    this.#deps = deps;
  }

  /**
   * Resolves when a key may have changed since its last call.
   * @param signal - identifies the key, and is aborted when that is no longer used
   */
  async waitForChange(url: string, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const prefix = this.#join(url, signal);
    const change = prefix.keys.get(signal) ?? prefix.firstChange;
    if (change !== undefined) await abortable(change.promise, signal);
    signal.throwIfAborted();
    prefix.keys.set(signal, prefix.nextChange);
  }

  #join(url: string, signal: AbortSignal): Prefix {
    const prefix: Prefix = this.#prefixes.get(url) ?? { keys: new Map(), end: new AbortController() };
    if (prefix.keys.has(signal)) return prefix;
    this.#prefixes.set(url, prefix);
    prefix.keys.set(signal, undefined);
    onAbort(signal, () => {
      prefix.keys.delete(signal);
      if (prefix.keys.size > 0) return;
      prefix.end.abort();
      this.#prefixes.delete(url);
    });
    if (prefix.keys.size >= MIN_KEYS && prefix.nextChange === undefined) void this.#poll(url, prefix);
    return prefix;
  }

  async #poll(url: string, prefix: Prefix): Promise<void> {
    const { clock, readIndex } = this.#deps;
    const { signal } = prefix.end;
    let last = { index: 0, atMs: 0 };
    prefix.nextChange = new Deferred();
    prefix.firstChange = prefix.nextChange;
    while (!signal.aborted) {
      // The reads of the keys report a failure.
      const index = await readIndex(url, signal).catch(() => 0);
      if (index === 0 || index !== last.index || clock.monotonic() - last.atMs > MAX_AGE_MS) {
        last = { index, atMs: clock.monotonic() };
        prefix.nextChange.resolve();
        prefix.nextChange = new Deferred();
      }
      await sleep(clock, POLL_MS, { signal }).catch(() => undefined);
    }
  }
}
