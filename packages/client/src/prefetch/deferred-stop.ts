import type { AssignedAllocation } from '@steppe/domain';
import { withTransition } from '@steppe/domain/internal';
import type { Clock, Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { AllocRunner } from '../alloc/alloc-runner.js';
import type { UntimedEvent } from '../task-events.js';
import type { AllocPrefetch } from './alloc-prefetch.js';
import { PREFETCH_EVENTS } from './prefetch-events.js';
import { isServing, isStopDeferred, isWanted, remainingWaitMs } from './stop-rules.js';

export interface DeferredStopDeps {
  readonly clock: Clock;
  /** Called once, when the stop has been applied or dropped. */
  readonly onEnd: () => void;
}

/** How long the replacement may arrive after the stop. Large plans are written in batches, their stops first. */
const ARRIVAL_TIMEOUT_MS = 10_000;
/** Images that are already on the node cause no events, unless the driver takes longer than this to find them. */
const ANNOUNCE_AFTER_MS = 2_000;

/** The stop of one allocation, which waits for the images of its replacement. */
export class DeferredStop {
  /** The servers' latest version of the allocation. */
  stopped: AssignedAllocation;
  readonly #runner: AllocRunner;
  readonly #deps: DeferredStopDeps;
  #replacement: AllocRunner | undefined;
  #timers: readonly Timer[];
  #isAnnounced = false;
  #hasEnded = false;

  constructor(runner: AllocRunner, stopped: AssignedAllocation, deps: DeferredStopDeps) {
    this.stopped = stopped;
    this.#runner = runner;
    this.#deps = deps;
    this.#timers = [deps.clock.setTimer(ARRIVAL_TIMEOUT_MS, () => this.apply())];
  }

  get hasReplacement(): boolean {
    return this.#replacement !== undefined;
  }

  /** Runs the prefetch, and applies the stop when that has settled or its time is up. */
  waitFor(replacement: AllocRunner, prefetch: Pick<AllocPrefetch, 'run'>): void {
    const { clock } = this.#deps;
    this.#replacement = replacement;
    for (const timer of this.#timers) timer.cancel();
    this.#timers = [
      clock.setTimer(ANNOUNCE_AFTER_MS, () => this.#announce(replacement)),
      clock.setTimer(remainingWaitMs(replacement, clock.now()), () => this.#giveUp('the deadline has passed')),
    ];
    prefetch
      .run(() => this.#announce(replacement))
      .then(
        () => this.apply(),
        (error: unknown) => this.#giveUp(errorMessage(error)),
      );
  }

  /** Ends the wait if either allocation has changed so that it serves no purpose. */
  reconcile(): void {
    const replacement = this.#replacement;
    if (replacement !== undefined && (replacement.isEnding || !isWanted(replacement.assigned.allocation))) {
      this.#giveUp('the replacement is being stopped');
    } else if (!isServing(this.#runner)) this.#giveUp('a task of the previous allocation has ended');
  }

  /** Stops the allocation now. */
  apply(): void {
    if (this.#hasEnded) return;
    this.drop();
    // A restore of the servers may have orphaned it.
    if (!isStopDeferred(this.#runner.assigned.allocation)) return;
    const { allocation } = this.stopped;
    // `job stop -no-shutdown-delay` only marks allocations that the servers have not stopped yet.
    const noShutdownDelay = this.#replacement?.assigned.allocation.desiredTransition?.noShutdownDelay === true;
    this.#runner.update({
      ...this.stopped,
      allocation: noShutdownDelay ? withTransition(allocation, { noShutdownDelay }) : allocation,
    });
  }

  /** Ends the wait without stopping the allocation. */
  drop(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    for (const timer of this.#timers) timer.cancel();
    this.#deps.onEnd();
  }

  #announce(replacement: AllocRunner): void {
    if (this.#isAnnounced || this.#hasEnded) return;
    this.#isAnnounced = true;
    noteOnce(this.#runner, PREFETCH_EVENTS.deferring(replacement.id));
    noteOnce(replacement, PREFETCH_EVENTS.pulling(this.#runner.id));
  }

  #giveUp(reason: string): void {
    if (this.#hasEnded) return;
    if (this.#isAnnounced) {
      for (const runner of [this.#runner, this.#replacement]) runner?.note(PREFETCH_EVENTS.gaveUp(reason));
    }
    this.apply();
  }
}

/** The previous agent may have recorded the event. */
function noteOnce(runner: AllocRunner, event: UntimedEvent): void {
  const events = Object.values(runner.report.taskStates).flatMap((state) => state.events);
  if (!events.some(({ displayMessage }) => displayMessage === event.displayMessage)) runner.note(event);
}
