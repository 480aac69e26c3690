import { useEffect, useState } from 'preact/hooks';

const PAUSE_MS = 2_000;
/** Four minutes. */
const MAX_SAMPLES = 120;
/** Samples by source, so that charts are not empty when somebody comes back to a page. */
const kept = new Map<string, readonly unknown[]>();

/** Polls a value while a page shows it. @param source - name of what is measured; `undefined` for nothing */
export function useSamples<T>(source: string | undefined, read: (signal: AbortSignal) => Promise<T>): readonly T[] {
  const [samples, setSamples] = useState<readonly T[]>([]);
  useEffect(() => {
    if (source === undefined) return;
    const leave = new AbortController();
    const take = async (): Promise<void> => {
      const next = [...((kept.get(source) ?? []) as readonly T[]), await read(leave.signal)].slice(-MAX_SAMPLES);
      kept.set(source, next);
      if (!leave.signal.aborted) setSamples(next);
    };
    const again = (): void => void take().catch(() => undefined);
    again();
    const timer = setInterval(again, PAUSE_MS);
    return () => {
      leave.abort();
      clearInterval(timer);
    };
  }, [source]);
  return samples;
}
