/** The task for which a secret provider or a template function is called. Its job cannot choose these values. */
export interface TaskCall {
  readonly namespace: string;
  readonly jobId: string;
  /** The periodic or parameterized job that launched this one; empty if there is none. */
  readonly parentJobId: string;
  readonly group: string;
  readonly task: string;
  readonly allocationId: string;
  /** The JWT of the task's default workload identity; `undefined` if it has none. */
  readonly token: string | undefined;
  /** Aborted after ten seconds, or when the result is no longer needed. */
  readonly signal: AbortSignal;
}
