/** Receives the query with which the browser returns from the provider. */
export interface Callback {
  readonly redirectUri: string;
  /** Waits for the query that has this state. */
  receive(state: string, signal: AbortSignal): Promise<URLSearchParams>;
  /** Tells the browser the outcome, and frees all resources. @param problem - `undefined` after a success */
  close(problem: string | undefined): Promise<void>;
}
