import { MAX_TERMS } from '@steppe/domain/internal';
import type { Clock, Logger, Phase, Random, Startable } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import type { Leadership, StateReader, StateStore, StateTransaction } from '@steppe/state';
import { REGION_IDENTITY } from '@steppe/state/internal';
import { reservedName } from '@steppe/values/internal';
import { regionIdentity } from './region-identity.js';

interface RegionLineageDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Records each leadership in its first commit, so that no number of later ones can hide a fork. */
export class RegionLineage implements Startable {
  readonly name = reservedName('region-lineage');
  /** Before the other duties of the leader, which makes it the first to hear of an election. */
  readonly phase: Phase = 'membership';
  readonly #duty: Duty;
  #termId: string;

  constructor({ state, leadership, ...deps }: RegionLineageDeps) {
    const newTermId = (): string => deps.random.uuid().slice(-12);
    this.#termId = newTermId();
    this.#duty = new Duty(
      {
        task: 'record the start of its leadership',
        whileLeading: leadership,
        retry: { baseMs: 10, maxMs: 10_000 },
        onEnd: () => (this.#termId = newTermId()),
        round: async () => void (await state.transact((tx) => this.record(tx))),
      },
      deps,
    );
  }

  async start(): Promise<void> {
    this.#duty.start();
  }

  stop(): Promise<void> {
    return this.#duty.stop();
  }

  isRecorded(reader: StateReader): boolean {
    return regionIdentity(reader)?.terms?.at(-1)?.id === this.#termId;
  }

  /** Does nothing in a region without an identity, which no node has seen. */
  record(tx: StateTransaction): void {
    const identity = regionIdentity(tx);
    if (identity === undefined || this.isRecorded(tx)) return;
    const terms = [...(identity.terms ?? []), { id: this.#termId, start: tx.index }].slice(-MAX_TERMS);
    tx.put(REGION_IDENTITY, { ...identity, terms });
  }
}
