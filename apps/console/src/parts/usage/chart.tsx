import { useEffect, useRef, useState } from 'preact/hooks';
import type { Resource, TotalName } from './amounts.js';
import { describeAmounts, formatAmount } from './amounts.js';
import { amountsAt, currentAmounts, peakOf } from './history.js';
import { Legend } from './legend.js';
import type { Hover, Plot, PlotData } from './plot.js';

interface ChartProps extends PlotData {
  readonly resource: Resource;
  readonly totalName: TotalName;
  /** Charts with the same key share their cursor. */
  readonly cursorKey: string;
  /** Whether the history could not be refreshed. */
  readonly isStale: boolean;
}

const clock = new Intl.DateTimeFormat('en', { timeStyle: 'medium', hourCycle: 'h23' });

/** One resource over the last hour, with a tooltip and a text alternative. */
export function Chart({ resource, times, series, totalName, cursorKey, isStale }: ChartProps) {
  const parent = useRef<HTMLDivElement>(null);
  const plot = useRef<Plot>();
  const [library, setLibrary] = useState<{ readonly Plot: typeof Plot } | 'failed'>();
  const [hover, onHover] = useState<Hover>();
  useEffect(() => void import('./plot.js').then(setLibrary, () => setLibrary('failed')), []);
  useEffect(() => {
    if (typeof library !== 'object' || parent.current === null) return;
    const opened = new library.Plot(parent.current, { times, series }, { resource, totalName, cursorKey, onHover });
    plot.current = opened;
    return () => opened.close();
  }, [library, resource, totalName, cursorKey]);
  useEffect(() => plot.current?.show({ times, series }), [times, series]);
  if (library === 'failed') return <p class="usage-absent">The chart could not be loaded. Reload the page.</p>;
  const now = describeAmounts(resource, currentAmounts(series), totalName);
  const peak = peakOf(series.Used);
  const name = [
    `${resource}, now ${isStale ? `unknown. Last known: ${now}` : now}.`,
    ...(peak === undefined ? [] : [`Peak in the last hour: ${formatAmount(resource, peak)}.`]),
  ].join(' ');
  const time = hover === undefined ? undefined : times[hover.index];
  return (
    <div class="usage-chart" role="img" aria-label={name}>
      <div class="usage-plot" ref={parent} />
      {hover === undefined || time === undefined ? null : (
        <div class={hover.isInRightHalf ? 'usage-tooltip before' : 'usage-tooltip'} style={{ left: `${hover.left}px` }}>
          <time>{clock.format(time * 1_000)}</time>
          <Legend resource={resource} amounts={amountsAt(series, hover.index)} totalName={totalName} />
        </div>
      )}
    </div>
  );
}
