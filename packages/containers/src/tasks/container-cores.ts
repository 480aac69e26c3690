import { coresText, errorMessage } from '@steppe/domain';
import type { Logger } from '@steppe/runtime';
import type { Engine } from '../engine/engine.js';

export interface ContainerCoresDeps {
  readonly engine: Pick<Engine, 'setCores'>;
  /** Cores to use until others are given. */
  readonly sharedCores: () => string;
  readonly logger: Logger;
}

/** Keeps containers off the processor cores that tasks have reserved. */
export class ContainerCores {
  readonly #deps: ContainerCoresDeps;
  /** Cores that each container has, by its id; empty if unknown. */
  readonly #containers = new Map<string, string>();
  #shared: string | undefined;
  #work: Promise<void> = Promise.resolve();

  constructor(deps: ContainerCoresDeps) {
    this.#deps = deps;
  }

  /** Cores for new containers of tasks that have not reserved any, such as `0-3`; empty if unknown. */
  get shared(): string {
    return this.#shared ?? this.#deps.sharedCores();
  }

  /** Sets the cores for all containers, including those that run. */
  share(cores: readonly number[]): void {
    this.#shared = coresText(cores);
    void this.align();
  }

  /** Adds a container of a task without reserved cores. @param cores - those that it has; empty if unknown */
  add(containerId: string, cores = ''): void {
    this.#containers.set(containerId, cores);
    void this.align();
  }

  remove(containerId: string): void {
    this.#containers.delete(containerId);
  }

  /** Retries changes that the engine has not applied yet. Never rejects. */
  align(): Promise<void> {
    // Serialized, so that an older change never overwrites a newer one.
    this.#work = this.#work.then(() => this.#align());
    return this.#work;
  }

  async #align(): Promise<void> {
    const { engine, logger } = this.#deps;
    for (const [containerId, cores] of this.#containers) {
      const shared = this.#shared;
      if (shared === undefined || cores === shared || !this.#containers.has(containerId)) continue;
      try {
        await engine.setCores(containerId, shared);
        if (this.#containers.has(containerId)) this.#containers.set(containerId, shared);
      } catch (error) {
        const fields = { container_id: containerId, shared_cores: shared, error: errorMessage(error) };
        logger.warn('container may use cores that tasks have reserved', fields);
      }
    }
  }
}
