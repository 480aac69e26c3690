/** Long work as a generator. It may be paused wherever it yields, which should be well within a millisecond. */
export type Steps<T> = Generator<undefined, T, undefined>;

/** Runs the work without a pause. */
export function runSync<T>(steps: Steps<T>): T {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}

/** Number of cheap items per step, so that the steps themselves cost little. */
const STEP_ITEMS = 16;

/** Calls `visit` for each item. */
export function* eachInSteps<T>(items: Iterable<T>, visit: (item: T) => void): Steps<void> {
  let count = 0;
  for (const item of items) {
    visit(item);
    count += 1;
    if (count % STEP_ITEMS === 0) yield;
  }
}

/** The items that pass a test, in order. */
export function* filterInSteps<T>(items: Iterable<T>, test: (item: T) => boolean): Steps<readonly T[]> {
  const passed: T[] = [];
  yield* eachInSteps(items, (item) => {
    if (test(item)) passed.push(item);
  });
  return passed;
}

/** Work that is done once for several callers. Each of them advances it, so it pauses while it has no callers. */
export class SharedSteps<T> {
  #state: { readonly steps: Steps<T> } | { readonly value: T } | { readonly error: unknown };

  constructor(steps: Steps<T>) {
    this.#state = { steps };
  }

  /** `undefined` until the work has succeeded. */
  get result(): T | undefined {
    return 'value' in this.#state ? this.#state.value : undefined;
  }

  /** Advances the work to its end. @throws what the work throws, to every caller */
  *join(): Steps<T> {
    for (;;) {
      const state = this.#state;
      if ('value' in state) return state.value;
      if ('error' in state) throw state.error;
      if (!this.#advance(state.steps)) yield;
    }
  }

  /** @returns whether the work has ended */
  #advance(steps: Steps<T>): boolean {
    try {
      const { done, value } = steps.next();
      if (done !== true) return false;
      this.#state = { value };
    } catch (error) {
      this.#state = { error };
    }
    return true;
  }
}
