import { expect, test } from '@jest/globals';
import { SchedulerHandlers } from './handlers.js';

test('the list of workers is encoded again after each kind of change, and only then', () => {
  const worker = { id: 'a', enabledSchedulers: ['batch'], startedMs: 0, status: 'Started', workloadStatus: 'Running' };
  const workers = [worker];
  const handlers = new SchedulerHandlers({ serverName: 'one', pool: { workers: () => workers } } as never);
  for (const change of [
    () => (worker.id = 'b'),
    () => (worker.enabledSchedulers = ['service']),
    () => (worker.startedMs = 1),
    () => (worker.status = 'Paused'),
    () => (worker.workloadStatus = 'Scheduling'),
    () => workers.push(worker),
    () => workers.pop(),
  ]) {
    const before = handlers.workers();
    expect(handlers.workers()).toBe(before);
    change();
    expect(handlers.workers()).not.toEqual(before);
  }
});
