/** What a group needs of its workers. */
export interface GroupWorker {
  /** Resolves when the worker has stopped. Never rejects. */
  run(): Promise<void>;
  pause(): void;
  resume(): void;
  /** The worker finishes its current work. */
  stop(): void;
}

/** Starts, pauses, replaces and stops the workers of a pool, whatever their work. */
export class WorkerGroup<Worker extends GroupWorker> {
  readonly #create: () => Worker;
  /** Includes those of workers that are shutting down. */
  readonly #loops = new Set<Promise<void>>();
  #workers: readonly Worker[] = [];
  #pausedOf: (size: number) => number = () => 0;

  constructor(create: () => Worker) {
    this.#create = create;
  }

  /** Without those that were replaced or removed. */
  get workers(): readonly Worker[] {
    return this.#workers;
  }

  /** Adds workers, or stops the newest. */
  resize(size: number): void {
    this.#change(size, Math.min(size, this.#workers.length));
  }

  /** Starts new workers, and stops all others. */
  replace(size: number): void {
    this.#change(size, 0);
  }

  /** Pauses the first workers and resumes the others, now and whenever the workers change. */
  setPaused(countOf: (size: number) => number): void {
    this.#pausedOf = countOf;
    this.#applyPause();
  }

  /** Resolves when every worker has finished its work. */
  async stop(): Promise<void> {
    for (const worker of this.#workers) worker.stop();
    await Promise.all(this.#loops);
  }

  #change(size: number, kept: number): void {
    const removed = this.#workers.slice(kept);
    const added = Array.from({ length: size - kept }, () => this.#create());
    this.#workers = [...this.#workers.slice(0, kept), ...added];
    this.#applyPause();
    for (const worker of added) {
      const loop = worker.run().finally(() => this.#loops.delete(loop));
      this.#loops.add(loop);
    }
    for (const worker of removed) worker.stop();
  }

  #applyPause(): void {
    const paused = this.#pausedOf(this.#workers.length);
    for (const [at, worker] of this.#workers.entries()) {
      if (at < paused) worker.pause();
      else worker.resume();
    }
  }
}
