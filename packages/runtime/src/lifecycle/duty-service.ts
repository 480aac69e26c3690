import { Duty, type DutyDeps, type DutyOptions } from './duty.js';
import type { Phase, Startable } from './startable.js';

/** A service whose start and stop are those of one {@link Duty}. */
export abstract class DutyService implements Startable {
  abstract readonly name: string;
  readonly phase: Phase = 'work';
  readonly #duty: Duty;

  constructor(options: Omit<DutyOptions, 'round'>, deps: DutyDeps) {
    this.#duty = new Duty({ ...options, round: (signal) => this.round(signal) }, deps);
  }

  async start(): Promise<void> {
    this.#duty.start();
  }

  stop(): Promise<void> {
    return this.#duty.stop();
  }

  /** See {@link DutyOptions.round}. */
  protected abstract round(signal: AbortSignal): Promise<number | void>;
}
