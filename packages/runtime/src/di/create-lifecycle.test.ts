import { expect, test } from '@jest/globals';
import { Container } from 'inversify';
import { noMetrics, silentLogger, SystemClock } from '../index.js';
import { RecordingLogger, SimClock } from '../simulation/index.js';
import { ambient, Clock, createLifecycle, Logger, namedLogger, provide, Startable, token } from './index.js';

const Services = token<Record<string, unknown>>('test/Services');

function containerOfServices() {
  const container = new Container();
  provide(container.bind(Services), { ...ambient, logger: namedLogger('shop') }, (services) => services);
  return container;
}

test('a library gets real time, no metrics and a silent logger from a container that binds none of them', () => {
  const services = containerOfServices().get(Services);
  expect(services).toMatchObject({ clock: expect.any(SystemClock), metrics: noMetrics, logger: silentLogger });
});

test.each(['bind', 'rebind'] as const)('%s replaces a default', (method) => {
  const container = containerOfServices();
  const clock = new SimClock();
  container[method](Clock).toConstantValue(clock);
  expect(container.get(Services)['clock']).toBe(clock);
});

test('the lifecycle of a container follows the phases, and logs a failed stop with the bound logger', async () => {
  const container = new Container();
  const logger = new RecordingLogger();
  const calls: string[] = [];
  container.bind(Logger).toConstantValue(logger);
  for (const phase of ['listen', 'storage'] as const) {
    container.bind(Startable).toConstantValue({
      name: phase,
      phase,
      start: async () => void calls.push(phase),
      stop: () => Promise.reject(new Error('the disk is full')),
    });
  }
  const lifecycle = createLifecycle(container);
  await lifecycle.start();
  await lifecycle.stop();
  expect(calls).toEqual(['storage', 'listen']);
  expect(logger.lines.map(({ fields }) => fields['part'])).toEqual(['listen', 'storage']);
});
