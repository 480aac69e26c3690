import type { Usage, UsageHistory } from '@steppe/domain/internal';
import { USAGE_INTERVAL_MS } from '@steppe/domain/internal';
import { INTEGER, listOf, named, objectOf, orNull } from '@steppe/http/schema';

const VALUES = listOf(orNull(INTEGER));

const SERIES = named('UsageSeries', {
  ...objectOf({
    Reserved: { ...VALUES, description: 'What allocations have reserved.' },
    Total: { ...VALUES, description: 'The capacity of nodes, or the hard limit of tasks; null without a limit.' },
    Used: VALUES,
  }),
  description: 'CPU in MHz, or memory in bytes: one value for each time, and null for a gap.',
});

export const USAGE_HISTORY = named(
  'UsageHistory',
  objectOf({
    CPU: SERIES,
    Memory: SERIES,
    Times: { ...listOf(INTEGER), description: 'Unix seconds, ascending and evenly spaced; one hour at most.' },
  }),
);

export function encodeUsageHistory({ firstSlot, points }: UsageHistory): object {
  const series = (resource: 'cpu' | 'memory'): object => {
    const values = (field: keyof Usage): readonly (number | null)[] =>
      points.map((point) => point?.[resource][field] ?? null);
    return { Reserved: values('reserved'), Total: values('total'), Used: values('used') };
  };
  const times = points.map((_, position) => ((firstSlot + position) * USAGE_INTERVAL_MS) / 1_000);
  return { CPU: series('cpu'), Memory: series('memory'), Times: times };
}
