import { expect, test } from '@jest/globals';
import { MetricsRegistry, sleep } from '@steppe/runtime';
import { Clock, createLifecycle, Logger, Metrics, Startable } from '@steppe/runtime/di';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { Container } from 'inversify';
import { schedulerModule, WorkerPool, WorkerPoolOptions, WorkPool, WorkPoolOptions } from './index.js';

function setUp() {
  const container = new Container();
  const clock = new SimClock();
  container.load(schedulerModule);
  container.bind(Clock).toConstantValue(clock);
  return { container, clock };
}

test('stopping drains the pool, and cancels what is left at the deadline', async () => {
  const { container, clock } = setUp();
  container.bind(WorkPoolOptions<number, string>).toConstantValue({
    handle: (ms, { signal }) => sleep(clock, ms, { signal }).then(() => ms.toFixed()),
  });
  const pool = container.get(WorkPool<number, string>);
  const lifecycle = createLifecycle(container, { stopTimeoutMs: 1_000 });
  await lifecycle.start();
  const results = Promise.allSettled([400, 400, 400, 400].map((ms) => pool.run(ms) satisfies Promise<string>));
  const stopped = lifecycle.stop();
  await clock.advance(1_000);
  await stopped;
  const canceled = { reason: { code: 'WORK_POOL_CLOSED' } };
  expect(await results).toMatchObject([{ value: '400' }, { value: '400' }, canceled, canceled]);
  // @ts-expect-error -- the payload is a number
  await expect(pool.run('late')).rejects.toMatchObject(canceled.reason);
  expect(clock.pending).toBe(0);
});

test('the pool takes the clock, logger and metrics of the container', async () => {
  const { container, clock } = setUp();
  const logger = new RecordingLogger();
  const metrics = new MetricsRegistry({ prefix: 'app' }, { clock });
  container.bind(Logger).toConstantValue(logger);
  container.bind(Metrics).toConstantValue(metrics);
  container.bind(WorkPoolOptions).toConstantValue({
    retries: 1,
    backoffMs: 20_000,
    logger: undefined,
    handle: (_, { attempt }) => (attempt === 1 ? Promise.reject(new Error('busy')) : attempt),
  });
  const result = container.get(WorkPool).run('a');
  await clock.advance(20_000);
  expect(await result).toBe(2);
  expect(JSON.stringify(logger.lines)).toContain('attempt failed, retrying');
  expect(JSON.stringify(metrics.cumulative())).toContain('work_pool');
});

test('each part starts only if its options are bound', async () => {
  expect(() => setUp().container.getAll(Startable)).not.toThrow();
  const { container } = setUp();
  container.bind(WorkerPoolOptions).toConstantValue({ cpuCount: 2, numSchedulers: 2, enabledSchedulers: [] });
  const lifecycle = createLifecycle(container);
  await lifecycle.start();
  expect(container.get(WorkerPool).workers()).toHaveLength(2);
  await lifecycle.stop();
});
