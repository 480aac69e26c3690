import type { Clock, Logger } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import type { Leadership, StateStore } from '@steppe/state';

export interface CommitDutyDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface CommitDutyOptions {
  readonly task: string;
  readonly onChange: (table: string, key: string) => void;
  /** Called when a term ends, or a restore replaces the state. */
  readonly onEnd: () => void;
  readonly round: (signal: AbortSignal) => Promise<number>;
}

/** A duty of the leader that hears of each row that changes. */
export class CommitDuty {
  readonly #deps: CommitDutyDeps;
  readonly #onChange: CommitDutyOptions['onChange'];
  readonly #duty: Duty;
  #unlisten: (() => void) | undefined;

  constructor({ onChange, ...options }: CommitDutyOptions, deps: CommitDutyDeps) {
    this.#deps = deps;
    this.#onChange = onChange;
    this.#duty = new Duty({ ...options, whileLeading: deps.leadership }, deps);
  }

  start(): void {
    const { state, leadership } = this.#deps;
    this.#unlisten = state.onDidCommit((commit) => {
      if (!leadership.isLeader) return;
      if (commit === undefined) return this.#duty.restart();
      for (const { table, key } of commit.mutations) this.#onChange(table, key);
    });
    this.#duty.start();
  }

  wake(): void {
    this.#duty.wake();
  }

  stop(): Promise<void> {
    this.#unlisten?.();
    return this.#duty.stop();
  }
}
