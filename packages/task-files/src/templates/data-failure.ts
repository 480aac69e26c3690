/** Data that cannot be read now. */
export interface DataFailure {
  /** For the event of a running task. */
  readonly reason: string;
  /** What the event of a waiting task adds to the names of the missing data. */
  readonly cause: string | undefined;
  /** Why a waiting task fails; `undefined` while it should keep waiting. */
  readonly verdict: string | undefined;
  /** Number of consecutive failed reads. */
  readonly attempts: number;
  /** Whether it has lasted long enough to tell a running task. */
  readonly isLasting: boolean;
}

/** @param retries - how many are allowed; 0 for any number. Infinite `attempts` mean that a retry is pointless. */
export function countedFailure(reason: string, attempts: number, retries: number): DataFailure {
  const isLasting = attempts === Number.POSITIVE_INFINITY || (retries > 0 && attempts > retries);
  return { reason, cause: reason, verdict: isLasting ? `(dynamic): ${reason}` : undefined, attempts, isLasting };
}

/** The failure that matters most to a waiting task. */
export function worstFailure(failures: Iterable<DataFailure>): DataFailure | undefined {
  let worst: DataFailure | undefined;
  for (const failure of failures) {
    if (worst === undefined || (rankOf(failure) - rankOf(worst) || failure.attempts - worst.attempts) > 0)
      worst = failure;
  }
  return worst;
}

const rankOf = ({ cause, verdict }: DataFailure): number => (verdict === undefined ? Number(cause !== undefined) : 2);
