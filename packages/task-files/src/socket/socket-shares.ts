interface ShareLimits {
  readonly perJob: number;
  /** From this number on, only jobs that hold less than `guaranteed` get more. */
  readonly busy: number;
  readonly guaranteed: number;
  readonly perNode: number;
}

/** Far below the agent's limit of open files. */
export const CONNECTION_LIMITS: ShareLimits = { perJob: 2_000, busy: 6_000, guaranteed: 20, perNode: 8_000 };
/** Blocking queries share the node's connection to its server with the templates of all jobs. */
export const REQUEST_LIMITS: ShareLimits = { perJob: 256, busy: 768, guaranteed: 8, perNode: 1_024 };

/** Counts the connections or requests that jobs hold through their sockets, so that no job can starve the others. */
export class SocketShares {
  readonly #limits: ShareLimits;
  readonly #byJob = new Map<string, number>();
  #total = 0;

  constructor(limits: ShareLimits) {
    this.#limits = limits;
  }

  /** @returns a release function; `undefined` if the job has exhausted its share */
  take(job: string): (() => void) | undefined {
    const { perJob, busy, guaranteed, perNode } = this.#limits;
    const held = this.#byJob.get(job) ?? 0;
    if (held >= perJob || this.#total >= (held < guaranteed ? perNode : busy)) return undefined;
    this.#count(job, 1);
    return () => this.#count(job, -1);
  }

  #count(job: string, change: number): void {
    const held = (this.#byJob.get(job) ?? 0) + change;
    if (held === 0) this.#byJob.delete(job);
    else this.#byJob.set(job, held);
    this.#total += change;
  }
}
