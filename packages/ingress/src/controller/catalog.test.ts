import { expect, test } from '@jest/globals';
import { routeTags } from '../tags/app-tags.js';
import { catalogOf } from './catalog.js';
import { nextHolders } from './host-holders.js';
import { keepPendingInService, type Instance, type RouteTable } from './route-table.js';
import { StickyWatch } from './sticky-watch.js';

const ROUTE = { namespace: 'a', name: 'shop', domains: ['shop.example.com'] };
const instance = (Port: number, changes = {}) => ({
  Address: '192.0.2.1',
  Port,
  Health: 'passing',
  Canary: false,
  JobVersion: 0,
  Tags: [...routeTags(ROUTE)],
  OwnPorts: [Port],
  ...changes,
});
const tableOf = (Instances: Instance[], more = {}) => ({
  Apps: [{ Namespace: 'a', Name: 'shop', Domains: ROUTE.domains, Instances }],
  Services: [],
  Grants: [],
  NodeAddresses: [],
  ...more,
});
const catalog = (table: RouteTable) => catalogOf(table, () => undefined);
const entriesOf = (table: RouteTable) => catalog(table).entries.filter(({ Port }) => Port !== 1);
const textOf = (table: RouteTable) => JSON.stringify(catalog(table).entries);
const service = (Namespace: string, tags: readonly string[], changes = {}) => ({
  Namespace,
  Name: 'web',
  Instances: [instance(9, { Tags: ['enable=true', ...tags].map((tag) => `traefik.${tag}`), ...changes })],
});
const appOf = (Namespace: string, count: number, Instances = [instance(2)]) => ({
  Namespace,
  Name: 'big',
  Domains: Array.from({ length: count }, (_, at) => `d${at}.${Namespace}.test`),
  Instances,
});

test.each([
  [[{}, { Health: 'critical' }, { Health: 'pending' }, { Health: 'unreachable' }], [0]],
  [[{}, { Canary: true }], [0]],
  [[{ Health: 'critical' }, { Canary: true }], [1]],
])('of the instances %j, requests go to %j', (all, ports) => {
  expect(entriesOf(tableOf(all.map((each, at) => instance(at + 10, each)))).map(({ Port }) => Port - 10)).toEqual(
    ports,
  );
});

test('all instances of an app get the tags of the newest, and only the domains that it owns', () => {
  const Tags = [
    'traefik.http.services.own.loadbalancer.passhostheader=false',
    ...routeTags({ ...ROUTE, domains: ['taken.example.com'], sticky: true }),
  ];
  const table = tableOf([instance(2), instance(3, { JobVersion: 1, Tags })]);
  const [first, second] = entriesOf(table);
  expect(first?.Tags).toEqual(second?.Tags);
  expect(first?.Tags.join()).toMatch(/-own\.loadbalancer\.passhostheader=false.*-own\.loadbalancer\.sticky/);
  expect(textOf(table)).not.toContain('taken');
});

test('instances stay in service while a changed check has no result, but new ones wait', () => {
  let table: RouteTable | undefined;
  const ports = ['pending', 'passing', 'pending', 'pending', 'critical', 'pending'].map((Health) => {
    table = keepPendingInService(tableOf([instance(2, { Health })]), table);
    return entriesOf(table).length;
  });
  expect(ports).toEqual([0, 1, 1, 1, 0, 0]);
});

test.each([
  [{ OwnPorts: [9] }, [], true],
  [{ OwnPorts: [8] }, [], false],
  [{ OwnPorts: [9] }, ['http.services.s.loadbalancer.server.port=4680'], false],
  [{ OwnPorts: [8] }, ['http.services.s.loadbalancer.server.port=8'], true],
  [{ OwnPorts: [], OwnsAddress: true }, [], true],
  [{ OwnPorts: [9], Address: 'localhost' }, [], false],
  [{ OwnPorts: undefined }, [], false],
  [{ Port: 4680 }, [], false],
])('whether the instance %j with the tags %j is published without trust: %j', (changes, tags, isPublished) => {
  const table = tableOf([], { Services: [service('b', tags, changes)] });
  expect(entriesOf(table)).toHaveLength(isPublished ? 1 : 0);
  expect(entriesOf({ ...table, Namespaces: [{ Name: 'b', Domains: 1, Orders: 1, Trust: ['all'] }] })).toHaveLength(1);
});

test('what an instance or a rule for any host adds does not depend on the number of domains', () => {
  const added = (count: number) => {
    const sizeOf = (more: number) =>
      textOf(
        tableOf([], {
          Apps: [appOf('a', count, [instance(2), ...(more > 1 ? [instance(3)] : [])])],
          Services: [
            service('b', ['http.routers.x.rule=Path(`/`)', ...(more > 1 ? ['http.routers.y.rule=Path(`/y`)'] : [])]),
          ],
        }),
      ).length;
    return sizeOf(2) - sizeOf(1);
  };
  expect(added(1_000) - added(1)).toBeLessThan(10);
});

