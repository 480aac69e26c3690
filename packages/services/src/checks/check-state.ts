import type { ServiceCheck } from '@steppe/domain/internal';
import type { CheckOutcome } from './check-outcome.js';

/** What the results of a check say about its service. `pending`: there is no result yet. */
export type CheckState = 'pending' | 'passing' | 'warning' | 'critical';

type Thresholds = Pick<ServiceCheck, 'successBeforePassing' | 'failuresBeforeWarning' | 'failuresBeforeCritical'>;

const INITIAL: ReadonlySet<string> = new Set<CheckState>(['passing', 'warning', 'critical']);

/** The state before the first result. */
const initialState = ({ initialStatus }: Pick<ServiceCheck, 'initialStatus'>): CheckState =>
  INITIAL.has(initialStatus) ? (initialStatus as CheckState) : 'pending';

/** Applies the thresholds of a check, which require several consecutive equal results. */
export class CheckStates {
  readonly #thresholds: Thresholds;
  #state: CheckState;
  #successes = 0;
  #failures = 0;

  constructor(check: Thresholds & Pick<ServiceCheck, 'initialStatus'>) {
    this.#thresholds = check;
    this.#state = initialState(check);
  }

  get state(): CheckState {
    return this.#state;
  }

  /** Takes a result. @returns the new state */
  next({ status }: Pick<CheckOutcome, 'status'>): CheckState {
    const { successBeforePassing, failuresBeforeCritical, failuresBeforeWarning } = this.#thresholds;
    const isSuccess = status !== 'failure';
    this.#successes = isSuccess ? this.#successes + 1 : 0;
    this.#failures = isSuccess ? 0 : this.#failures + 1;
    if (isSuccess && this.#successes >= successBeforePassing) {
      this.#state = status === 'warning' ? 'warning' : 'passing';
    } else if (!isSuccess) {
      const warningAt = failuresBeforeWarning || failuresBeforeCritical;
      if (this.#failures >= failuresBeforeCritical) this.#state = 'critical';
      else if (this.#failures >= warningAt) this.#state = 'warning';
    }
    return this.#state;
  }
}
