import type { Phase, Startable } from '@steppe/runtime';

interface Part {
  /** Must not wait for Consul. */
  start?(): void;
  stop(): Promise<void>;
}

/** A part of the agent whose code is loaded at its start, and only if the configuration asks for it. */
export class LazyPart<T extends Part> implements Startable {
  readonly name: string;
  readonly phase: Phase;
  readonly #load: () => Promise<T | undefined>;
  #loaded: Promise<T | undefined> = Promise.resolve(undefined);

  /** @param load - returns `undefined` if the part is turned off */
  constructor(name: string, phase: Phase, load: () => Promise<T | undefined>) {
    this.name = name;
    this.phase = phase;
    this.#load = load;
  }

  /** `undefined` before the start, and if the part is turned off. */
  get loaded(): Promise<T | undefined> {
    return this.#loaded;
  }

  async start(): Promise<void> {
    this.#loaded = this.#load();
    (await this.#loaded)?.start?.();
  }

  async stop(): Promise<void> {
    await (await this.#loaded)?.stop();
  }
}
