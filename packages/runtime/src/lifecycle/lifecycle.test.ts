import { describe, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import type { Clock, Timer } from '../clock/clock.js';
import { silentLogger, type Logger } from '../logger/logger.js';
import { Lifecycle } from './lifecycle.js';
import type { Phase, Startable } from './startable.js';

/** A clock whose timers are fired by the test. */
class ManualClock implements Clock {
  readonly timers = new Set<() => void>();
  readonly delays: number[] = [];
  now = (): number => 0;
  monotonic = (): number => 0;
  setTimer = (ms: number, callback: () => void): Timer => {
    this.delays.push(ms);
    this.timers.add(callback);
    return { cancel: () => this.timers.delete(callback) };
  };
  setTicker = this.setTimer;
  fire(): void {
    for (const callback of Array.from(this.timers)) callback();
  }
}

function recorder() {
  const log: string[] = [];
  const part = (name: string, phase: Phase, overrides: Partial<Startable> = {}): Startable => ({
    name,
    phase,
    start: async () => void log.push(`start ${name}`),
    stop: async () => void log.push(`stop ${name}`),
    ...overrides,
  });
  return { log, part };
}

const lifecycle = (parts: readonly Startable[], clock: Clock = new ManualClock(), logger: Logger = silentLogger) =>
  new Lifecycle(parts, {}, { clock, logger });

describe('Lifecycle', () => {
  test('starts phase by phase and stops in reverse order', async () => {
    const { log, part } = recorder();
    const agent = lifecycle([
      part('http', 'listen'),
      part('pool', 'work'),
      part('store', 'storage'),
      part('gossip', 'membership'),
    ]);
    await agent.start();
    await agent.stop();
    expect(log).toEqual([
      'start store',
      'start gossip',
      'start pool',
      'start http',
      'stop http',
      'stop pool',
      'stop gossip',
      'stop store',
    ]);
  });

  test('a failed start stops the components that were started, and rejects with its error', async () => {
    const { log, part } = recorder();
    const failing = part('gossip', 'membership', { start: () => Promise.reject(new Error('port in use')) });
    const agent = lifecycle([part('store', 'storage'), failing, part('http', 'listen')]);
    await expect(agent.start()).rejects.toThrow('port in use');
    expect(log).toEqual(['start store', 'stop gossip', 'stop store']);
  });

  test('abandons a component that does not stop before its deadline, and logs a warning', async () => {
    const clock = new ManualClock();
    const warnings: string[] = [];
    const logger: Logger = {
      ...silentLogger,
      warn: (message, fields) => void warnings.push(`${message} ${String(fields?.['part'])}`),
    };
    const { log, part } = recorder();
    const agent = lifecycle(
      [part('store', 'storage'), part('stuck', 'listen', { stop: () => new Promise(() => undefined) })],
      clock,
      logger,
    );
    await agent.start();
    const stopped = agent.stop();
    clock.fire();
    await stopped;
    expect(warnings).toEqual(['component did not stop in time stuck']);
    expect(log.at(-1)).toBe('stop store');
    expect(clock.timers.size).toBe(0);
  });

  test('gives a component the time to stop that it asks for', async () => {
    const clock = new ManualClock();
    const { part } = recorder();
    const agent = lifecycle(
      [part('store', 'storage', { stopTimeoutMs: 1 }), part('tasks', 'work', { stopTimeoutMs: 60_000 })],
      clock,
    );
    await agent.start();
    await agent.stop();
    expect(clock.delays).toEqual([60_000, 5_000]);
  });

  test.each([
    ['waits for a start in progress', false, ['started', 'stop rpc']],
    [
      'does not wait for a start that ignores its signal, and stops it again',
      true,
      ['stop rpc', 'started', 'stop rpc'],
    ],
  ])('a stop %s', async (_, isLate, expected) => {
    const { log, part } = recorder();
    const clock = new ManualClock();
    const listening = new EventTarget();
    const start = async (): Promise<void> => {
      await once(listening, 'open');
      log.push('started');
    };
    const agent = lifecycle([part('rpc', 'storage', { start })], clock);
    const [starting, stopping] = [agent.start(), agent.stop()];
    await setImmediate();
    if (isLate) clock.fire();
    await setImmediate();
    listening.dispatchEvent(new Event('open'));
    await expect(starting).rejects.toThrow('the agent is stopping');
    await stopping;
    expect(log).toEqual(expected);
  });

  test('refuses a component whose phase would never come', async () => {
    const { part } = recorder();
    await expect(lifecycle([part('a', 'wrok' as Phase)]).start()).rejects.toThrow(
      'the phase of a must be one of log, storage',
    );
  });

  test('logs a failed stop and still stops the other components', async () => {
    const errors: string[] = [];
    const logger: Logger = { ...silentLogger, error: (message) => void errors.push(message) };
    const { log, part } = recorder();
    const agent = lifecycle(
      [part('store', 'storage'), part('bad', 'work', { stop: () => Promise.reject(new Error('x')) })],
      new ManualClock(),
      logger,
    );
    await agent.start();
    await agent.stop();
    await agent.stop();
    expect(errors).toEqual(['component failed to stop']);
    expect(log).toEqual(['start store', 'start bad', 'stop store']);
  });
});
