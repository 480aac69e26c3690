import type { UsageHistory } from '@steppe/api';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { Card } from '../card.js';
import { Label } from '../label.js';
import { Loading } from '../loading.js';
import { absenceOf } from './absence.js';
import { describeAmounts, formatAmount, type Resource, type TotalName } from './amounts.js';
import { amountsAt, currentAmounts, peakOf } from './history.js';
import { Legend } from './legend.js';
import type { Hover, Plot, PlotData } from './plot.js';
import { usePolled } from './use-polled.js';

export type UsageSource =
  | { readonly kind: 'region' }
  | { readonly kind: 'node'; readonly id: string }
  | { readonly kind: 'job'; readonly id: string; readonly namespace: string }
  | { readonly kind: 'allocation'; readonly id: string; readonly namespace: string; readonly task?: string };

const PAUSE_MS = 5_000;

interface ChartProps extends PlotData {
  readonly resource: Resource;
  readonly totalName: TotalName;
  /** Charts with the same key share their cursor. */
  readonly cursorKey: string;
  /** Whether the history could not be refreshed. */
  readonly isStale: boolean;
}

const clock = new Intl.DateTimeFormat('en', { timeStyle: 'medium', hourCycle: 'h23' });

function readHistory(of: UsageSource, signal: AbortSignal): Promise<UsageHistory> {
  switch (of.kind) {
    case 'region':
      return client.get('/v1/usage/history', {}, { signal });
    case 'node':
      return client.get('/v1/client/stats/history', { node_id: of.id }, { signal });
    case 'job':
      return client.get('/v1/job/{id}/usage/history', { id: of.id, namespace: of.namespace }, { signal });
    case 'allocation': {
      const task = of.task === undefined ? {} : { task: of.task };
      return client.get('/v1/client/allocation/{id}/stats/history', { id: of.id, ...task }, { signal });
    }
  }
}

/** CPU and memory over the last hour, in two cards. */
export function UsageCharts({ of }: { readonly of: UsageSource }) {
  // The key discards the history of another source.
  return <Charts key={JSON.stringify(of)} of={of} />;
}

function Charts({ of }: { readonly of: UsageSource }) {
  const cursorKey = useId();
  const { value: history, error } = usePolled('history', (signal) => readHistory(of, signal), PAUSE_MS);
  const problem = error === undefined ? undefined : absenceOf(error);
  const totalName = of.kind === 'region' || of.kind === 'node' ? 'total' : 'limit';
  const card = (resource: Resource) => {
    const series = history?.[resource];
    if (history === undefined || series === undefined || peakOf([...series.Used, ...series.Reserved]) === undefined) {
      const text = problem ?? (history === undefined ? undefined : 'No samples yet.');
      return (
        <Card title={resource}>
          {text === undefined ? (
            <div class="usage-chart">
              <Loading />
            </div>
          ) : (
            <p class={problem === undefined ? 'usage-absent' : 'usage-absent short'}>{text}</p>
          )}
        </Card>
      );
    }
    const isStale = problem !== undefined;
    const summary = isStale ? (
      <Label status="stale" tone="warning" />
    ) : (
      <Legend resource={resource} amounts={currentAmounts(series)} totalName={totalName} />
    );
    return (
      <Card title={resource} actions={summary}>
        <Chart {...{ resource, series, totalName, cursorKey, isStale }} times={history.Times} />
        {isStale ? <p class="usage-stale">{problem}</p> : null}
      </Card>
    );
  };
  return (
    <div class="usage-charts">
      {card('CPU')}
      {card('Memory')}
    </div>
  );
}

/** One resource over the last hour, with a tooltip and a text alternative. */
function Chart({ resource, times, series, totalName, cursorKey, isStale }: ChartProps) {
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
