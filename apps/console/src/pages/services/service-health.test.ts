import { expect, test } from '@jest/globals';
import { serviceHealthOf, type InstanceHealth } from './service-health.js';

test.each<readonly [readonly InstanceHealth[], string, string]>([
  [['healthy', 'healthy'], 'healthy', '2 of 2 instances healthy'],
  [['healthy', 'unhealthy', 'unknown'], 'degraded', '1 of 3 instances unhealthy'],
  [['unhealthy'], 'failing', '1 of 1 instance unhealthy'],
  [['healthy', 'unknown'], 'unknown', '1 of 2 instances unreachable'],
  [['healthy', 'pending'], 'pending', '1 of 2 instances not checked yet'],
  [['healthy', 'no checks'], 'partly checked', '1 of 2 instances healthy'],
  [['no checks'], 'no checks', ''],
  [[], 'no instances', ''],
])('%j is %s', (instances, status, reason) => {
  const health = serviceHealthOf(instances, false);
  expect(health).toMatchObject({ status, reason });
  expect(health.tone === 'success').toBe(status === 'healthy');
});

test('a healthy sample does not make a service green', () => {
  expect(serviceHealthOf(['healthy', 'healthy'], true)).toEqual({
    status: 'partly checked',
    tone: 'neutral',
    reason: '2 of 2 sampled instances healthy',
  });
});
