import { sleep, type Clock } from '@steppe/runtime';
import { MemoryEngine, type EngineSink, type Mutation, type StateImage } from '@steppe/state';

/** Storage that starts with the previous leader's state, and whose commits take time. */
export class SimulatedEngine extends MemoryEngine {
  readonly #image: StateImage;
  readonly #clock: Clock;
  readonly #latencyMs: (mutations: readonly Mutation[]) => number;
  #sink: EngineSink | undefined;
  #index: number;

  constructor(image: StateImage, clock: Clock, latencyMs: (mutations: readonly Mutation[]) => number) {
    super();
    this.#image = image;
    this.#index = image.index;
    this.#clock = clock;
    this.#latencyMs = latencyMs;
  }

  override async open(sink: EngineSink): Promise<void> {
    await super.open(sink);
    this.#sink = sink;
    sink.reset(this.#image);
  }

  override async append(mutations: readonly Mutation[]): Promise<number> {
    const latencyMs = this.#latencyMs(mutations);
    await sleep(this.#clock, latencyMs);
    // As on etcd, a transaction cannot predict its index.
    this.#index += 1 + (latencyMs % 2);
    this.#sink?.commit({ index: this.#index, mutations });
    return this.#index;
  }
}
