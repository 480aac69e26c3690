import { ownLoopbackHost } from '@steppe/testing';
import { createSocket } from 'node:dgram';
import { setTimeout as pause } from 'node:timers/promises';
import { cpuUs } from '../cpu-time.js';
import { register, startServer } from '../list-servers.js';
import type { Product } from '../products.js';

const SETTLE_MS = 3_000;
const SECONDS = 10;

/** CPU time of an idle server that pushes to DogStatsD, in milliseconds per second, for each number of jobs. */
export async function pushCosts(product: Product, jobCounts: readonly number[]): Promise<readonly number[]> {
  const host = ownLoopbackHost();
  let packets = 0;
  const sink = createSocket('udp4', () => (packets += 1)).bind(8_125, host);
  const server = await startServer(product, { telemetry: `datadog_address = "${host}:8125"` });
  try {
    const costs: number[] = [];
    for (const count of jobCounts) {
      await register(server, count);
      await pause(SETTLE_MS);
      const beforeUs = cpuUs(server.pid);
      packets = 0;
      await pause(SECONDS * 1_000);
      if (packets === 0) throw new Error(`${product} pushed nothing`);
      costs.push((cpuUs(server.pid) - beforeUs) / 1_000 / SECONDS);
    }
    return costs;
  } finally {
    await server.stop();
    sink.close();
  }
}
