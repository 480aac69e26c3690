import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { READ_INTERVAL_MS, RequestCounters } from './request-counters.js';
import { appIdOf, type RouteTable } from './route-table.js';

/** The numbers of responses in one period, by status, or by status and method. */
type Responses = Readonly<Record<string, number>>;

const appWith = (...ports: readonly number[]): RouteTable['Apps'][number] => ({
  Namespace: 'default',
  Name: 'shop',
  Domains: [],
  // The thousands of a port are the version of its instance.
  Instances: ports.map((Port) => ({
    Address: '192.0.2.1',
    Port,
    Health: 'passing',
    Canary: false,
    JobVersion: Math.floor(Port / 1_000),
    Tags: [],
  })),
});

async function start(before: Responses = {}) {
  const clock = new SimClock();
  const counters = new RequestCounters(clock);
  const proxy = { router: 'r1', totals: new Map<string, number>() };
  /** Resolves to whether the app fails after these periods. */
  const serve = async (responses: Responses, periods = 1): Promise<boolean> => {
    for (let n = 0; n < periods; n += 1) {
      for (const [key, count] of Object.entries(responses)) proxy.totals.set(key, (proxy.totals.get(key) ?? 0) + count);
      await clock.advance(READ_INTERVAL_MS);
      await counters.read(
        Array.from(proxy.totals, ([key, total]) => {
          const [code, method = 'GET'] = key.split(' ');
          const router = `${proxy.router}-${appIdOf(appWith())}@nomad`;
          return `traefik_router_requests_total{code="${code}",method="${method}",protocol="http",router="${router}",service="a b@nomad"} ${total.toExponential()}`;
        }),
      );
    }
    return counters.failingApps()?.length === 1;
  };
  counters.route([appWith(1_000)]);
  await serve(before);
  return { clock, counters, proxy, serve };
}

test.each<[string, Responses, number, boolean]>([
  ['all fail', { 500: 40 }, 3, true],
  ['one burst fails', { 500: 400 }, 2, false],
  ['a tenth fails', { 200: 90, 500: 10 }, 6, true],
  ['fewer fail', { 200: 91, 500: 9 }, 60, false],
  ['ten requests of a quiet app fail', { 503: 1 }, 10, true],
  ['only nine do', { 503: 1 }, 9, false],
  ['uploads fail', { '500 POST': 40 }, 3, true],
  ['visitors who leave outnumber the failures', { 499: 1_000, 504: 5 }, 3, true],
  [
    'visitors send bad requests',
    { 400: 50, 404: 50, 501: 50, '502 CONNECT': 50, '502 PUT': 50, '504 POST': 50 },
    60,
    false,
  ],
])('%s: %j for %i periods gives %s', async (_, responses, periods, isFailing) => {
  expect(await (await start()).serve(responses, periods)).toBe(isFailing);
});

test('a busy app fails within 30 seconds, with its figures, and recovers within a minute', async () => {
  const { serve, counters } = await start();
  await serve({ 200: 1_000 }, 100);
  await serve({ 500: 1_000 }, 3);
  expect(counters.failingApps()).toEqual([
    { Namespace: 'default', App: 'shop', Requests: 6_000, Failures: 3_000, Seconds: 60 },
  ]);
  expect(await serve({ 200: 1_000 }, 4)).toBe(false);
});

test('without further requests, failures count for ten minutes', async () => {
  const { serve } = await start();
  await serve({ 500: 5 }, 3);
  expect([await serve({}, 57), await serve({}, 1)]).toEqual([true, false]);
});

test('a deployment with a gap raises nothing, and its version starts without the failures of the last', async () => {
  const { serve, counters } = await start();
  expect(await serve({ 500: 40 }, 3)).toBe(true);
  counters.route([appWith(2_000)]);
  expect(await serve({ 502: 40 })).toBe(false);
  counters.route([appWith()]);
  expect(await serve({ 503: 40 }, 12)).toBe(false);
  for (const port of [2_001, 2_002, 2_003]) {
    counters.route([appWith(port)]);
    expect(await serve({ 502: 40 })).toBe(false);
  }
});

test("an app's own errors count while its instances change", async () => {
  const { serve, counters } = await start();
  for (const port of [1_001, 1_002, 1_003]) {
    counters.route([appWith(port)]);
    await serve({ 500: 40 });
  }
  expect(counters.failingApps()).toHaveLength(1);
});

test('requests count once, whether the controller restarts, the proxy restarts, or a router is renamed', async () => {
  const { serve, counters, proxy } = await start({ 500: 1_000 });
  await serve({ 500: 20 });
  proxy.totals.clear();
  await serve({ 500: 5 });
  Object.assign(proxy, { router: 's7', totals: new Map() });
  await serve({ 500: 30 });
  expect(counters.failingApps()).toMatchObject([{ Failures: 55 }]);
});

test('nothing is known before the first reading, and after readings have failed', async () => {
  const { clock, counters } = await start();
  expect([new RequestCounters(clock).failingApps(), counters.failingApps()]).toEqual([undefined, []]);
  await clock.advance(4 * READ_INTERVAL_MS);
  expect(counters.failingApps()).toBeUndefined();
});

test('an app that answers with every status makes the counters too many', async () => {
  const { serve, counters } = await start({ 200: 1 });
  expect(counters.areTooMany).toBe(false);
  const methods = ['GET', 'HEAD', 'PUT', 'POST', 'PATCH', 'DELETE', 'OPTIONS'];
  await serve(
    Object.fromEntries(methods.flatMap((method) => Array.from({ length: 800 }, (_, n) => [`${200 + n} ${method}`, 1]))),
  );
  expect(counters.areTooMany).toBe(true);
});
