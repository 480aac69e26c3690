import type { StackCall } from './call-stack.js';

/** Where work was created, or where it waits. A `WeakRef` fits, so that the list does not retain abandoned work. */
export interface WorkOrigin {
  deref(): { readonly calls: readonly StackCall[] } | undefined;
}

/** A `step` is a call that should end soon, a `task` runs as long as its owner, and a `request` waits for others. */
export type WorkKind = 'step' | 'task' | 'request';

/** The list is bounded, so that work that never ends cannot fill the memory. */
const MAX_LISTED = 100_000;
const listed = new Set<BackgroundWork>();
let overflow = 0;

/** An entry in the list of this thread's work, which the profile `goroutine` shows. Its owner must end it. */
export class BackgroundWork {
  readonly kind: WorkKind;
  readonly name: string;
  readonly origin: WorkOrigin | undefined;
  /** The current activity, in one or two words. */
  state: string;
  readonly #sinceMs = performance.now();
  #isUnlisted = listed.size >= MAX_LISTED;

  constructor(kind: WorkKind, name: string, state: string, origin?: WorkOrigin) {
    this.kind = kind;
    this.name = name;
    this.state = state;
    this.origin = origin;
    if (this.#isUnlisted) overflow += 1;
    else listed.add(this);
  }

  /** Lists a loop until it has ended. @returns `running` itself */
  static loop<T>(name: string, running: Promise<T>): Promise<T> {
    return new BackgroundWork('task', name, 'active').until(running);
  }

  /** The work that has not ended, oldest first, and the number of entries that did not fit. */
  static list(): { readonly all: readonly BackgroundWork[]; readonly overflow: number } {
    return { all: [...listed], overflow };
  }

  get ageMs(): number {
    return performance.now() - this.#sinceMs;
  }

  /** Removes the entry from the list. Later calls do nothing. */
  end(): void {
    listed.delete(this);
    if (this.#isUnlisted) overflow -= 1;
    this.#isUnlisted = false;
  }

  /** Ends the entry when `result` settles. @returns `result` itself */
  until<T>(result: Promise<T>): Promise<T> {
    const end = (): void => this.end();
    // The result is wrapped, because an extension may return something other than a real promise.
    Promise.resolve(result).then(end, end);
    return result;
  }
}
