import { sleep, type Clock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { failed, type CheckOutcome } from './check-outcome.js';

/** A check that has not answered this long after its timeout hangs. */
const PATIENCE_MS = 60_000;

/** What the latest timeouts of a check have turned out to be. */
export type Slowness = 'none' | 'single' | 'repeated' | 'passes-late' | 'hangs';

interface Probe {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly ask: (signal: AbortSignal) => Promise<CheckOutcome>;
  /** Gets an answer that has come after the timeout, unless a later probe was answered in time. */
  readonly onLate: (outcome: CheckOutcome) => void;
}

/** Tells a slow check from a failed one and from one that hangs. For that, one probe at a time stays open beyond its timeout. */
export class PatientProbes {
  readonly #clock: Clock;
  /** The probes since the last answer in time. */
  #timeouts: { count: number; late?: 'passes-late' | 'hangs' | undefined } = { count: 0 };
  #open: AbortController | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get slowness(): Slowness {
    const { count, late } = this.#timeouts;
    if (count < 2) return count === 0 ? 'none' : 'single';
    return late ?? 'repeated';
  }

  /** Resolves at the timeout at the latest. */
  async run({ timeoutMs, signal, ask, onLate }: Probe): Promise<CheckOutcome> {
    const clock = this.#clock;
    const own = new AbortController();
    const deadline = { clock, timeoutMs: timeoutMs + PATIENCE_MS, signals: [signal, own.signal] };
    const answer = withDeadline(deadline, (inner) =>
      ask(inner).then((outcome) => (inner.aborted ? undefined : outcome)),
    ).catch(() => undefined);
    const timeout = sleep(clock, timeoutMs, { signal: own.signal }).then(
      () => undefined,
      () => undefined,
    );
    const outcome = await Promise.race([answer, timeout]);
    if (outcome !== undefined) {
      own.abort();
      this.#open?.abort();
      this.#timeouts = { count: 0 };
      return outcome;
    }
    this.#timeouts.count += 1;
    if (this.#open === undefined) void this.#awaitLate(own, answer, onLate);
    else own.abort();
    return failed('nomad: the check has timed out');
  }

  async #awaitLate(
    own: AbortController,
    answer: Promise<CheckOutcome | undefined>,
    onLate: Probe['onLate'],
  ): Promise<void> {
    const timeouts = this.#timeouts;
    this.#open = own;
    const outcome = await answer;
    this.#open = undefined;
    if (own.signal.aborted) return;
    timeouts.late = outcome === undefined ? 'hangs' : outcome.status === 'failure' ? undefined : 'passes-late';
    if (outcome !== undefined) onLate(outcome);
  }
}
