import { expect, jest, test } from '@jest/globals';
import { createLifecycle, provide } from '@steppe/runtime/di';
import { Container } from 'inversify';
import { factsOf } from '../profiler/process-facts.js';
import * as di from './index.js';

function newContainer(): Container {
  const container = new Container();
  container.load(di.profilingModule);
  return container;
}

const textOf = ({ bytes }: { bytes: Uint8Array }): string => Buffer.from(bytes).toString();

test('the profiler has the contributed profiles, and the replacement of a built-in one', async () => {
  const container = newContainer();
  container.bind(di.ProfileContribution).toConstantValue({ name: 'raft', collect: async () => 'terms' });
  container.rebind(di.HeapProfile).toConstantValue({ name: 'heap', collect: async () => 'replaced' });
  const profiler = container.get(di.Profiler);
  expect([await profiler.lookup('raft'), await profiler.lookup('heap')].map(textOf)).toEqual(['terms', 'replaced']);
  expect(container.get(di.DefaultProfiler)).toBe(profiler);
});

test('the profiler uses a wrapper of the task registry, and bound facts', async () => {
  const container = newContainer();
  container.bind(di.ProcessFacts).toConstantValue({ ...factsOf(process), argv: ['shop'] });
  provide(container.rebind(di.TaskRegistry), { inner: di.DefaultTaskRegistry }, ({ inner }) => ({
    register: (name) => inner.register(`shop: ${name}`),
    list: () => inner.list(),
    overflow: 0,
  }));
  const profiler = container.get(di.Profiler);
  const task = profiler.tasks.register('import');
  expect(textOf(await profiler.lookup('goroutine', { debug: 2 }))).toContain('shop: import()');
  task.end();
  expect(textOf(profiler.cmdline())).toBe('shop');
});

test('the lifecycle starts the history, and stops each continuous part once', async () => {
  const container = newContainer();
  container.bind(di.ProfilerOptions).toConstantValue({ historyMs: 1_000 });
  const profiler = container.get(di.Profiler);
  await expect(profiler.past(1_000)).rejects.toThrow('profile history has not started');
  const parts = [container.get(di.HeapSampler), container.get(di.ProfileHistory), container.get(di.StallWatch)];
  const stops = parts.map((part) => jest.spyOn(part, 'stop'));
  const lifecycle = createLifecycle(container);
  await lifecycle.start();
  await profiler.past(1_000);
  await Promise.all([lifecycle.stop(), profiler.close()]);
  expect(stops.map(({ mock }) => mock.calls.length)).toEqual([1, 1, 1]);
});
