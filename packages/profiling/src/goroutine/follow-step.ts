import { BackgroundWork, CallStack, type StackCall } from '@steppe/runtime/internal';
import { inspect } from 'node:util';
import { promiseHooks } from 'node:v8';

/** The promise hook slows down all promises, so it follows a step for this long, and for this many promises. */
const FOLLOW_MS = 15_000;
const MAX_PROMISES = 1_000;
const FRAMES = 24;

/** A step in progress, which the profile `goroutine` lists. */
export interface FollowedStep<T> {
  readonly result: Promise<T>;
  /** Where the step waits, innermost first; empty if that is not known. */
  readonly calls: readonly StackCall[];
}

/** The trail of the code that runs now. */
let current: Trail | undefined;
const owners = new WeakMap<Promise<unknown>, Trail>();
const followed = new Set<Trail>();
let stopHook: (() => void) | undefined;

/**
 * Calls a step that should end soon, such as a start or a shutdown. Until it has, the profile `goroutine` shows where it
 * waits. That slows down all promises for a while, so it is not meant for each request.
 */
export const trackStep = <T>(name: string, step: () => T | Promise<T>): Promise<T> =>
  // The result of `followStep` counts as handled, and a derived promise does not.
  followStep(name, step, true).result.then((value) => value);

/**
 * Calls a step that may never end. Nothing refers to a promise that never settles, so its place cannot be found later:
 * the stacks of the promises that the step creates are recorded meanwhile.
 * @param isTraced - without it, only the name is listed, which costs nothing
 */
export function followStep<T>(name: string, step: () => T | Promise<T>, isTraced: boolean): FollowedStep<T> {
  const trail = new Trail();
  const outer = current;
  if (isTraced) current = trail.follow();
  const work = new BackgroundWork('step', name, 'step', { deref: () => trail });
  const result = followedStep(step);
  current = outer;
  const end = (): void => {
    work.end();
    trail.end();
  };
  result.then(end, end);
  return {
    result,
    get calls() {
      return trail.calls;
    },
  };
}

/** Marks the end of a step's stacks. V8 shows it after a pause only if it awaits. */
async function followedStep<T>(step: () => T | Promise<T>): Promise<T> {
  const result = await step();
  return result;
}

/** The unsettled promises of one step. */
class Trail {
  /** Oldest first, and without those that only wait for another promise of the step. */
  readonly #waits = new Map<Promise<unknown>, CallStack>();
  #left = MAX_PROMISES;
  #timer: NodeJS.Timeout | undefined;

  /** The newest wait that the step depends on. Work that the step has only started lacks its frame. */
  get calls(): readonly StackCall[] {
    for (const [promise, stack] of [...this.#waits].toReversed()) {
      // No hook reports that a promise has settled once the step is no longer followed.
      if (!isPending(promise)) continue;
      const { calls } = stack;
      const end = calls.findIndex(({ functionName }) => functionName === followedStep.name);
      if (end > 0 || (end === -1 && calls.length === FRAMES)) return end === -1 ? calls : calls.slice(0, end);
    }
    return [];
  }

  follow(): this {
    followed.add(this);
    this.#timer = setTimeout(() => this.#unfollow(), FOLLOW_MS).unref();
    stopHook ??= promiseHooks.createHook({ init, before, after, settled }) as () => void;
    return this;
  }

  add(promise: Promise<unknown>, parent: Promise<unknown> | undefined): void {
    if (!followed.has(this)) return;
    owners.set(promise, this);
    if (parent === undefined || owners.get(parent) !== this) this.#waits.set(promise, new CallStack(FRAMES, init));
    this.#left -= 1;
    if (this.#left === 0) this.#unfollow();
  }

  remove(promise: Promise<unknown>): void {
    this.#waits.delete(promise);
  }

  end(): void {
    this.#unfollow();
    this.#waits.clear();
  }

  #unfollow(): void {
    clearTimeout(this.#timer);
    if (!followed.delete(this) || followed.size > 0) return;
    stopHook?.();
    stopHook = undefined;
    current = undefined;
  }
}

/** A callback of `then` would mark a rejection as handled. */
const isPending = (promise: Promise<unknown>): boolean =>
  inspect(promise, { depth: 0, customInspect: false, maxStringLength: 0 }).includes('<pending>');

function init(promise: Promise<unknown>, parent: Promise<unknown> | undefined): void {
  current?.add(promise, parent);
}

function before(promise: Promise<unknown>): void {
  current = owners.get(promise);
}

function after(): void {
  current = undefined;
}

function settled(promise: Promise<unknown>): void {
  owners.get(promise)?.remove(promise);
}
