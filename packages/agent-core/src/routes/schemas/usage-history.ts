import {
  computed,
  described,
  encoderOf,
  field,
  USAGE_INTERVAL_MS,
  type Usage,
  type UsageHistory,
} from '@steppe/domain/internal';
import { INTEGER, listOf, orNull } from '@steppe/http/schema';

const VALUES = listOf(orNull(INTEGER));

const COLUMNS = computed<readonly (Usage | undefined)[]>('UsageSeries')({
  Reserved: field(described(VALUES, 'What allocations have reserved.'), (points) =>
    points.map((point) => point?.reserved),
  ),
  Total: field(
    described(VALUES, 'The capacity of nodes, or the hard limit of tasks; null without a limit.'),
    (points) => points.map((point) => point?.total),
  ),
  Used: field(VALUES, (points) => points.map((point) => point?.used)),
});
const SERIES = described(COLUMNS, 'CPU in MHz, or memory in bytes: one value for each time, and null for a gap.');

export const USAGE_HISTORY = computed<UsageHistory>('UsageHistory')({
  CPU: field(SERIES, ({ points }) => points.map((point) => point?.cpu)),
  Memory: field(SERIES, ({ points }) => points.map((point) => point?.memory)),
  Times: field(
    described(listOf(INTEGER), 'Unix seconds, ascending and evenly spaced; one hour at most.'),
    ({ firstSlot, points }) => points.map((_, position) => ((firstSlot + position) * USAGE_INTERVAL_MS) / 1_000),
  ),
});
export const encodeUsageHistory = encoderOf(USAGE_HISTORY);
