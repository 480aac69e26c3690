import { expect, test } from '@jest/globals';
import { metricFilter } from './metric-filter.js';

test('the longest matching prefix decides whether a metric is kept', () => {
  const keeps = metricFilter(['-nomad.http', '+nomad.http.request', '+nomad'], false);
  expect(['nomad.uptime', 'nomad.http.connections', 'nomad.http.request_seconds', 'other'].map(keeps)).toEqual([
    true,
    false,
    true,
    false,
  ]);
});
