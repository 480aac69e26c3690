import { useEffect, useState } from 'preact/hooks';
import { deadlineSignal } from '../../data/deadline.js';
import { onSession } from '../../data/session.js';
import { runWhileVisible } from '../../data/while-visible.js';
import { isRefused } from './absence.js';

const TIMEOUT_MS = 15_000;
const REFUSED_PAUSE_MS = 60_000;

export interface Polled<T> {
  /** The last value that was read, perhaps for an earlier key. */
  readonly value?: T | undefined;
  /** Why the latest read failed. */
  readonly error?: unknown;
}

/**
 * Polls a value that changes with time, so that a blocking query cannot wait for it.
 * @param key - identifies what is read; nothing is read while it is `undefined`
 * @param pauseMs - the pause between two reads, or a function that computes it from the last value
 */
export function usePolled<T>(
  key: string | undefined,
  read: (signal: AbortSignal) => Promise<T>,
  pauseMs: number | ((value: T | undefined) => number),
): Polled<T> {
  const [polled, setPolled] = useState<Polled<T>>({});
  const [session, setSession] = useState(0);
  useEffect(
    () =>
      onSession(() => {
        setPolled({});
        setSession((count) => count + 1);
      }),
    [],
  );
  useEffect(() => {
    if (key === undefined) return;
    const leave = new AbortController();
    runWhileVisible((signal) => {
      let timer: number | undefined;
      const poll = async (): Promise<void> => {
        const result: Polled<T> = await read(deadlineSignal(TIMEOUT_MS, signal)).then(
          (value) => ({ value }),
          (error: unknown) => ({ error }),
        );
        if (signal.aborted) return;
        setPolled(({ value }) => ({ value, ...result }));
        const usualMs = typeof pauseMs === 'number' ? pauseMs : pauseMs(result.value);
        timer = setTimeout(() => void poll(), isRefused(result.error) ? REFUSED_PAUSE_MS : usualMs);
      };
      signal.addEventListener('abort', () => clearTimeout(timer));
      void poll();
    }, leave.signal);
    return () => leave.abort();
  }, [key, session]);
  return polled;
}
