import type { AllocHookContext, TaskHookContext } from '@steppe/client';
import {
  CHECK_FAILING,
  CHECK_PASSING,
  checkOf,
  checkSubject,
  failingCheckText,
  openCheckEvents,
  SLOW_RESULT,
  type FailingCheck,
} from '@steppe/domain/internal';
import type { Clock, Timer } from '@steppe/runtime';
import { failingCheck, isAcceptable, withCheck } from './failing-check.js';
import type { WatchedCheck } from './watched-check.js';

/** Checks often fail while their task starts, so shorter failures get no event. Milliseconds. */
const NOTICE_AFTER_MS = 10_000;
/** A task keeps few events, so those of many failing checks would displace each other and be recorded again and again. */
const MAX_OPEN = 3;

/** Records task events when a check keeps failing, and when it passes again. */
export class CheckNotices {
  readonly #allocation: AllocHookContext;
  readonly #clock: Clock;
  readonly #timers = new Map<WatchedCheck, Timer>();

  constructor(allocation: AllocHookContext, { clock }: { readonly clock: Clock }) {
    this.#allocation = allocation;
    this.#clock = clock;
  }

  /** Takes the latest result of a check. */
  observe(check: WatchedCheck): void {
    if (check.state === 'pending') return;
    if (isAcceptable(check)) {
      this.forget(check);
      const text = `${checkSubject(failingCheck(check))} passes again`;
      if (this.#noted(check) !== undefined) this.#note(check, CHECK_PASSING, text);
    } else if (!this.#timers.has(check) && this.#needsEvent(check)) {
      const timer = this.#clock.setTimer(NOTICE_AFTER_MS, () => {
        this.#timers.delete(check);
        if (!this.#needsEvent(check) || (this.#noted(check) === undefined && this.#open(check).length >= MAX_OPEN))
          return;
        this.#note(check, CHECK_FAILING, failingCheckText(failingCheck(check)));
      });
      this.#timers.set(check, timer);
    }
  }

  /** Cancels the pending event of a check. */
  forget(check: WatchedCheck): void {
    this.#timers.get(check)?.cancel();
    this.#timers.delete(check);
  }

  /**
   * Whether a check needs an event. A slow instance still serves requests and a failing one does not, so a change
   * between the two gets a new event.
   */
  #needsEvent(check: WatchedCheck): boolean {
    const noted = this.#noted(check);
    return noted === undefined || (noted.result === SLOW_RESULT) !== (check.isSlow === true);
  }

  #noted(check: WatchedCheck): FailingCheck | undefined {
    return this.#open(check).find(({ name, service }) => name === check.check.name && service === check.result.service);
  }

  /** The checks that fail according to the events of this check's task. Events outlast restarts of the task and of the agent. */
  #open(check: WatchedCheck): readonly FailingCheck[] {
    const events = this.#taskOf(check)?.state().events ?? [];
    return openCheckEvents(events, this.#jobVersion()).flatMap((event) => checkOf(event) ?? []);
  }

  #note(check: WatchedCheck, type: string, text: string): void {
    const event = { type, message: text, displayMessage: text, details: {} };
    this.#taskOf(check)?.note(withCheck(event, check, this.#jobVersion()));
  }

  /** The task that gets the events of a check: its own, or the first main task. */
  #taskOf({ task, servedBy }: WatchedCheck): TaskHookContext | undefined {
    const tasks = this.#allocation.tasks();
    return (
      tasks.find(({ name }) => name === (task ?? servedBy)) ??
      tasks.find((each) => each.task().lifecycle === undefined) ??
      tasks[0]
    );
  }

  #jobVersion(): number {
    return this.#allocation.current().allocation.jobVersion;
  }
}
