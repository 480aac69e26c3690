import type { Clock, Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { Engine, ListedContainer } from '../engine/engine.js';
import { ALLOC_LABEL, NODE_LABEL } from '../request/labels.js';
import type { PluginSettings } from '../settings/plugin-settings.js';

export interface DanglingContainersDeps {
  readonly engine: Engine;
  /** Whether a task or group of this agent owns the container. */
  readonly isKnown: (containerId: string) => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Removes running containers that belong to allocations of this node, but to none that the agent knows. */
export class DanglingContainers {
  readonly #options: PluginSettings['gc']['dangling'];
  readonly #deps: DanglingContainersDeps;
  #nextMs: number;

  constructor(options: PluginSettings['gc']['dangling'], deps: DanglingContainersDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#nextMs = deps.clock.monotonic() + Math.max(options.periodMs, options.creationGraceMs);
  }

  /** Looks for them if a check is due. Called periodically while the engine is healthy. Never rejects. */
  async check(nodeId: string): Promise<void> {
    const { clock, engine, isKnown, logger } = this.#deps;
    const { enabled, periodMs, creationGraceMs, dryRun } = this.#options;
    if (!enabled || clock.monotonic() < this.#nextMs) return;
    this.#nextMs = clock.monotonic() + periodMs;
    try {
      const oldest = clock.now() - creationGraceMs;
      const dangling = (await engine.containers()).filter(
        (container) => isOfTask(container, nodeId) && container.createdMs < oldest && !isKnown(container.id),
      );
      for (const { id, names } of dangling) {
        logger.info(dryRun ? 'dangling container found' : 'removing dangling container', {
          container_id: id,
          name: names.join(','),
        });
        if (!dryRun) await engine.remove(id);
      }
    } catch (error) {
      logger.warn('failed to remove dangling containers', { error: errorMessage(error) });
    }
  }
}

/** Another agent, or Nomad, may use the same engine. */
const isOfTask = ({ labels }: ListedContainer, nodeId: string): boolean =>
  labels[NODE_LABEL] === nodeId && labels[ALLOC_LABEL] !== undefined;
