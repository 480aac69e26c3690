import { afterAll, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { sampleJob } from '../api/scheduling-agent.js';
import { Cluster } from '../kit/cluster.js';
import { embedServer } from '../kit/configured-agent.js';

const cluster = new Cluster();
const listeners: { close(): void }[] = [];
afterAll(async () => {
  await cluster.stop();
  for (const listener of listeners) listener.close();
});

test('pushes metrics to StatsD, Statsite and DogStatsD, also after they were down', async () => {
  const host = ownLoopbackHost();
  const { json, log } = await embedServer(
    cluster,
    `name = "own"
    telemetry {
      collection_interval = "100ms"
      use_node_name = true
      statsd_address = "${host}:8125"
      datadog_address = "${host}:8126"
      statsite_address = "${host}:8127"
      datadog_tags = ["env:prod"]
    }`,
  );
  const warnings = () => log.filter((line) => line.includes('failed to push metrics'));
  await eventually(() => expect(warnings()).toHaveLength(3));

  const received = { statsd: '', datadog: '', statsite: '' };
  const udp = (name: 'statsd' | 'datadog', port: number) =>
    createSocket('udp4', (packet) => (received[name] += packet.toString())).bind(port, host);
  const tcp = createServer((socket) =>
    socket.on('data', (data) => (received.statsite += data.toString())).on('error', () => undefined),
  );
  listeners.push(udp('statsd', 8125), udp('datadog', 8126), tcp.listen(8127, host));
  await eventually(async () => {
    await json('/v1/jobs', { Job: sampleJob('web') });
    for (const text of [received.statsd, received.statsite]) {
      expect(text).toMatch(/^nomad\.nomad\.job_summary\.queued\.web\.\w+\.default\.own:\d+\|g$/m);
    }
    expect(received.datadog).toMatch(
      /^nomad\.nomad\.job_summary\.queued:\d+\|g\|#env:prod,job:web,task_group:\w+,namespace:default,host:own$/m,
    );
    for (const type of ['c', 'ms']) expect(received.datadog).toContain(`|${type}|#env:prod`);
  });
  expect(warnings()).toHaveLength(3);
});
