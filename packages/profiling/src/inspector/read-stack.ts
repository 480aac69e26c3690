/**
 * The source of a function that returns the stack of its caller as JSON, without the innermost `skipped` frames. A frame that has
 * only just been entered is marked, because V8 serves interrupts there. It is at the parenthesis after the function's name.
 *
 * A termination skips `finally`, so the formatter also removes itself when another error reaches it.
 */
export const READ_STACK = String.raw`((skipped) => {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const restore = () => Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  const mark = 'the stack of a stall';
  try {
    Error.prepareStackTrace = (error, sites) => {
      if (error.message === mark) return sites;
      restore();
      return prepareStackTrace?.(error, sites) ?? [error, ...sites].join('\n    at ');
    };
    Error.stackTraceLimit = 64;
    return JSON.stringify(new Error(mark).stack.slice(1 + skipped).map((site) => {
      const [functionName, line, column] = [site.getFunctionName() ?? '', site.getLineNumber(), site.getColumnNumber()];
      const start = { lineNumber: site.getEnclosingLineNumber() - 1, columnNumber: site.getEnclosingColumnNumber() - 1 };
      const offset = line - 1 === start.lineNumber ? column - 1 - start.columnNumber : -1;
      const isEntered = [0, functionName.length, functionName.length + 9].some((at) => at === offset || at + 6 === offset);
      return { functionName, url: site.getFileName() ?? '', lineNumber: line - 1, columnNumber: column - 1, start, isEntered };
    }));
  } catch {
    return '[]';
  } finally {
    restore();
  }
})`;

/**
 * V8's error for an evaluation that has met a termination, such as the timeout of `vm` or `worker.terminate()`. The evaluation
 * uses that termination up, so the caller must send `Runtime.terminateExecution`, or the interrupted code would run on.
 */
export const TERMINATED = 'Execution was terminated';
