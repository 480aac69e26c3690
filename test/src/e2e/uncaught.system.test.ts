import { afterAll, expect, test } from '@jest/globals';
import { Cluster } from '../kit/cluster.js';

/** Adds a route that fails in places where no caller handles the error. */
const EXTENSION = `
  import { defineRoute, json } from '@steppe/agent';
  import { HttpRouteContribution } from '@steppe/agent/di';
  import { SystemClock } from '@steppe/runtime';
  import { ContainerModule } from 'inversify';
  import { EventEmitter } from 'node:events';
  import { readFile } from 'node:fs';
  import { connect } from 'node:net';

  const fail = (place) => { throw new Error('failed in ' + place); };
  const clock = new SystemClock();
  const PLACES = {
    'a timer': () => clock.setTimer(1, () => fail('a timer')),
    'a ticker': () => {
      const ticker = clock.setTicker(1, () => {
        ticker.cancel();
        fail('a ticker');
      });
    },
    'an event': () => new EventEmitter().on('end', () => fail('an event')).emit('end'),
    'an error event': () => setImmediate(() => new EventEmitter().emit('error', new Error('failed in an error event'))),
    'a rejection': () => Promise.resolve().then(() => fail('a rejection')),
    'a tick': () => process.nextTick(() => fail('a tick')),
    'a microtask': () => queueMicrotask(() => fail('a microtask')),
    'a file': () => readFile('/', () => fail('a file')),
    'a socket': () => connect(1, '127.0.0.1').on('error', () => fail('a socket')),
  };
  const route = defineRoute({
    path: '/v1/test/fail',
    methods: ['GET'],
    summary: 'Fails.',
    acl: undefined,
    parameters: (query) => ({ place: query.get('in') }),
    handle: ({ parameters: { place } }) => {
      PLACES[place]?.();
      return json(Object.keys(PLACES));
    },
  });
  export default () => new ContainerModule(({ bind }) => void bind(HttpRouteContribution).toConstantValue({ routes: [route] }));`;

const cluster = new Cluster();
afterAll(() => cluster.stop());

test('the agent logs unhandled errors and keeps running', async () => {
  const config = `extension "failing" { module = "${cluster.write('failing.mjs', EXTENSION)}" }`;
  const agent = await cluster.add({ isDev: true, config }).start();
  const { program } = agent;
  const places = await agent.json<readonly string[]>('/v1/test/fail');
  expect(places.length).toBeGreaterThan(5);
  for (const place of places) {
    // An error in the route itself gives 500.
    expect([200, 500]).toContain((await agent.request(`/v1/test/fail?in=${encodeURIComponent(place)}`)).status);
    await program.waitFor(`failed in ${place}`);
  }
  expect(program.output).toContain('uncaught error, agent continues');
  expect((await agent.request('/v1/agent/health')).status).toBe(200);
  program.kill('SIGINT');
  expect(await program.exit).toBe(1);
});
