import { expect, test } from '@jest/globals';
import { Deferred } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import type { Engine } from '../engine/engine.js';
import type { ContainerLogs } from '../logs/container-logs.js';
import { ContainerTask } from './container-task.js';

test.each([
  ['stays for the next agent if this one stops before its output is copied', true, []],
  ['is cleaned up once its output is copied', false, ['cleaned up']],
])('an ended container %s', async (_name, isDetached, expected) => {
  const clock = new SimClock();
  const [finishing, copied] = [new Deferred<void>(), new Deferred<void>()];
  const logs = {
    start: () => undefined,
    finish: () => (finishing.resolve(), copied.promise),
    stop: async () => copied.resolve(),
  };
  const engine = { wait: async () => undefined, inspect: async () => ({ isRunning: false }) };
  const steps: string[] = [];
  const task = new ContainerTask(
    { containerId: 'c', imageId: 'i', network: undefined, logs: logs as unknown as ContainerLogs },
    {
      engine: engine as unknown as Engine,
      exitOf: () => ({ exitCode: 0, signal: 0, oomKilled: false, reason: '' }),
      onEnd: async () => void steps.push('cleaned up'),
      clock,
      logger: new RecordingLogger(),
    },
  );
  await finishing.promise;
  if (isDetached) await task.detach();
  else copied.resolve();
  await clock.advance(1);
  expect(steps).toEqual(expected);
});
