import { DECIMAL, INTEGER, listOf, mapOf, named, objectOf, TEXT } from '@steppe/http/schema';

const AGGREGATE = named(
  'SampledValue',
  objectOf({
    Count: INTEGER,
    Labels: mapOf(TEXT),
    Max: DECIMAL,
    Mean: DECIMAL,
    Min: DECIMAL,
    Name: TEXT,
    Rate: DECIMAL,
    Stddev: DECIMAL,
    Sum: DECIMAL,
  }),
);

const ALWAYS_EMPTY = { type: 'array', items: {}, description: 'Always empty.' };

export const METRICS = named(
  'MetricsSummary',
  objectOf({
    Counters: listOf(AGGREGATE),
    Gauges: listOf(named('GaugeValue', objectOf({ Labels: mapOf(TEXT), Name: TEXT, Value: DECIMAL }))),
    Points: ALWAYS_EMPTY,
    PrecisionGauges: ALWAYS_EMPTY,
    Samples: listOf(AGGREGATE),
    Timestamp: TEXT,
  }),
);
