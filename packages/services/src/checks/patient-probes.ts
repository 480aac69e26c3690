import { sleep, type Clock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import { failed, type CheckOutcome } from './check-outcome.js';

/** A check counts as hanging if it has not answered this long after its timeout. */
const HANG_AFTER_MS = 60_000;
/** If a hanging instance does not answer a second request within this time either, it counts as failed. */
const LIVENESS_TIMEOUT_MS = 30_000;

/** How the latest probes of a check have timed out. */
export type Slowness = 'none' | 'single' | 'repeated' | 'hangs';

type Ask = (signal: AbortSignal) => Promise<CheckOutcome>;

interface Probe {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly ask: Ask;
  /** Sends a request that does not involve the instance's dependencies. Any answer shows that the instance is alive. */
  readonly probeLiveness: Ask;
  /** Receives an outcome that has arrived after the timeout, unless a later probe was answered in time. */
  readonly onLate: (outcome: CheckOutcome) => void;
}

const TIMED_OUT = failed('nomad: the check has timed out');

/** Distinguishes slow, failed and hanging checks, by keeping one probe at a time open beyond its timeout. */
export class PatientProbes {
  readonly #clock: Clock;
  /** The number of timeouts since the last answer that came in time. */
  #timeouts = 0;
  #hangs = false;
  #open: AbortController | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get slowness(): Slowness {
    if (this.#timeouts < 2) return this.#timeouts === 0 ? 'none' : 'single';
    return this.#hangs ? 'hangs' : 'repeated';
  }

  /** Runs a probe, and resolves no later than its timeout. */
  async run(probe: Probe): Promise<CheckOutcome> {
    const { timeoutMs, signal, ask } = probe;
    const own = new AbortController();
    const answer = this.#within(timeoutMs + HANG_AFTER_MS, [signal, own.signal], ask);
    const timeout = sleep(this.#clock, timeoutMs, { signal: own.signal }).catch(() => undefined);
    const outcome = await Promise.race([answer, timeout.then(() => undefined)]);
    if (outcome !== undefined) {
      own.abort();
      this.#open?.abort();
      [this.#timeouts, this.#hangs] = [0, false];
      return outcome;
    }
    this.#timeouts += 1;
    if (this.#open === undefined) void this.#awaitLate(own, answer, probe);
    else own.abort();
    return TIMED_OUT;
  }

  async #awaitLate(own: AbortController, answer: Promise<CheckOutcome | undefined>, probe: Probe): Promise<void> {
    const signals = [probe.signal, own.signal];
    const isOutdated = (): boolean => signals.some(({ aborted }) => aborted);
    this.#open = own;
    let verdict = await answer;
    if (!isOutdated()) this.#hangs = verdict === undefined;
    if (!isOutdated() && this.#hangs && !(await this.#within(LIVENESS_TIMEOUT_MS, signals, probe.probeLiveness)))
      verdict = TIMED_OUT;
    this.#open = undefined;
    if (!isOutdated() && verdict !== undefined) probe.onLate(verdict);
  }

  /** @returns the outcome, or `undefined` if there is no answer in time */
  #within(timeoutMs: number, signals: readonly AbortSignal[], ask: Ask): Promise<CheckOutcome | undefined> {
    return raceDeadline({ clock: this.#clock, timeoutMs, signals }, ask).catch(() => undefined);
  }
}
