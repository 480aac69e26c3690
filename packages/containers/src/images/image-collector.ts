import type { Clock, Logger, Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { Engine } from '../engine/engine.js';
import { engineStatus } from '../errors.js';

export interface ImageCollectorDeps {
  readonly engine: Engine;
  /**
   * Whether the agent has fetched an image. Other images are never removed, because they may have been built on the
   * node and exist nowhere else.
   */
  readonly isFetched: (imageId: string) => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface ImageCollectorOptions {
  readonly enabled: boolean;
  /** Time between the release of an image by its last user and its removal, milliseconds. */
  readonly delayMs: number;
}

const MAX_ATTEMPTS = 3;
const RETRY_MS = 3_000;
/** The engine has no such image, or something else uses it. */
const SETTLED = new Set([404, 409]);

/** Removes the images that the agent has fetched, and that no task has used for some time. */
export class ImageCollector {
  readonly #options: ImageCollectorOptions;
  readonly #deps: ImageCollectorDeps;
  /** Users by image id. */
  readonly #users = new Map<string, Set<string>>();
  readonly #timers = new Map<string, Timer>();
  #isClosed = false;

  constructor(options: ImageCollectorOptions, deps: ImageCollectorDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Keeps an image until `user` releases it. */
  use(imageId: string, user: string): void {
    this.#timers.get(imageId)?.cancel();
    this.#timers.delete(imageId);
    const users = this.#users.get(imageId) ?? new Set();
    this.#users.set(imageId, users.add(user));
  }

  release(imageId: string, user: string): void {
    const users = this.#users.get(imageId);
    if (users?.delete(user) !== true || users.size > 0) return;
    this.#users.delete(imageId);
    if (this.#options.enabled && !this.#isClosed && this.#deps.isFetched(imageId))
      this.#plan(imageId, this.#options.delayMs, 1);
  }

  /** Cancels all scheduled removals, and schedules no more. */
  close(): void {
    this.#isClosed = true;
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  #plan(imageId: string, delayMs: number, attempt: number): void {
    const timer = this.#deps.clock.setTimer(delayMs, () => void this.#remove(imageId, attempt));
    this.#timers.set(imageId, timer);
  }

  async #remove(imageId: string, attempt: number): Promise<void> {
    const { engine, logger } = this.#deps;
    this.#timers.delete(imageId);
    try {
      if (await engine.removeImage(imageId)) logger.info('unused image removed', { image_id: imageId });
    } catch (error) {
      if (SETTLED.has(engineStatus(error))) return;
      logger.warn('failed to remove unused image', { image_id: imageId, error: errorMessage(error) });
      if (attempt < MAX_ATTEMPTS && !this.#users.has(imageId)) this.#plan(imageId, RETRY_MS, attempt + 1);
    }
  }
}
