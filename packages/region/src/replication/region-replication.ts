import { Backoff, sleep, type Clock, type Phase, type Startable } from '@steppe/runtime';
import type { Leadership } from '@steppe/state';
import { errorMessage } from '@steppe/values';
import type { Replica, ReplicaDeps } from './replica.js';

export interface RegionReplicationDeps extends ReplicaDeps {
  readonly leadership: Leadership;
  readonly clock: Clock;
}

const RETRIES = { baseMs: 1_000, maxMs: 30_000 };

/**
 * Replicates global data from the authoritative region: waits for changes there, and applies the differences
 * here. Runs on the region's leader.
 */
export class RegionReplication implements Startable {
  readonly name = 'region-replication';
  readonly phase: Phase = 'work';
  readonly #replicas: readonly Replica[];
  readonly #deps: RegionReplicationDeps;
  #running: AbortController | undefined;
  #loops: readonly Promise<void>[] = [];
  readonly #unlisten: (() => void)[] = [];

  /** @param replicas - empty in the authoritative region */
  constructor(replicas: readonly Replica[], deps: RegionReplicationDeps) {
    this.#replicas = replicas;
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { leadership, state } = this.#deps;
    this.#unlisten.push(
      leadership.onDidChange((leads) => (leads ? this.#startLoops() : this.#stopLoops())),
      state.onDidCommit((commit) => {
        // A restore can bring back rows that the other region has deleted, such as revoked tokens.
        if (commit !== undefined || this.#running === undefined) return;
        this.#stopLoops();
        this.#startLoops();
      }),
    );
    if (leadership.isLeader) this.#startLoops();
  }

  async stop(): Promise<void> {
    for (const unlisten of this.#unlisten.splice(0)) unlisten();
    this.#stopLoops();
    await Promise.all(this.#loops);
  }

  #startLoops(): void {
    if (this.#running !== undefined) return;
    this.#running = new AbortController();
    const { signal } = this.#running;
    this.#loops = this.#replicas.map((replica) => this.#replicate(replica, signal));
  }

  #stopLoops(): void {
    this.#running?.abort(new Error('no longer the leader'));
    this.#running = undefined;
    for (const replica of this.#replicas) this.#deps.logger.faults?.set(replica, undefined);
  }

  /** Replicates until aborted. Never rejects. */
  async #replicate(replica: Replica, signal: AbortSignal): Promise<void> {
    let index = 0;
    const backoff = new Backoff(RETRIES);
    while (!signal.aborted) {
      try {
        index = await replica.copy(index, this.#deps, signal);
        backoff.reset();
        this.#deps.logger.faults?.set(replica, undefined);
      } catch (error) {
        if (signal.aborted) return;
        this.#deps.logger.error('failed to replicate', { what: replica.what, error: errorMessage(error) });
        this.#deps.logger.faults?.set(replica, 'replication from the authoritative region fails');
        index = 0;
        await sleep(this.#deps.clock, backoff.next(), { signal }).catch(() => undefined);
      }
    }
  }
}
