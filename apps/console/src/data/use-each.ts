import { useEffect, useState } from 'preact/hooks';
import { waitForNextPoll } from './live-query.js';
import { runWhileVisible } from './while-visible.js';

/**
 * Polls something that takes one request per object, while the page is visible. The requests are sequential.
 * @param read - returns what the object has; rejects if that is unknown at the moment
 */
export function useEach<T>(
  ids: readonly string[],
  read: (id: string, signal: AbortSignal) => Promise<T>,
): ReadonlyMap<string, T> {
  const [values, setValues] = useState<ReadonlyMap<string, T>>(new Map());
  useEffect(() => {
    const leave = new AbortController();
    const follow = async (signal: AbortSignal): Promise<void> => {
      while (!signal.aborted) {
        for (const id of ids) {
          const value = await read(id, signal).catch(() => undefined);
          if (signal.aborted) return;
          if (value !== undefined) setValues((before) => new Map(before).set(id, value));
        }
        await waitForNextPoll(signal);
      }
    };
    runWhileVisible((signal) => void follow(signal), leave.signal);
    return () => leave.abort();
  }, [ids.join()]);
  return values;
}
