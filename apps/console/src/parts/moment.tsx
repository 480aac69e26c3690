import { useEffect, useState } from 'preact/hooks';

const UNITS: readonly (readonly [seconds: number, unit: Intl.RelativeTimeFormatUnit])[] = [
  [86_400, 'day'],
  [3_600, 'hour'],
  [60, 'minute'],
  [1, 'second'],
];
const TICK_MS = 1_000;
const relative = new Intl.RelativeTimeFormat('en', { numeric: 'auto' });

function distanceTo(at: number): readonly [count: number, unit: Intl.RelativeTimeFormatUnit] {
  const seconds = (at - Date.now()) / 1_000;
  const [size, unit] = UNITS.find(([least]) => Math.abs(seconds) >= least) ?? [1, 'second'];
  return [Math.round(seconds / size), unit];
}

/** One timer serves all times on the page, so that they change together. */
const listeners = new Set<() => void>();
setInterval(() => {
  if (!document.hidden) for (const listener of listeners) listener();
}, TICK_MS);

/** A time relative to now; its exact form is in the tooltip. @param at - Unix milliseconds; 0 for never */
export function Moment({ at }: { readonly at: number }) {
  const [, setDistance] = useState('');
  useEffect(() => {
    // Renders again only when the text changes.
    const tick = (): void => setDistance(distanceTo(at).join());
    listeners.add(tick);
    return () => void listeners.delete(tick);
  }, [at]);
  const date = new Date(at);
  if (at <= 0 || Number.isNaN(date.getTime())) return <>–</>;
  return (
    <time dateTime={date.toISOString()} title={date.toLocaleString()}>
      {relative.format(...distanceTo(at))}
    </time>
  );
}

/** Unix milliseconds of a time in nanoseconds. */
export const msOf = (nanoseconds: number): number => nanoseconds / 1e6;
