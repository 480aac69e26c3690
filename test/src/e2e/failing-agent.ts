import {
  defineRoute,
  json,
  runAgentCommand,
  type HttpRouteContribution as HttpRouteContributionType,
} from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { SystemClock } from '@steppe/runtime';
import { createServerAgent } from '@steppe/server';
import { ContainerModule } from 'inversify';
import { EventEmitter } from 'node:events';
import { readFile } from 'node:fs';
import { connect } from 'node:net';

// An agent with a route that fails in places where no caller handles the error.

const fail = (place: string): never => {
  throw new Error(`failed in ${place}`);
};

const clock = new SystemClock();

const PLACES: Readonly<Record<string, () => void>> = {
  'a timer': () => void clock.setTimer(1, () => fail('a timer')),
  'a ticker': () => {
    const ticker = clock.setTicker(1, () => {
      ticker.cancel();
      fail('a ticker');
    });
  },
  'an event': () => void new EventEmitter().on('end', () => fail('an event')).emit('end'),
  'an error event': () =>
    void setImmediate(() => new EventEmitter().emit('error', new Error('failed in an error event'))),
  'a rejection': () => void Promise.resolve().then(() => fail('a rejection')),
  'a tick': () => process.nextTick(() => fail('a tick')),
  'a microtask': () => queueMicrotask(() => fail('a microtask')),
  'a file': () => readFile('/', () => fail('a file')),
  'a socket': () => void connect(1, '127.0.0.1').on('error', () => fail('a socket')),
};

class FailingRoutes implements HttpRouteContributionType {
  readonly routes = [
    defineRoute({
      path: '/v1/test/fail',
      methods: ['GET'],
      summary: 'Fails.',
      acl: undefined,
      parameters: (query) => ({ place: query.get('in') }),
      handle: ({ parameters: { place } }) => {
        PLACES[place]?.();
        return json(Object.keys(PLACES));
      },
    }),
  ];
}

const failing = new ContainerModule(({ bind }) => {
  bind(HttpRouteContribution).toResolvedValue(() => new FailingRoutes(), []);
});

process.exit(
  await runAgentCommand(process.argv.slice(2), process, (config, host) =>
    createServerAgent({ config, host, modules: [failing] }),
  ),
);
