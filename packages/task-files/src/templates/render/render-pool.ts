import { programFile, type Clock, type Logger, type Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { Renderer, RenderReply, RenderRequest } from './render-messages.js';
import { RenderProcess } from './render-process.js';
import { renderTemplate } from './render-template.js';

export interface RenderPoolDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Default: the program of this package. */
  readonly program?: string;
}

/** How long a rendering waits for a busy process before another one starts. Most templates take a millisecond. */
const GROW_AFTER_MS = 100;
/** Backoff after a process has failed to start. */
const RETRY_MS = 1_000;
const IDLE_MS = 10_000;

/**
 * Renders templates in processes, which start on demand and exit when idle. Callers bound their number by limiting
 * concurrent calls.
 */
export class RenderPool implements Renderer {
  readonly #deps: RenderPoolDeps;
  readonly #processes = new Set<RenderProcess>();
  /** The most recently used process is last, so that the others expire. */
  #idle: { readonly renderer: RenderProcess; readonly expiry: Timer }[] = [];
  readonly #waiting = new Set<(renderer: RenderProcess | undefined) => void>();
  /** `null` if a bundled app lacks the program, or it cannot be loaded. */
  #program: string | null | undefined;
  #problem: string | undefined;
  #isStarting = false;
  #hasEverStarted = false;
  #growth: Timer | undefined;

  constructor(deps: RenderPoolDeps) {
    this.#deps = deps;
    this.#program = deps.program;
  }

  async render(request: RenderRequest, signal: AbortSignal): Promise<RenderReply> {
    // The first process may have been killed from outside, through no fault of the template.
    for (let attempt = 1; ; attempt += 1) {
      const renderer = await this.#acquire(signal);
      if (renderer === undefined) return renderTemplate(request);
      try {
        return await renderer.render(request);
      } catch (error) {
        if (attempt === 2) return { error: errorMessage(error) };
      } finally {
        this.#release(renderer);
      }
    }
  }

  /** Why templates are rendered in the calling thread. */
  findProblem(): string | undefined {
    this.#findProgram();
    return this.#problem;
  }

  stop(): void {
    this.#growth?.cancel();
    this.#growth = undefined;
    for (const { expiry } of this.#idle.splice(0)) expiry.cancel();
    for (const renderer of this.#processes) renderer.kill();
    this.#processes.clear();
  }

  #findProgram(): string | null {
    if (this.#program !== undefined) return this.#program;
    try {
      this.#program = programFile({
        packageName: '@steppe/task-files',
        name: 'template-renderer',
        from: import.meta.url,
      });
    } catch (error) {
      this.#fallBack(error);
    }
    return this.#program ?? null;
  }

  #fallBack(error: unknown): void {
    this.#program = null;
    this.#problem = errorMessage(error);
    this.#deps.logger.warn('templates are rendered in the main thread, where a job can stall the agent', {
      error: errorMessage(error),
    });
    for (const take of this.#waiting) take(undefined);
    this.#waiting.clear();
  }

  /** @returns `undefined` if there is no usable program */
  async #acquire(signal: AbortSignal): Promise<RenderProcess | undefined> {
    signal.throwIfAborted();
    if (this.#findProgram() === null) return undefined;
    for (let idle = this.#idle.pop(); idle !== undefined; idle = this.#idle.pop()) {
      idle.expiry.cancel();
      if (!idle.renderer.hasEnded) return idle.renderer;
      this.#processes.delete(idle.renderer);
    }
    return new Promise((resolve, reject) => {
      const take = (renderer: RenderProcess | undefined): void => {
        signal.removeEventListener('abort', abort);
        resolve(renderer);
      };
      const abort = (): void => {
        this.#waiting.delete(take);
        reject(signal.reason as Error);
      };
      signal.addEventListener('abort', abort, { once: true });
      this.#waiting.add(take);
      this.#grow();
    });
  }

  #release(renderer: RenderProcess): void {
    const [take] = this.#waiting;
    if (renderer.hasEnded) this.#processes.delete(renderer);
    else if (take === undefined) {
      this.#idle.push({ renderer, expiry: this.#deps.clock.setTimer(IDLE_MS, () => this.#expire(renderer)) });
    } else {
      this.#waiting.delete(take);
      take(renderer);
    }
    this.#growth?.cancel();
    this.#growth = undefined;
    this.#grow();
  }

  #expire(renderer: RenderProcess): void {
    this.#idle = this.#idle.filter((idle) => idle.renderer !== renderer);
    this.#processes.delete(renderer);
    renderer.kill();
  }

  /** Starts a process if renderings are waiting: the first one at once, others after a delay. */
  #grow(): void {
    if (this.#waiting.size === 0 || this.#isStarting || this.#growth !== undefined) return;
    if (this.#processes.size === 0) void this.#start();
    else this.#startAfter(GROW_AFTER_MS);
  }

  #startAfter(ms: number): void {
    this.#growth = this.#deps.clock.setTimer(ms, () => {
      this.#growth = undefined;
      if (this.#waiting.size > 0) void this.#start();
    });
  }

  async #start(): Promise<void> {
    const program = this.#findProgram();
    if (program === null) return;
    this.#isStarting = true;
    let renderer: RenderProcess | undefined;
    try {
      renderer = new RenderProcess(program, this.#deps.clock);
      this.#processes.add(renderer);
      await renderer.ready;
      this.#hasEverStarted = true;
      this.#isStarting = false;
      this.#release(renderer);
    } catch (error) {
      this.#isStarting = false;
      if (renderer !== undefined) this.#processes.delete(renderer);
      if (renderer?.hasThrown === true && !this.#hasEverStarted) this.#fallBack(error);
      if (this.#waiting.size === 0) return;
      // A node that is short of memory or processes may recover, so templates wait instead of failing their tasks.
      this.#deps.logger.warn('failed to start a template renderer', { error: errorMessage(error) });
      this.#startAfter(RETRY_MS);
    }
  }
}