test('rules for any host cannot multiply the domains of their own namespace', () => {
  const tags = Array.from({ length: 1_000 }, (_, at) => [
    `http.routers.r${at}.rule=Path("/${at}")`,
    `http.routers.r${at}.priority=99`,
  ]).flat();
  expect(textOf(tableOf([], { Apps: [appOf('b', 1_000)], Services: [service('b', tags)] })).length).toBeLessThan(2e6);
});

test('each namespace is told the hosts that need a certificate', () => {
  const tags = ['http.routers.r.rule=Host(`b.test`) || Host(`localhost`) || Host(`shop.example.com`)'];
  const { hosts, hostsByNamespace } = catalog(tableOf([], { Services: [service('b', tags)] }));
  expect(hosts).toEqual(['shop.example.com', 'b.test']);
  expect(Object.fromEntries(hostsByNamespace)).toEqual({ a: ['shop.example.com'], b: ['b.test'] });
});

test('a host stays with its first namespace through an absence of less than an hour', () => {
  let holders: ReturnType<typeof nextHolders> = [];
  const steps = [
    ['a', 0],
    ['ab', 1],
    ['b', 2],
    ['ab', 3],
    ['b', 100],
    ['b', 159],
    ['b', 161],
    ['ab', 162],
  ] as const;
  const seen = steps.map(([namespaces, minutes]) => {
    holders = nextHolders(holders, new Map([['x.test', new Set(namespaces)]]), minutes * 60_000);
    return holders.map(({ namespace }) => namespace).join();
  });
  expect(seen.join('')).toBe('aaaaaabb');
});

test('no change of domains or stickiness redefines a name in the tags of an app', () => {
  const tags = new Set(
    [ROUTE, { ...ROUTE, sticky: true }, { ...ROUTE, domains: ['www.example.com', ...ROUTE.domains] }].flatMap(
      routeTags,
    ),
  );
  expect(new Set([...tags].map((tag) => tag.split('=')[0])).size).toBe(tags.size);
});

test.each([
  [{ JobVersion: 1 }, 'new'],
  [{ JobVersion: 1, Canary: true }, 'old'],
])('while an instance with %j changes a middleware, the %s one serves both', (changes, value) => {
  const tagged = (text: string, more = {}) =>
    service(
      'a',
      [
        'http.routers.r.rule=Host(`a.test`)',
        'http.routers.r.middlewares=m',
        `http.middlewares.m.headers.customresponseheaders.v=${text}`,
      ],
      more,
    );
  const Instances = [tagged('old'), tagged('new', { ...changes, Port: 10, OwnPorts: [10] })].flatMap(
    (each) => each.Instances,
  );
  const table = { ...tableOf([]), Apps: [], Services: [{ ...tagged(''), Instances }] };
  expect(textOf(table).match(/headers\.v=\w+/g)).toEqual([`headers.v=${value}`]);
  expect(entriesOf(table)).toHaveLength(2);
});

test('two services may spell one middleware differently', () => {
  const Services = ['true', 'True'].map((flag, at) => ({
    ...service('a', [
      `http.routers.r${at}.rule=Host(\`a.test\`)`,
      `http.routers.r${at}.middlewares=m`,
      `http.middlewares.m.headers.framedeny=${flag}`,
      `http.middlewares.m.headers.allowedhosts=a.test,${' '.repeat(at)}b.test`,
    ]),
    Name: `web${at}`,
  }));
  expect(entriesOf({ ...tableOf([]), Apps: [], Services })).toHaveLength(2);
});

test('each namespace has its turns at the probes of sticky apps, which spare the last instance and foreign ports', async () => {
  const Tags = routeTags({ ...ROUTE, sticky: true });
  const many = Array.from({ length: 40 }, (_, at) => instance(100 + at, { Tags, OwnPorts: [100 + at] }));
  const few = [2, 3, 4].map((Port) => instance(Port, { Tags, OwnPorts: [2, 3] }));
  const table = { ...tableOf([]), Apps: [appOf('a', 1, many), appOf('b', 1, few)] };
  const asked: number[] = [];
  const watch = new StickyWatch(async ({ Port }) => asked.push(Port) > 0 && Port !== 3);
  for (let round = 0; round < 3; round += 1) await watch.probe(table);
  expect([asked.length, new Set(asked).size]).toEqual([3 * 18, 42]);
  const [a, b] = watch.withoutRefusing(table).Apps;
  expect([a?.Instances.length, b?.Instances.map(({ Port }) => Port)]).toEqual([40, [3, 4]]);
});
