import { expect, jest, test } from '@jest/globals';
import type { UsageReport } from '@steppe/domain/internal';
import type { RpcClient } from '@steppe/rpc';
import { silentLogger } from '@steppe/runtime';
import { Secret } from '@steppe/values';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { UsageReporter } from './usage-reporter.js';

/** @returns the numbers of the samples that were sent */
async function sentOfNine(answer: () => Promise<{ readonly intervalMs: number }>): Promise<readonly number[]> {
  const call = jest.fn((_server: string, _method: unknown, _report: UsageReport) => answer());
  let sample: (report: UsageReport) => void = () => undefined;
  await new UsageReporter({
    client: {
      nodeId: 'n',
      nodeSecret: new Secret('s'),
      servers: () => ['server'],
      pendingRegistration: () => undefined,
    },
    sampler: { run: async (onSample) => void (sample = onSample) },
    rpc: { call: call as RpcClient['call'] },
    logger: silentLogger,
  }).start();
  for (let n = 0; n < 9; n += 1) {
    sample({ host: { cpuMhz: n, memoryBytes: 1 }, allocations: [] });
    await nextTurn();
  }
  return call.mock.calls.map(([, , { host }]) => host.cpuMhz);
}

test('reports as often as the leader asks', async () => {
  expect(await sentOfNine(async () => ({ intervalMs: 15_000 }))).toHaveLength(9);
  expect(await sentOfNine(async () => ({ intervalMs: 45_000 }))).toEqual([0, 3, 6]);
});

test('tries again with the next sample', async () => {
  expect(await sentOfNine(() => Promise.reject(new Error('unreachable')))).toHaveLength(9);
});
