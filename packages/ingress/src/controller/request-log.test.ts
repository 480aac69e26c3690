import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/runtime/simulation';
import { catalogOf } from './catalog.js';
import { appIdOfRouter } from './ranked-routers.js';
import { RequestLog } from './request-log.js';
import { appIdOf, type RouteTable } from './route-table.js';

type App = RouteTable['Apps'][number];

const appOf = (Namespace: string, Name = 'shop', CreateIndex = 1): App => ({
  Namespace,
  Name,
  CreateIndex,
  Domains: [`${Name}.${Namespace}.test`],
  Instances: [],
});
const [RED, BLUE] = [appOf('red'), appOf('blue')];

const requests = (app: App, count: number, changes = {}) =>
  Array.from({ length: count }, (_, at) => ({
    router: `r1-${appIdOf(app)}@nomad`,
    line: { TimeMs: 0, Method: 'GET', Host: 'h', Path: `/${at}`, Status: 200, DurationMs: 10, ...changes },
  }));

function start(apps = [RED, BLUE]) {
  const clock = new SimClock();
  const log = new RequestLog(clock);
  log.route(apps);
  log.add([]);
  return { clock, log };
}

test('only the routers of an app have its name, whatever the tags of another job say', () => {
  const Tags = ['traefik.enable=true', `traefik.http.routers.r1-${appIdOf(RED)}.rule=Host(\`other.test\`)`];
  const Instances = [{ Address: '192.0.2.1', Port: 9, Health: 'passing', Canary: false, JobVersion: 0, Tags }];
  const Services = [{ Namespace: 'red', Name: 'shop', Instances }];
  const { entries } = catalogOf({ Apps: [RED], Services, Grants: [], NodeAddresses: [] }, () => undefined);
  const rules = entries.flatMap((entry) => entry.Tags).filter((tag) => tag.includes('.rule='));
  expect(rules.join()).toContain('(?:other');
  const appIdOfRule = (text: string) =>
    appIdOfRouter(`${rules.find((tag) => tag.includes(text))?.split('.')[3]}@nomad`);
  expect(['(?:shop', 'shop[.]red[.]app', '(?:other'].map(appIdOfRule)).toEqual([appIdOf(RED), appIdOf(RED), '']);
});

test('a flood leaves the lines of other apps, and counts in full', () => {
  const { log } = start();
  log.add([...requests(RED, 2), ...requests(BLUE, 5_000)]);
  expect(log.lines('red/shop', '', Infinity)).toMatchObject({ Lines: { length: 2 }, Skipped: 0 });
  expect(log.lines('blue/shop', '', Infinity)).toMatchObject({ Lines: { length: 1_000 }, Skipped: 4_000 });
  expect(log.traffic('blue/shop')).toMatchObject({ Requests: 5_000, IsComplete: true });
});

test('a namespace with many apps shortens only its own logs', () => {
  const { log } = start([RED, BLUE, ...Array.from({ length: 249 }, (_, at) => appOf('blue', `a${at}`))]);
  log.add([...requests(RED, 1_000), ...requests(BLUE, 1_000)]);
  expect(['red/shop', 'blue/shop'].map((name) => log.lines(name, '', Infinity)?.Lines.length)).toEqual([1_000, 100]);
});

test('a cursor continues after its line, and one of another log starts at the beginning', () => {
  const { log } = start();
  log.add(requests(RED, 3));
  const { Cursor = '', Lines } = log.lines('red/shop', '', 0) ?? {};
  expect([Lines, log.lines('red/shop', Cursor, Infinity)?.Lines]).toEqual([[], []]);
  log.add(requests(RED, 1, { Path: '/new' }));
  expect(log.lines('red/shop', Cursor, Infinity)).toMatchObject({ Lines: [{ Path: '/new' }], Skipped: 0 });
  expect(log.lines('red/shop', 'other_3', Infinity)?.Lines).toHaveLength(4);
});

test('an app that is created again gets no request of the earlier one, not even a late one', () => {
  const { log } = start();
  log.add(requests(RED, 1));
  log.route([appOf('red', 'shop', 2)]);
  log.add(requests(RED, 1));
  expect([log.lines('red/shop', '', Infinity)?.Lines, log.traffic('blue/shop')]).toEqual([[], undefined]);
});

test('the figures cover five minutes, leave WebSockets out of the latency, and admit a loss within them', async () => {
  const { clock, log } = start();
  await clock.advance(10_000);
  log.add([
    ...requests(RED, 90),
    ...requests(RED, 10, { Status: 502, DurationMs: 2_000 }),
    ...requests(RED, 100, { Status: 101, DurationMs: 60_000 }),
  ]);
  log.recordLoss();
  expect(log.traffic('red/shop')).toEqual({
    Requests: 200,
    Failures: 10,
    Seconds: 10,
    MedianMs: 10,
    P95Ms: 2_100,
    IsComplete: false,
  });
  await clock.advance(330_000);
  expect(log.traffic('red/shop')).toMatchObject({ Requests: 0, MedianMs: null, IsComplete: true });
});
