import { sleep, type Clock } from '@steppe/runtime';
import { SteppeError } from '@steppe/values';
import { MemoryEngine, type EngineSink, type Mutation, type StateImage } from '@steppe/state';

/** Decides how long a commit takes, and whether it fails: before it is stored, or only its reply. */
export type CommitModel = (mutations: readonly Mutation[]) => {
  readonly latencyMs: number;
  /** Indexes that the commit skips. */
  readonly gap?: number;
  readonly fault: 'fail-commit' | 'lose-commit-reply' | 'not-leader' | undefined;
};

export const STORAGE_FAULT = 'simulated fault of the storage';

/** Storage that starts with the previous leader's state, and whose commits take time. */
export class SimulatedEngine extends MemoryEngine {
  readonly #image: StateImage;
  readonly #clock: Clock;
  readonly #model: CommitModel;
  #sink: EngineSink | undefined;
  #index: number;

  constructor(image: StateImage, clock: Clock, model: CommitModel) {
    super();
    this.#image = image;
    this.#index = image.index;
    this.#clock = clock;
    this.#model = model;
  }

  override async open(sink: EngineSink): Promise<void> {
    await super.open(sink);
    this.#sink = sink;
    sink.reset(this.#image);
  }

  override async append(mutations: readonly Mutation[]): Promise<number> {
    const { latencyMs, fault, gap = latencyMs % 2 } = this.#model(mutations);
    if (fault === 'not-leader') throw new SteppeError({ code: 'STATE_NOT_LEADER' }, STORAGE_FAULT);
    await sleep(this.#clock, latencyMs);
    if (fault === 'fail-commit') throw new SteppeError({ code: 'STATE_STORAGE_FAILED' }, STORAGE_FAULT);
    // As on etcd, a transaction cannot predict its index.
    this.#index += 1 + gap;
    this.#sink?.commit({ index: this.#index, mutations });
    if (fault === 'lose-commit-reply') throw new SteppeError({ code: 'STATE_OUTCOME_UNKNOWN' }, STORAGE_FAULT);
    return this.#index;
  }
}
