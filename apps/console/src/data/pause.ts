/**
 * Waits, at most until the signal aborts.
 * @param waker - its `wake` event also ends the wait
 */
export const pause = (ms: number, signal: AbortSignal, waker?: EventTarget): Promise<void> =>
  new Promise((resolve) => {
    const over = new AbortController();
    const end = (): void => {
      clearTimeout(timer);
      over.abort();
      resolve();
    };
    const timer = setTimeout(end, signal.aborted ? 0 : ms);
    signal.addEventListener('abort', end, { signal: over.signal });
    waker?.addEventListener('wake', end, { signal: over.signal });
  });
