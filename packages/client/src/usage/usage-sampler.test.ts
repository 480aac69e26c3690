import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import type { AllocReport } from '@steppe/domain';
import { USAGE_INTERVAL_MS, type UsageHistory, type UsageReport } from '@steppe/domain/internal';
import { RecordingLogger, SimClock } from '@steppe/runtime/simulation';
import type { ContainerReadings, TaskUsage } from '../drivers/task-driver.js';
import { exampleAlloc } from '../testing/example-alloc.js';
import type { SampledRunner } from './allocation-history.js';
import { UsageSampler } from './usage-sampler.js';

const MIB = 2 ** 20;
const TASK = { cpu: { cpuShares: 100 }, memory: { memoryMb: 64, memoryMaxMb: 128 } };

let clock: SimClock;
let sampler: UsageSampler;
let runners: SampledRunner[];
let reports: UsageReport[];
let stop: AbortController;

beforeEach(() => {
  clock = new SimClock();
  [runners, reports, stop] = [[], [], new AbortController()];
  sampler = new UsageSampler({
    runners: () => runners,
    resources: () => ({ cpuShares: 4_000, totalCores: 2, memoryMb: 1_024 }),
    memory: async () => ({ usedBytes: 500 * MIB }),
    processors: () => [{ times: { user: clock.monotonic(), idle: 3 * clock.monotonic(), nice: 0, sys: 0, irq: 0 } }],
    clock,
    logger: new RecordingLogger(),
  });
  void sampler.run((report) => reports.push(report), stop);
});
afterEach(() => stop.abort());

async function samples(count: number): Promise<void> {
  const wanted = reports.length + count;
  while (reports.length < wanted) await clock.advance(500);
}

/** An allocation whose tasks each use half a core and 10 MiB. */
function addRunner(id: string, { names = ['main'], startedAtMs = clock.now() } = {}) {
  const each = <T>(value: T): Record<string, T> => Object.fromEntries(names.map((name) => [name, value]));
  const state = { state: 'running', failed: false, restarts: 0, lastRestartMs: 0, finishedAtMs: 0, events: [] };
  const used = (): TaskUsage => ({
    memoryBytes: 10 * MIB,
    userMs: (clock.now() - startedAtMs) / 2,
    systemMs: 0,
    pids: [],
  });
  const report: AllocReport = {
    id,
    clientStatus: 'running',
    clientDescription: '',
    taskStates: each({ ...state, startedAtMs }),
  };
  const runner = {
    id,
    assigned: exampleAlloc({ id, allocation: { allocatedResources: { tasks: each(TASK) } } }),
    report,
    usage: jest.fn(async () => each(used())),
  };
  runners.push(runner);
  return runner;
}

const cpuOf = ({ points }: UsageHistory) => points.map((point) => point?.cpu.used ?? null);

test('samples the host and each task soon after the start, and then once in each interval', async () => {
  addRunner('a', { names: ['main', 'constructor'] });
  await clock.advance(2_000);
  expect(reports).toEqual([
    {
      host: { cpuMhz: 1_000, memoryBytes: 500 * MIB },
      allocations: [{ id: 'a', cpuMhz: 2_000, memoryBytes: 20 * MIB }],
    },
  ]);
  await clock.advance(10 * USAGE_INTERVAL_MS);
  expect(cpuOf(sampler.allocationHistory('a', 'constructor'))).toEqual(Array.from({ length: 11 }, () => 1_000));
  expect(sampler.allocationHistory('a', '').points[0]?.memory).toEqual({
    used: 20 * MIB,
    reserved: 128 * MIB,
    total: 256 * MIB,
  });
  expect(sampler.hostHistory().points[10]?.cpu).toEqual({ used: 1_000, reserved: 200, total: 4_000 });
});

test('the CPU load of a task that was taken over is unknown until its second sample', async () => {
  addRunner('a', { startedAtMs: clock.now() - 3_600_000 });
  await samples(2);
  expect(cpuOf(sampler.allocationHistory('a', ''))).toEqual([null, 1_000]);
});

test('failures, zeros and repeated readings of a driver are gaps', async () => {
  const runner = addRunner('a');
  const container = {} as ContainerReadings;
  const stale = { main: { memoryBytes: MIB, userMs: 1_000, systemMs: 0, pids: [], container } };
  runner.usage
    .mockResolvedValueOnce(stale)
    .mockResolvedValueOnce(stale)
    .mockRejectedValueOnce(new Error('gone'))
    .mockResolvedValueOnce({ main: { memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] } });
  await samples(5);
  expect(cpuOf(sampler.allocationHistory('a', ''))).toEqual([1_000, null, null, null, 1_000]);
  expect(reports.map(({ allocations }) => allocations.length)).toEqual([1, 0, 0, 0, 1]);
});

test('drivers that hang are asked once, and hold up neither other tasks nor the stop', async () => {
  const hung = Array.from({ length: 200 }, (_, n) => addRunner(`hung-${n}`));
  for (const { usage } of hung) usage.mockReturnValue(new Promise(() => undefined));
  addRunner('a');
  await samples(6);
  expect(cpuOf(sampler.hostHistory())).toEqual(Array.from({ length: 6 }, () => 1_000));
  expect(reports.at(-1)?.allocations).toMatchObject([{ id: 'a' }]);
  for (const { usage } of hung) expect(usage).toHaveBeenCalledTimes(1);
  const last = addRunner('last');
  last.usage.mockReturnValue(new Promise(() => undefined));
  while (last.usage.mock.calls.length === 0) await clock.advance(500);
  stop.abort();
  expect(clock.pending).toBe(0);
});

test('an allocation that has ended keeps its history until it is collected', async () => {
  const runner = addRunner('a');
  await samples(2);
  runner.report = { ...runner.report, clientStatus: 'failed' };
  await clock.advance(2 * 3_600_000);
  expect(cpuOf(sampler.allocationHistory('a', 'main'))).toEqual([1_000, 1_000]);
  expect(sampler.hostHistory().points.at(-1)?.cpu.reserved).toBe(0);
  runners = [];
  expect(sampler.allocationHistory('a', 'main').points).toEqual([]);
});
