/** The result of a transition function. */
export interface Transition<State, Effect> {
  readonly state: State;
  readonly effects: readonly Effect[];
}

export interface StateMachineDeps<State, Input, Effect> {
  readonly transition: (state: State, input: Input) => Transition<State, Effect>;
  /** Starts the I/O of an effect, whose result is dispatched as another input. Must not throw. */
  readonly perform: (effect: Effect) => void;
  /** Called after the effects of each transition. */
  readonly onTransition?: (before: State, after: State) => void;
}

interface Waiter<State> {
  readonly isReached: (state: State) => boolean;
  readonly resolve: () => void;
}

/** Runs a pure transition function to completion: an input that an effect dispatches waits for the other effects. */
export class StateMachine<State, Input, Effect> {
  readonly #deps: StateMachineDeps<State, Input, Effect>;
  readonly #inputs: Input[] = [];
  readonly #waiters = new Set<Waiter<State>>();
  #state: State;

  constructor(state: State, deps: StateMachineDeps<State, Input, Effect>) {
    this.#state = state;
    this.#deps = deps;
  }

  get state(): State {
    return this.#state;
  }

  dispatch(input: Input): void {
    if (this.#inputs.push(input) > 1) return;
    const { transition, perform, onTransition } = this.#deps;
    try {
      // The loop also visits the inputs that are pushed while it runs.
      for (const next of this.#inputs) {
        const before = this.#state;
        const { state, effects } = transition(before, next);
        this.#state = state;
        for (const effect of effects) perform(effect);
        onTransition?.(before, state);
      }
    } finally {
      this.#inputs.length = 0;
    }
    this.#wake();
  }

  /** Resolves when the state meets a condition, after the inputs dispatched so far. */
  until(isReached: (state: State) => boolean): Promise<void> {
    return new Promise((resolve) => {
      this.#waiters.add({ isReached, resolve });
      if (this.#inputs.length === 0) this.#wake();
    });
  }

  #wake(): void {
    for (const waiter of this.#waiters) {
      if (!waiter.isReached(this.#state)) continue;
      this.#waiters.delete(waiter);
      waiter.resolve();
    }
  }
}
