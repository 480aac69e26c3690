import type { Clock, Phase, Startable } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import type { Leadership } from '@steppe/state';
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
  readonly #state: ReplicaDeps['state'];
  readonly #duties: readonly Duty[];
  #unlisten: (() => void) | undefined;

  /** @param replicas - empty in the authoritative region */
  constructor(replicas: readonly Replica[], deps: RegionReplicationDeps) {
    this.#state = deps.state;
    this.#duties = replicas.map((replica) => createDuty(replica, deps));
  }

  async start(): Promise<void> {
    this.#unlisten = this.#state.onDidCommit((commit) => {
      // A restore can bring back rows that the other region has deleted, such as revoked tokens.
      if (commit === undefined) for (const duty of this.#duties) duty.restart();
    });
    for (const duty of this.#duties) duty.start();
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
    await Promise.all(this.#duties.map((duty) => duty.stop()));
  }
}

function createDuty(replica: Replica, deps: RegionReplicationDeps): Duty {
  /** A new term, and a round after a failure, compare everything again. */
  let last: { readonly index: number; readonly signal: AbortSignal } | undefined;
  const round = async (signal: AbortSignal): Promise<void> => {
    const index = last?.signal === signal ? last.index : 0;
    last = undefined;
    last = { index: await replica.copy(index, deps, signal), signal };
  };
  const fault = 'replication from the authoritative region fails';
  return new Duty(
    { task: `replicate ${replica.what}`, intervalMs: 0, retry: RETRIES, fault, whileLeading: deps.leadership, round },
    deps,
  );
}
