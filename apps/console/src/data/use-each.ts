import { useEffect, useState } from 'preact/hooks';

const PAUSE_MS = 3_000;

/**
 * Polls something that takes one request per object. The requests are sequential.
 * @param read - returns what the object has; rejects if that is unknown at the moment
 */
export function useEach<T>(
  ids: readonly string[],
  read: (id: string, signal: AbortSignal) => Promise<T>,
): ReadonlyMap<string, T> {
  const [values, setValues] = useState<ReadonlyMap<string, T>>(new Map());
  useEffect(() => {
    const leave = new AbortController();
    const { signal } = leave;
    const follow = async (): Promise<void> => {
      while (!signal.aborted) {
        for (const id of ids) {
          const value = await read(id, signal).catch(() => undefined);
          if (signal.aborted) return;
          if (value !== undefined) setValues((before) => new Map(before).set(id, value));
        }
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      }
    };
    void follow();
    return () => leave.abort();
  }, [ids.join()]);
  return values;
}
