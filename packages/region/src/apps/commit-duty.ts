import type { Clock, Logger, Phase } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import type { Leadership, StateStore } from '@steppe/state';

export interface CommitDutyDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A duty of the leader that is notified of each changed row. */
export abstract class CommitDuty {
  readonly phase: Phase = 'work';
  protected readonly duty: Duty;
  readonly #deps: CommitDutyDeps;
  #unlisten: (() => void) | undefined;

  constructor(task: string, deps: CommitDutyDeps) {
    this.#deps = deps;
    this.duty = new Duty(
      { task, whileLeading: deps.leadership, onEnd: () => this.forget(), round: (signal) => this.round(signal) },
      deps,
    );
  }

  async start(): Promise<void> {
    const { state, leadership } = this.#deps;
    this.#unlisten = state.onDidCommit((commit) => {
      if (!leadership.isLeader) return;
      if (commit === undefined) return this.duty.restart();
      for (const { table, key } of commit.mutations) this.onChange(table, key);
    });
    this.duty.start();
  }

  stop(): Promise<void> {
    this.#unlisten?.();
    return this.duty.stop();
  }

  protected abstract onChange(table: string, key: string): void;

  /** Called when a term ends, or a restore replaces the state. */
  protected abstract forget(): void;

  /** @returns the pause until the next round, in milliseconds */
  protected abstract round(signal: AbortSignal): Promise<number>;
}
