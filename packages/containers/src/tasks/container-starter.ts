import { sleep, type Clock } from '@steppe/runtime';
import { backoffMs } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Container, Engine } from '../engine/engine.js';
import { containersError, engineStatus, isUnanswered, startRefused } from '../errors.js';

export interface ContainerStarterDeps {
  readonly engine: Engine;
  readonly clock: Clock;
}

export interface NewContainer {
  readonly name: string;
  readonly body: object;
  /** Number of retries if the name is taken. */
  readonly attempts: number;
}

const RETRY = { baseMs: 100, maxMs: 60_000 };
/** Podman has no specific HTTP status for this. */
const TAKEN = /name \S+ (?:is )?already in use/;

/** Creates and starts containers, and decides which failures another attempt may fix. */
export class ContainerStarter {
  readonly #engine: Engine;
  readonly #clock: Clock;

  constructor({ engine, clock }: ContainerStarterDeps) {
    this.#engine = engine;
    this.#clock = clock;
  }

  /** @returns the id of the new container, or of a running one with this name */
  async create({ name, body, attempts }: NewContainer): Promise<string> {
    for (let attempt = 0; ; attempt += 1) {
      try {
        return await this.#engine.create(name, body);
      } catch (error) {
        const isTaken = engineStatus(error) === 409 || TAKEN.test(errorMessage(error));
        if (!isTaken || attempt >= attempts) throw createFailure(name, error);
        const holder = await this.#engine.inspect(name);
        if (holder?.isRunning === true) return holder.id;
        if (holder !== undefined) await this.#engine.remove(holder.id);
        await sleep(this.#clock, backoffMs(RETRY, attempt + 1));
      }
    }
  }

  /** Removes the container if it cannot be started. */
  async start(id: string, name: string): Promise<Container> {
    try {
      await this.#engine.start(id);
    } catch (error) {
      await this.#engine.remove(id).catch(() => undefined);
      const message = `Failed to start container ${id}: ${errorMessage(error)}`;
      throw isUnanswered(error) ? startFailed(name, message, error) : startRefused(message, error);
    }
    const failed = (problem: string, cause?: unknown) =>
      startFailed(name, `failed to inspect started container ${id}: ${problem}`, cause);
    const container = await this.#engine.inspect(id).catch((error: unknown) => {
      throw failed(errorMessage(error), error);
    });
    if (container === undefined) throw failed('it has been removed');
    return container;
  }
}

function createFailure(name: string, error: unknown): Error {
  const message = `failed to create container: ${errorMessage(error)}`;
  // The image may have been removed, and is pulled again by the next attempt.
  const mayPass = isUnanswered(error) || engineStatus(error) === 404 || message.includes('duplicate mount point');
  return mayPass ? startFailed(name, message, error) : startRefused(message, error);
}

const startFailed = (task: string, message: string, cause?: unknown): Error =>
  containersError({ code: 'DRIVER_START_FAILED', task }, message, cause);
