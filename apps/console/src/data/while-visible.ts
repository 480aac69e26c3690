/**
 * Runs an activity while the page is visible. A stream, which holds a connection, needs `whileConnected` instead.
 * @param run - starts it; called again whenever the page becomes visible. Its signal aborts when the page is hidden
 * @param end - ends it for good
 */
export function runWhileVisible(run: (signal: AbortSignal) => void, end: AbortSignal): void {
  let current: AbortController | undefined;
  const look = (): void => {
    if (end.aborted || document.hidden) {
      current?.abort();
      current = undefined;
    } else if (current === undefined) {
      current = new AbortController();
      run(current.signal);
    }
  };
  document.addEventListener('visibilitychange', look, { signal: end });
  end.addEventListener('abort', look);
  look();
}
