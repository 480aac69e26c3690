import type { Logger } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { coresText } from '@steppe/values/internal';
import type { Engine } from '../engine/engine.js';
import type { EngineHealth } from '../fingerprint/engine-health.js';

export interface ContainerCoresDeps {
  readonly engine: Pick<Engine, 'setCores'>;
  readonly health: Pick<EngineHealth, 'abilities'>;
  /** Cores to use until others are given. */
  readonly sharedCores: () => string;
  readonly logger: Logger;
}

/** How engines refuse cores that they do not have. Anchored, because other errors quote text from the job. */
const REFUSAL =
  /^(?:failed to create container: )?Error response from daemon: (?:container create: |Cannot update container \w+: )?requested CPUs are not available/i;

/** Keeps containers off the processor cores that tasks have reserved. */
export class ContainerCores {
  readonly #deps: ContainerCoresDeps;
  /** Cores that each container has, by its id; empty if unknown. */
  readonly #containers = new Map<string, string>();
  /** Containers whose latest change failed, so that it is logged once. */
  readonly #failed = new Set<string>();
  #shared: string | undefined;
  /** The cores that the engine has refused. */
  #refused = '';
  readonly #updates = new SerialQueue();

  constructor(deps: ContainerCoresDeps) {
    this.#deps = deps;
  }

  /** Cores for new containers of tasks that have not reserved any, such as `0-3`; empty for all. */
  get shared(): string {
    const cores = this.#shared ?? this.#deps.sharedCores();
    return cores === this.#refused || this.#deps.health.abilities.lacks.includes('cpuset') ? '' : cores;
  }

  /** Whether the engine has refused to keep containers on the shared cores. */
  get isRefused(): boolean {
    return this.#failed.size > 0 || (this.#refused === this.#shared && this.#refused !== '');
  }

  /**
   * Stops asking for shared cores if an error shows that the engine does not have them, as on another machine.
   * @returns whether it does
   */
  noteRefusal(cores: string, error: unknown): boolean {
    if (cores === '' || !REFUSAL.test(errorMessage(error))) return false;
    if (cores !== this.#refused) {
      const fields = { shared_cores: cores, error: errorMessage(error) };
      this.#deps.logger.warn('containers may use all cores, because the engine refuses the shared ones', fields);
    }
    this.#refused = cores;
    return true;
  }

  /** Sets the cores for all containers, including those that run. */
  share(cores: readonly number[]): void {
    this.#shared = coresText(cores);
    void this.align();
  }

  /**
   * Adds a container of a task without reserved cores.
   * @param cores - the cores that it has; empty if unknown
   */
  add(containerId: string, cores = ''): void {
    this.#containers.set(containerId, cores);
    void this.align();
  }

  remove(containerId: string): void {
    this.#containers.delete(containerId);
    this.#failed.delete(containerId);
  }

  /** Retries changes that the engine has not applied yet. Never rejects. */
  align(): Promise<void> {
    // Serialized, so that an older change never overwrites a newer one.
    return this.#updates.run(() => this.#align());
  }

  async #align(): Promise<void> {
    const { engine, logger } = this.#deps;
    for (const [containerId, cores] of this.#containers) {
      const shared = this.#shared === undefined ? '' : this.shared;
      if (shared === '' || cores === shared || !this.#containers.has(containerId)) continue;
      try {
        await engine.setCores(containerId, shared);
        if (this.#containers.has(containerId)) this.#containers.set(containerId, shared);
        this.#failed.delete(containerId);
      } catch (error) {
        if (this.noteRefusal(shared, error) || this.#failed.has(containerId)) continue;
        if (this.#containers.has(containerId)) this.#failed.add(containerId);
        const fields = { container_id: containerId, shared_cores: shared, error: errorMessage(error) };
        logger.warn('container may use cores that tasks have reserved', fields);
      }
    }
  }
}
