import { expect, test } from '@jest/globals';
import { TaskLogSink } from '@steppe/extension';
import { createServerAgent } from '@steppe/server';
import { ContainerModule } from 'inversify';

const write = (): void => undefined;

test.each([
  [/TaskLogSink.*write must be a function/, [{ name: 'acme' }]],
  [/TaskLogSink.*handleGap must be a function/, [{ name: 'acme', write, handleGap: true }]],
  [/TaskLogSink.*timeoutMs must be a number/, [{ name: 'acme', write, timeoutMs: '5s' }]],
  [/TaskLogSink.*name must have/, [{ write }]],
  [/TaskLogSink.*name must have/, [null]],
  [/TaskLogSink share the key "acme"/, [0, 1].map(() => ({ name: 'acme', write }))],
])('an agent with a malformed sink does not start: %s', (message, sinks) => {
  const module = new ContainerModule(({ bind }) => {
    for (const sink of sinks) bind(TaskLogSink).toConstantValue(sink as TaskLogSink);
  });
  expect(() => createServerAgent({ dev: true, settings: { logLevel: 'off' }, modules: [module] })).toThrow(message);
});
