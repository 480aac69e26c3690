import { useEffect, useState } from 'preact/hooks';

/** Reads something that never changes, for one object after another. It stays `undefined` if its read fails. */
export function useEachOnce<O, T>(
  objects: readonly O[],
  keyOf: (object: O) => string,
  read: (object: O, signal: AbortSignal) => Promise<T>,
): (object: O) => T | undefined {
  const [values, setValues] = useState<ReadonlyMap<string, T | undefined>>(new Map());
  const unread = objects.find((each) => !values.has(keyOf(each)));
  useEffect(() => {
    if (unread === undefined) return;
    const leave = new AbortController();
    const { signal } = leave;
    void read(unread, signal)
      .catch(() => undefined)
      .then((value) => signal.aborted || setValues((before) => new Map(before).set(keyOf(unread), value)));
    return () => leave.abort();
  }, [unread && keyOf(unread)]);
  return (object) => values.get(keyOf(object));
}
