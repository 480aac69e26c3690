import type { Clock } from '@steppe/runtime';
import { LRUCache } from '@steppe/values/internal';

/** No member or address has a longer name. */
const MAX_NAME_LENGTH = 256;

export interface ExpiringMapOptions {
  /** Lifetime of an entry after it was last set, in milliseconds. */
  readonly ttlMs: number;
  /** Maximum number of entries. Beyond that, the one that was set longest ago is removed. */
  readonly maxSize: number;
}

/** A map whose entries expire. Its size is limited, so that names sent by unknown peers cannot exhaust the memory. */
export class ExpiringMap<V> {
  readonly #options: ExpiringMapOptions;
  readonly #clock: Clock;
  /** In order of expiry. */
  readonly #entries: LRUCache<string, { readonly value: V; readonly expiresMs: number }>;

  constructor(options: ExpiringMapOptions, { clock }: { readonly clock: Clock }) {
    this.#options = options;
    this.#clock = clock;
    this.#entries = new LRUCache({ maxSize: options.maxSize, sizeCalculation: () => 1 });
  }

  get size(): number {
    this.#dropExpired();
    return this.#entries.size;
  }

  get(name: string): V | undefined {
    const entry = this.#entries.peek(name);
    return entry === undefined || entry.expiresMs <= this.#clock.monotonic() ? undefined : entry.value;
  }

  values(): readonly V[] {
    this.#dropExpired();
    return Array.from(this.#entries.values(), ({ value }) => value);
  }

  set(name: string, value: V): void {
    if (name.length > MAX_NAME_LENGTH) return;
    this.#dropExpired();
    this.#entries.set(name, { value, expiresMs: this.#clock.monotonic() + this.#options.ttlMs });
  }

  delete(name: string): void {
    this.#entries.delete(name);
  }

  #dropExpired(): void {
    const now = this.#clock.monotonic();
    for (;;) {
      const [oldest] = this.#entries.rvalues();
      if (oldest === undefined || oldest.expiresMs > now) return;
      this.#entries.pop();
    }
  }
}
