import { expect, test } from '@jest/globals';
import { MetricsRegistry } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { FakeTaskDriver } from '../testing/fake-task-driver.js';
import { DriverWatch } from './driver-watch.js';

const create = () => {
  const clock = new SimClock();
  const metrics = new MetricsRegistry({ prefix: 'nomad' }, { clock });
  const logger = new RecordingLogger();
  const driver = new FakeTaskDriver({ clock });
  const watch = (...drivers: readonly FakeTaskDriver[]) =>
    new DriverWatch(drivers, { nodeId: 'n1', timeoutMs: 10_000 }, { clock, logger, metrics });
  return { clock, driver, logger, watch };
};
const HEALTHY = {
  attributes: { 'driver.fake.version': '3' },
  detected: true,
  healthy: true,
  healthDescription: 'Healthy',
};

test('adds node attributes for usable drivers, and lists the others as unhealthy', async () => {
  const { clock, driver, logger, watch } = create();
  const broken = new FakeTaskDriver({ clock, name: 'broken' });
  broken.fingerprint = () => Promise.reject(new Error('no kernel support'));
  const drivers = watch(driver, broken);
  await drivers.start();
  const updateTimeMs = clock.now();
  const healthDescription = 'no kernel support';
  expect(drivers.found).toEqual({
    attributes: { 'driver.fake': '1', 'driver.fake.version': '3' },
    drivers: {
      fake: { ...HEALTHY, updateTimeMs },
      broken: { attributes: {}, detected: false, healthy: false, healthDescription, updateTimeMs },
    },
  });
  expect(logger.messages('warn')).toEqual(['driver fingerprint failed']);
  expect(clock.pending).toBe(0);
});

test('does not wait for a slow driver, and reports it when it answers', async () => {
  const { clock, driver, logger, watch } = create();
  const slow = new FakeTaskDriver({ clock, name: 'slow' });
  const stuck = new FakeTaskDriver({ clock, name: 'stuck' });
  slow.fingerprint = () => new Promise((resolve) => clock.setTimer(3_000, () => resolve(driver.fingerprint())));
  stuck.fingerprint = () => new Promise(() => undefined);
  const drivers = watch(slow, stuck);
  const started = drivers.start();
  await clock.advance(1_000);
  await started;
  expect(drivers.found.drivers['slow']).toMatchObject({ detected: false, healthDescription: 'not fingerprinted yet' });
  const end = new AbortController();
  const changes: unknown[] = [];
  // The agent is still busy with its start when the driver answers.
  await clock.advance(2_500);
  const running = drivers.run(() => changes.push(drivers.found.attributes), end);
  await clock.advance(6_500);
  expect(changes).toEqual([
    { 'driver.fake.version': '3', 'driver.slow': '1' },
    { 'driver.fake.version': '3', 'driver.slow': '1' },
  ]);
  expect(drivers.found.drivers['stuck']).toMatchObject({ healthDescription: 'took longer than 10000 ms' });
  expect(logger.messages('warn')).toEqual(['driver fingerprint failed']);
  end.abort();
  await running;
  expect(clock.pending).toBe(0);
});

test('fingerprints drivers every 30 seconds, and reports only changes', async () => {
  const { clock, driver, watch } = create();
  const drivers = watch(driver);
  await drivers.start();
  const end = new AbortController();
  const health: boolean[] = [];
  const running = drivers.run(() => health.push(drivers.found.drivers['fake']?.healthy ?? false), end);
  await clock.advance(30_000);
  expect(health).toEqual([]);
  driver.fingerprint = () => Promise.reject(new Error('gone'));
  await clock.advance(60_000);
  expect(health).toEqual([false]);
  expect(drivers.found.drivers['fake']).toMatchObject({ detected: true, healthDescription: 'gone' });
  expect(drivers.found.attributes).toEqual({});
  end.abort();
  await running;
});

test('logs when a driver stops and starts to be healthy', async () => {
  const { clock, driver, logger, watch } = create();
  const drivers = watch(driver);
  await drivers.start();
  const healthy = await driver.fingerprint();
  const end = new AbortController();
  const running = drivers.run(() => undefined, end);
  for (const info of [{ ...healthy, healthy: false, healthDescription: 'engine is away' }, healthy, healthy]) {
    driver.fingerprint = () => Promise.resolve(info as typeof healthy);
    await clock.advance(30_000);
  }
  end.abort();
  await running;
  expect([logger.messages('warn'), logger.messages('info')]).toEqual([
    ['driver is not healthy'],
    ['driver is healthy'],
  ]);
});

test('uses an answer that comes after the timeout, and then waits longer for that driver', async () => {
  const { clock, driver, watch } = create();
  const healthy = await driver.fingerprint();
  driver.fingerprint = () => new Promise((resolve) => clock.setTimer(12_000, () => resolve(healthy)));
  const drivers = watch(driver);
  await Promise.all([drivers.start(), clock.advance(1_000)]);
  const end = new AbortController();
  const health: unknown[] = [];
  const running = drivers.run(() => health.push(drivers.found.drivers['fake']?.healthy), end);
  await clock.advance(120_000);
  expect(health).toEqual([false, true]);
  end.abort();
  await running;
});
