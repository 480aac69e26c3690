import type { ReplyAt } from '@steppe/api';
import { client } from '../../data/client.js';
import { problemOf } from '../../data/problem-of.js';
import { formatBytes, formatSeconds } from '../../data/units.js';
import { Card } from '../../parts/card.js';
import { Facts } from '../../parts/facts.js';
import { Loading } from '../../parts/loading.js';
import { sentence } from '../../parts/sentence.js';
import { usePolled } from '../../parts/usage/use-polled.js';
import type { Target } from './target.js';

type Metrics = ReplyAt<'get', '/v1/metrics'>;

const MIN_PAUSE_MS = 5_000;
/** The polling interval grows by a millisecond for each gauge, because a leader has several gauges for each job. */
const pauseAfter = (metrics: Metrics | undefined): number => Math.max(MIN_PAUSE_MS, metrics?.Gauges?.length ?? 0);

const GAUGES = [
  ['Resident memory', 'sys_bytes', formatBytes],
  ['Event loop delay, p99', 'event_loop_delay_p99_seconds', formatSeconds],
  ['Heap in use', 'alloc_bytes', formatBytes],
  ['Buffers outside the heap', 'external_bytes', formatBytes],
] as const;

/** Shows the memory and the event loop delay of an agent. */
export function Runtime({ target }: { readonly target: Target }) {
  const { value, error } = usePolled('metrics', (signal) => client.get('/v1/metrics', target, { signal }), pauseAfter);
  const facts = GAUGES.map(([title, name, format]) => {
    // After an error the last values are not shown, because they would hide that the agent has stopped answering.
    const gauges = error === undefined ? value?.Gauges : undefined;
    const gauge = gauges?.find(({ Name }) => Name.endsWith(`runtime.${name}`));
    return [title, typeof gauge?.Value === 'number' ? format(gauge.Value) : 'unknown'] as const;
  });
  return (
    <Card title="Memory and event loop">
      {value === undefined && error === undefined ? <Loading /> : <Facts of={facts} />}
      {error === undefined ? null : <p class="quiet">{sentence(problemOf(error))}</p>}
    </Card>
  );
}
