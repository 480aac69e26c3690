/** A call in a stack. Lines and columns are 0-based, as in V8's profiles. */
export interface StackCall {
  readonly functionName: string;
  readonly url: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
  /** The start of the calling function. */
  readonly start: { readonly lineNumber: number; readonly columnNumber: number };
}

/**
 * Captures the stack at its construction. That takes only a few microseconds, because positions are resolved when they
 * are read.
 */
export class CallStack {
  #trace: { readonly stack?: unknown } | undefined = {};
  #calls: readonly StackCall[] = [];

  /** @param below - the stack begins with the caller of this function */
  constructor(maxCalls: number, below: CallableFunction | NewableFunction) {
    const limit = Error.stackTraceLimit;
    // Unlike an assignment, this does not throw if the program has frozen `Error`.
    Reflect.set(Error, 'stackTraceLimit', maxCalls);
    Error.captureStackTrace(this.#trace ?? {}, below);
    Reflect.set(Error, 'stackTraceLimit', limit);
  }

  /** The calls, innermost first, including the async functions that are waiting. */
  get calls(): readonly StackCall[] {
    if (this.#trace === undefined) return this.#calls;
    // V8 formats a stack on first access. This temporarily replaces its formatter to get the raw frames.
    const formatter: unknown = Reflect.get(Error, 'prepareStackTrace');
    Reflect.set(Error, 'prepareStackTrace', (_error: unknown, sites: NodeJS.CallSite[]) => sites.map(callOf));
    try {
      const { stack } = this.#trace;
      if (Array.isArray(stack)) this.#calls = stack;
    } finally {
      Reflect.set(Error, 'prepareStackTrace', formatter);
    }
    // The trace is dropped, because it retains the receiver of each call.
    this.#trace = undefined;
    return this.#calls;
  }
}

const callOf = (site: NodeJS.CallSite, index: number, sites: readonly NodeJS.CallSite[]): StackCall => ({
  // The executor of a promise gets no name, because V8 would name it after an assignment in or near it.
  functionName: sites[index + 1]?.getFunctionName() === 'Promise' ? '' : (site.getFunctionName() ?? ''),
  url: site.getFileName() ?? '',
  lineNumber: (site.getLineNumber() ?? 0) - 1,
  columnNumber: (site.getColumnNumber() ?? 1) - 1,
  start: {
    lineNumber: (site.getEnclosingLineNumber() ?? 0) - 1,
    columnNumber: (site.getEnclosingColumnNumber() ?? 1) - 1,
  },
});
