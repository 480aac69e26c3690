import { expect, test } from '@jest/globals';
import { routeTags } from '../routes.js';
import { catalogOf } from './catalog.js';
import { qualified } from './confine-tags.js';
import { withRechecked, type Instance, type RouteTable } from './route-table.js';

const ROUTE = { namespace: 'a', name: 'shop', domains: ['shop.example.com'] };
const instance = (Port: number, changes = {}) => ({
  Address: '192.0.2.1',
  Port,
  Health: 'passing',
  Canary: false,
  JobVersion: 0,
  Tags: [...routeTags(ROUTE)],
  ...changes,
});
const tableOf = (Instances: Instance[], more = {}) => ({
  Apps: [{ Namespace: 'a', Name: 'shop', Domains: ROUTE.domains, Instances }],
  Services: [],
  Grants: [],
  NodeAddresses: [],
  ...more,
});
const entriesOf = (table: RouteTable) => catalogOf(table, () => undefined).entries.slice(1);

function tagged(
  tags: string[],
  { Namespace = 'b', Health = 'passing', ...more }: { Namespace?: string; Health?: string } & Partial<RouteTable> = {},
) {
  const Tags = ['enable=true', ...tags].map((tag) => `traefik.${tag}`);
  const problems: string[] = [];
  const table = tableOf([], {
    Services: [{ Namespace, Name: 'web', Instances: [instance(9, { Tags, Health })] }],
    ...more,
  });
  const { entries, hosts } = catalogOf(table, (problem) => problems.push(problem));
  const text = entries[1]?.Tags.join('\n').replaceAll(qualified('a', ''), 'A-').replaceAll(qualified('b', ''), 'B-');
  return { text, hosts, problems };
}

test.each([
  [[{}, { Health: 'critical' }, { Health: 'pending' }, { Health: 'unreachable' }], [0]],
  [[{}, { Canary: true }], [0]],
  [[{ Health: 'critical' }, { Canary: true }], [1]],
])('of the instances %j, requests go to %j', (all, ports) => {
  expect(entriesOf(tableOf(all.map((each, at) => instance(at, each)))).map(({ Port }) => Port)).toEqual(ports);
});

test('all instances of an app get the tags of the newest, and only the domains that it owns', () => {
  const Tags = [
    'traefik.http.services.own.loadbalancer.passhostheader=false',
    ...routeTags({ ...ROUTE, domains: ['taken.example.com'], sticky: true }),
  ];
  const [first, second] = entriesOf(tableOf([instance(1), instance(2, { JobVersion: 1, Tags })]));
  expect(first?.Tags).toEqual(second?.Tags);
  expect(first?.Tags.join()).toMatch(/shop\.example\.com.*service=\w+-own,.*-own\.loadbalancer\.sticky/);
  expect(first?.Tags.join()).not.toContain('taken');
});

test('instances stay in service while a changed check has no result, but new ones wait', () => {
  let table: RouteTable | undefined;
  const ports = ['pending', 'passing', 'pending', 'pending', 'critical', 'pending'].map((Health) => {
    table = withRechecked(tableOf([instance(1, { Health })]), table);
    return entriesOf(table).length;
  });
  expect(ports).toEqual([0, 1, 1, 1, 0, 0]);
});

test.each([
  'Host(`SHOP.example.com`)',
  'Host(`shop.example.com.`)',
  'Host("\\x73hop.example.com")',
  'Host(`*.example.com`)',
  'Host(`b.example.com`, `shop.example.com`)',
  'Host(`b.example.com`) || Path(`/`)',
  '!Host(`b.example.com`)',
  'HostRegexp(`(.*`)',
])('the rule %s of another namespace leaves out the domain, and keeps its priority', (rule) => {
  const tags = [`HTTP.Routers.r.RULE = ${rule}`];
  expect(tagged(tags).text).toContain(`B-r.rule=(${rule}) && !(Host(\`shop.example.com\`))\n`);
  expect(tagged(tags).text).toContain(`B-r.priority=${rule.length}`);
  for (const allowed of [{ Namespace: 'a' }, { Grants: [{ Domain: 'shop.example.com', Namespace: 'b' }] }])
    expect(tagged(tags, allowed).text).toContain(`rule=${rule}\n`);
});

test.each([
  'http.routers.r.rule=Path(`/`)) || (Path(`/`)',
  'http.routers.r.rule=Path(`/`) /*',
  `http.routers.r.rule=${'('.repeat(200)}Path(\`/\`)${')'.repeat(200)}`,
  'http.routers.r.entrypoints=web,private',
  'http.routers.r.tls.options=strict',
  'http.router\u017f.r.rule=Path(`/`)',
  'tls.stores.default.defaultgeneratedcert.resolver=acme',
])('the tag %# is left out with a warning', (tag) => {
  expect(tagged([tag])).toMatchObject({ text: 'traefik.enable=true', problems: [expect.stringContaining('ignored')] });
});

test('a TCP router of another namespace leaves out the domain too', () => {
  expect(tagged(['tcp.routers.r.rule=HostSNIRegexp(`.`)', 'tcp.routers.r.tls.passthrough=true']).text).toContain(
    '!(HostSNI(`shop.example.com`))',
  );
});

test('names are those of their namespace, and the controller orders the certificates', () => {
  const { text, hosts } = tagged([
    'http.routers.r.rule=Host(`b.example.com`) || Host(`localhost`)',
    'http.routers.r.middlewares=own, auth@nomad-a,nodes@file',
    'http.routers.r.tls.certresolver=acme',
    'http.middlewares.own.chain.middlewares=zip@nomad-b',
  ]);
  expect(text).toMatch(/B-own\.chain\.middlewares=B-zip[^]*middlewares=B-own,A-auth,/);
  expect(text).not.toMatch(/certresolver|@/);
  expect(hosts).toEqual(['shop.example.com', 'b.example.com']);
});

test('a service without a healthy instance answers 503', () => {
  expect(tagged(['http.routers.r.rule=Host(`b.example.com`)'], { Health: 'critical' }).text).toContain(
    'service=unavailable@file',
  );
});

test('no change of domains or stickiness redefines a name in the tags of an app', () => {
  const tags = new Set(
    [ROUTE, { ...ROUTE, sticky: true }, { ...ROUTE, domains: ['www.example.com', ...ROUTE.domains] }].flatMap(
      routeTags,
    ),
  );
  expect(new Set([...tags].map((tag) => tag.split('=')[0])).size).toBe(tags.size);
});
