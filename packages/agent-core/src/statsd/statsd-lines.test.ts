import { expect, test } from '@jest/globals';
import type { MetricPoint } from '@steppe/runtime';
import { dogStatsd, packetsOf, plainStatsd } from './statsd-lines.js';

const RUNNING: MetricPoint = {
  kind: 'gauge',
  name: 'nomad.nomad.job_summary.running',
  value: 2,
  labels: { host: 'a', job: 'x:y', namespace: 'default', task_group: 'g' },
};

test('names metrics as Nomad does', () => {
  expect(plainStatsd(RUNNING)).toBe('nomad.nomad.job_summary.running.x_y.g.default.a:2|g\n');
  expect(dogStatsd(['env:prod', 'solo'])(RUNNING)).toBe(
    'nomad.nomad.job_summary.running:2|g|#env:prod,solo,job:x_y,task_group:g,namespace:default,host:a\n',
  );
  expect(dogStatsd([])({ kind: 'sample', name: 'a', value: 0.123_456_78, labels: {} })).toBe('a:0.123457|ms\n');
  expect(plainStatsd({ kind: 'counter', name: 'a', value: 1e-9, labels: {} })).toBe('a:0|c\n');
});

test('sets a negative gauge instead of decreasing it', () => {
  expect(plainStatsd({ kind: 'gauge', name: 'offset', value: -3, labels: {} })).toBe('offset:0|g\noffset:-3|g\n');
});

test('a job cannot forge metrics or tags', () => {
  const point = { ...RUNNING, name: 'a', labels: { job: 'x\nb:1|c|@0.1|#c,host:d' } };
  expect(plainStatsd(point)).toBe('a.x_b_1_c__0.1__c_host_d:2|g\n');
  expect(dogStatsd([])(point)).toBe('a:2|g|#job:x_b_1_c__0.1__c_host_d\n');
});

test('packets have whole lines, fit into a frame, and omit what is not a number', () => {
  const points = Array.from({ length: 100 }, (_, value) => ({
    ...RUNNING,
    value,
    labels: { job: '\u00e4'.repeat(99) },
  }));
  const packets = [...packetsOf([...points, { ...RUNNING, value: Number.NaN }], plainStatsd)];
  expect(packets.join('')).toBe(points.map(plainStatsd).join(''));
  expect(packets.filter((packet) => Buffer.byteLength(packet) > 1_400 || !packet.endsWith('\n'))).toEqual([]);
});
