import type { Logger } from '@steppe/runtime';
import { CoalescingRunner } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { AllocationHook } from '../hooks/allocation-hook.js';

export type RememberingHook = Pick<AllocationHook, 'name' | 'remembersFiles'>;

interface HookMemoryDeps {
  /** Flushes the files of the allocation. */
  readonly flush: () => Promise<void>;
  /** Resolves when the record is stored. */
  readonly onChange: () => Promise<void>;
  readonly logger: Logger;
}

/** What the hooks of one allocation remember. A value enters the record only after the files that it may call complete. */
export class HookMemory {
  readonly #deps: HookMemoryDeps;
  readonly #stored: Map<string, unknown>;
  /** Wrapped, because a hook may pass the same object again during a flush. */
  readonly #waiting = new Map<string, { readonly value: unknown }>();
  readonly #flushes = new CoalescingRunner(() => this.#flush());

  /** @param stored - from before the agent restarted, by the name of the hook */
  constructor(stored: Readonly<Record<string, unknown>>, deps: HookMemoryDeps) {
    this.#deps = deps;
    this.#stored = new Map(Object.entries(stored));
  }

  /** The values for the record; `undefined` if there are none. */
  get stored(): Readonly<Record<string, unknown>> | undefined {
    return this.#stored.size === 0 ? undefined : Object.fromEntries(this.#stored);
  }

  recall({ name }: RememberingHook): unknown {
    return this.#waiting.has(name) ? this.#waiting.get(name)?.value : this.#stored.get(name);
  }

  /** Resolves when the value is stored, or the attempt has failed. */
  remember({ name, remembersFiles = true }: RememberingHook, value: unknown): Promise<void> {
    if (!remembersFiles) {
      this.#stored.set(name, value);
      return this.#deps.onChange();
    }
    this.#waiting.set(name, { value });
    return this.#flushes.request();
  }

  /** Resolves when no flush is in progress. */
  settled(): Promise<void> {
    return this.#flushes.settled();
  }

  async #flush(): Promise<void> {
    const { flush, onChange, logger } = this.#deps;
    const covered = [...this.#waiting];
    try {
      await flush();
    } catch (error) {
      logger.error('failed to flush allocation directory', { error: errorMessage(error) });
      return;
    }
    for (const [name, entry] of covered) {
      this.#stored.set(name, entry.value);
      if (this.#waiting.get(name) === entry) this.#waiting.delete(name);
    }
    await onChange();
  }
}
