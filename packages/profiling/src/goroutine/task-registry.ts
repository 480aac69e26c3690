import type { Clock } from '@steppe/runtime';
import { CallStack } from '@steppe/runtime/internal';
import type { SourcePositions } from '../stack/source-positions.js';
import type { Frame } from '../stack/stack-profile.js';

/** Maximum number of stack frames kept for the origin of a task. */
const SITE_FRAMES = 10;
/** Maximum number of tasks, so that leaked tasks do not leak memory. */
const MAX_TASKS = 10_000;

export interface RegisterTaskOptions {
  /** Current activity in one or two words; default `running`. */
  readonly state?: string;
}

/** Handle for the code that registered a task. */
export interface TaskHandle {
  setState(state: string): void;
  /** Removes the task from the list. Later calls do nothing. */
  end(): void;
}

/** A snapshot of a long-running loop or pending call. */
export interface Task {
  readonly name: string;
  readonly state: string;
  /** Time since the registration in milliseconds. */
  readonly ageMs: number;
  /** Stack of the registration, innermost frame first. */
  readonly site: readonly Frame[];
}

/** The running tasks of the process, registered explicitly because JavaScript cannot list pending promises. */
export interface TaskRegistry {
  /**
   * Adds a task to the list; the caller must end it. Captures a stack, so use it for long-lived tasks, not for each
   * request.
   */
  register(name: string, options?: RegisterTaskOptions): TaskHandle;
  /** The current tasks, oldest first. */
  list(): readonly Task[];
  /** Number of tasks that were not added because the list was full. */
  readonly overflow: number;
}

/** A task of the built-in registry. Its `site` is resolved when it is read, so the maps of `origin` can be loaded first. */
export interface ListedTask extends Task {
  readonly origin: CallStack;
}

interface Entry {
  readonly name: string;
  state: string;
  readonly since: number;
  readonly origin: CallStack;
}

export class TaskRegistryImpl implements TaskRegistry {
  readonly #clock: Clock;
  readonly #positions: SourcePositions;
  readonly #maxTasks: number;
  readonly #entries = new Set<Entry>();
  #overflow = 0;

  constructor(
    { maxTasks = MAX_TASKS }: { readonly maxTasks?: number },
    { clock, positions }: { readonly clock: Clock; readonly positions: SourcePositions },
  ) {
    this.#clock = clock;
    this.#positions = positions;
    this.#maxTasks = maxTasks;
  }

  get overflow(): number {
    return this.#overflow;
  }

  register(name: string, { state = 'running' }: RegisterTaskOptions = {}): TaskHandle {
    if (this.#entries.size >= this.#maxTasks) {
      this.#overflow += 1;
      let ended = false;
      return {
        setState: () => undefined,
        end: () => {
          if (!ended) this.#overflow -= 1;
          ended = true;
        },
      };
    }
    // oxlint-disable-next-line typescript/unbound-method -- it only marks the start of the stack
    const origin = new CallStack(SITE_FRAMES, TaskRegistryImpl.prototype.register);
    const entry: Entry = { name, state, since: this.#clock.monotonic(), origin };
    this.#entries.add(entry);
    return {
      setState: (next) => {
        entry.state = next;
      },
      end: () => this.#entries.delete(entry),
    };
  }

  list(): readonly ListedTask[] {
    const positions = this.#positions;
    const now = this.#clock.monotonic();
    return [...this.#entries].map(({ name, state, since, origin }) => ({
      name,
      state,
      ageMs: now - since,
      origin,
      get site() {
        return origin.calls.map((call) => positions.frameOf(call));
      },
    }));
  }
}
