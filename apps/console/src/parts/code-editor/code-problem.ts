/** A position in a text. Both numbers start at 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** An error in a text. */
export interface CodeProblem {
  /** A few words, which fit at the end of the line. */
  readonly summary: string;
  readonly detail: string;
  /** Absent if the error is not about one place. */
  readonly from?: Position;
  /** Exclusive; by default, the end of the line. */
  readonly to?: Position;
}
