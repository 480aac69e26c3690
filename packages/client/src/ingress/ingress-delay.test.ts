import { describe, expect, test } from '@jest/globals';
import { TASK_WIRE, type Service } from '@steppe/domain';
import { MAX_INGRESS_WAIT_MS } from '@steppe/domain/internal';
import { sleep } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import type { AllocationHook } from '../hooks/allocation-hook.js';
import { ALLOC_ID, exampleTask, type ExampleOptions } from '../testing/example-alloc.js';
import { createRunner } from '../testing/example-runner.js';
import { GOOD_END } from '../testing/fake-task-driver.js';

const servicesOf = (service: Partial<Service>) =>
  TASK_WIRE.decode({ Services: [{ Name: 'web' }] }, 'Task').services.map((each) => ({ ...each, ...service }));
const ROUTED = servicesOf({ tags: ['traefik.enable=true'] });
const OF_GROUP = { group: { shutdownDelayMs: 5_000, services: ROUTED } };
const OF_TASK = { tasks: [exampleTask('main', { shutdownDelayMs: 5_000, services: ROUTED })] };

/** @param failures - the number of calls that fail before one waits until `droppedMs` */
async function running(options: ExampleOptions, droppedMs: number, failures = 0) {
  const clock = new SimClock();
  const calls: { readonly query: object; readonly signal: AbortSignal }[] = [];
  const services = [{ id: 'other', serviceName: 'other', tags: [], address: '', port: 1 }];
  const hook: AllocationHook = { name: 'services', attach: () => ({ report: () => ({ services }) }) };
  const created = createRunner(options, {
    clock,
    hooks: [hook],
    awaitIngress: async (query, signal) => {
      if (calls.push({ query, signal }) <= failures) throw new Error('No cluster leader');
      await sleep(clock, droppedMs, { signal });
    },
  });
  await created.start();
  const signalledMs = async (): Promise<number> => {
    await clock.advance(2 * MAX_INGRESS_WAIT_MS);
    return Number(created.driver.history.find((what) => what.startsWith('stop main'))?.split('@')[1]);
  };
  return { ...created, calls, signalledMs };
}

describe.each([
  ['group', OF_GROUP],
  ['task', OF_TASK],
])('a routed service of the %s', (_, options) => {
  test.each([
    ['keeps its shutdown delay behind a fast ingress', 1_000, 5_000],
    ['has time for open requests after a slow ingress', 11_000, 15_000],
    ['stops waiting at the limit', 10 * MAX_INGRESS_WAIT_MS, MAX_INGRESS_WAIT_MS + 4_000],
  ])('%s', async (__, droppedMs, expectedMs) => {
    const { runner, calls, logger, signalledMs } = await running(options, droppedMs);
    void runner.stop();
    expect(await signalledMs()).toBe(expectedMs);
    expect(calls.map(({ query }) => query)).toEqual([{ allocId: ALLOC_ID, kept: ['other'] }]);
    expect(JSON.stringify(logger.lines).includes('may still route')).toBe(droppedMs > MAX_INGRESS_WAIT_MS);
  });

  test('waits before a restart', async () => {
    const { runner, signalledMs } = await running(options, 11_000);
    void runner.restart({ task: '', allTasks: false });
    expect(await signalledMs()).toBe(15_000);
  });

  test.each<[string, number, (created: Awaited<ReturnType<typeof running>>) => unknown]>([
    ['a stop without delays', 7_000, ({ runner }) => runner.stop({ noShutdownDelay: true })],
    ['a shutdown of the machine', 7_000, ({ runner }) => runner.halt()],
    ['stop_on_client_after', 11_000, ({ runner }) => runner.stopDisconnected()],
    ['the exit of the task', Number.NaN, ({ driver }) => driver.end('main', GOOD_END)],
    ['a stop of the agent', Number.NaN, ({ runner }) => runner.detach()],
  ])('ends its wait at %s', async (__, expectedMs, act) => {
    const created = await running(options, 30_000);
    void created.runner.stop();
    await created.clock.advance(7_000);
    void act(created);
    await created.clock.advance(0);
    expect(created.calls.map(({ signal }) => signal.aborted)).toEqual([true]);
    expect(await created.signalledMs()).toBe(expectedMs);
    expect(JSON.stringify(created.logger.lines)).not.toContain('may still route');
  });
});

test.each<[string, ExampleOptions, number]>([
  ['a group without a shutdown delay', { group: { services: ROUTED } }, 300],
  ['a task without a shutdown delay', { tasks: [exampleTask('main', { services: ROUTED })] }, 300],
  ['a canary', { group: { services: servicesOf({ canaryTags: ['traefik.enable=true'] }) } }, 300],
  ['an app', { group: { services: servicesOf({ name: 'shop' }) }, job: { meta: { steppe_deploy: 'true' } } }, 300],
  ['a service that is not routed', { group: { services: servicesOf({ name: 'shop', tags: ['web'] }) } }, 0],
])('the stop of %s is held back for its time', async (_, options, expectedMs) => {
  const { runner, signalledMs } = await running(options, 300);
  void runner.stop();
  expect(await signalledMs()).toBe(expectedMs);
});

test.each([
  ['outlasts a change of leader', 3, 3_000 + 11_000 + 4_000],
  ['ends at the limit without servers', Infinity, MAX_INGRESS_WAIT_MS + 4_000],
])('the wait %s', async (_, failures, expectedMs) => {
  const { runner, signalledMs } = await running(OF_GROUP, 11_000, failures);
  void runner.stop();
  expect(await signalledMs()).toBe(expectedMs);
});
