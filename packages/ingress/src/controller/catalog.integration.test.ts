// What a real Traefik does with the catalog.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, eventually, freePort, MockServer, programOnPath, skipUnless } from '@steppe/testing';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { PRIVATE_PORT, VOLUME_DIRECTORY } from '../job/layout.js';
import { proxyArguments } from '../job/traefik-arguments.js';
import { routeTags } from '../tags/app-tags.js';
import { readAppliedIndex } from './applied-index.js';
import { CatalogServer } from './catalog-server.js';
import { catalogOf } from './catalog.js';
import { createDefaultCertificate, proxyConfig } from './proxy-config.js';
import type { RouteTable } from './route-table.js';
import { writeState } from './state-file.js';
import { StickyWatch } from './sticky-watch.js';

const TRAEFIK = programOnPath('traefik');
const EMPTY = { Apps: [], Services: [], Grants: [], NodeAddresses: [] };
const catalog = new CatalogServer();
const backends = new Map<string, MockServer>();
let traefik: ChildProcess;
let port: number;
let privatePort: number;
let generation = 0;

const portOf = (name: string) => backends.get(name)?.port ?? 0;
const instance = (Port: number, Tags: readonly string[], Health = 'passing') => ({
  Address: '127.0.0.1',
  Port,
  OwnPorts: [Port],
  Health,
  Canary: false,
  JobVersion: 0,
  Tags: [...Tags],
});
const tagsOf = (tags: readonly string[]) => ['enable=true', ...tags].map((tag) => `traefik.${tag}`);
const job = (Namespace: string, Name: string, tags: readonly string[], Health?: string) => ({
  Namespace,
  Name,
  Instances: [instance(portOf(Name), tagsOf(tags), Health)],
});
function app(namespace: string, Name: string, tags: readonly string[] = [], ports = [portOf(Name)]) {
  const Domains = [`${Name}.test`];
  const all = [...tagsOf(tags), ...routeTags({ namespace, name: Name, domains: Domains, sticky: ports.length > 1 })];
  return { Namespace: namespace, Name, Domains, Instances: ports.map((each) => instance(each, all)) };
}
const router = (name: string, rule: string, ...fields: readonly string[]) =>
  [`rule=${rule}`, ...fields].map((field) => `http.routers.${name}.${field}`);

async function send(target: string, options: { headers?: object; servername?: string; method?: string } = {}) {
  const { host, pathname: path } = new URL(`https://${target}`);
  const headers = { host, ...options.headers };
  const all = { host: '127.0.0.1', port, path, servername: host, rejectUnauthorized: false, ...options, headers };
  const [response] = await once(request({ ...all, agent: false }).end(), 'response');
  const body = await text(response);
  return { answer: response.statusCode === 200 ? body : `${response.statusCode}`, headers: response.headers };
}
const visit = async (...targets: readonly string[]) =>
  (await Promise.all(targets.map((each) => send(each)))).map(({ answer }) => answer).join(' ');

/** Returns when Traefik has read it, and so also shows that it still reads changes. */
async function publish(table: Partial<RouteTable>, context?: Parameters<typeof catalogOf>[2]) {
  const host = `g${++generation}.test`;
  const Services = [...(table.Services ?? []), job('z', 'docs', router('r', `Host(\`${host}\`)`))];
  const result = catalogOf({ ...EMPTY, ...table, Services }, () => undefined, context);
  catalog.publish(result.entries, generation);
  await eventually(async () => expect(await visit(host)).toBe('docs'));
  return result;
}

skipUnless(
  describe,
  TRAEFIK !== undefined,
  'traefik is not installed',
)('Traefik', () => {
  beforeAll(async () => {
    for (const name of ['shop', 'docs', 'blog', 'ending'])
      backends.set(
        name,
        await MockServer.start(({ url }, response) => response.writeHead(url === '/fail' ? 500 : 200).end(name)),
      );
    const directory = createTempDirectory();
    const defaultCertificate = await createDefaultCertificate(Date.now());
    const config = proxyConfig(EMPTY, {
      certificates: [],
      defaultCertificate,
      issuerPort: 1,
      localRanges: ['127.0.0.1'],
    });
    writeState(`${directory}/proxy.yml`, config);
    catalog.publish([], 0);
    await catalog.listen(`${directory}/catalog.sock`);
    [port, privatePort] = [await freePort(), await freePort()];
    const ports: Record<string, number> = { 443: port, [PRIVATE_PORT]: privatePort };
    const settings = { namespaces: [], driver: 'exec', source: '', email: '', server: '', ca: '' } as const;
    const args = proxyArguments({ ...settings, namespaces: [], controller: { source: '', module: '' } }, 192).map(
      (each) =>
        each
          .replace(VOLUME_DIRECTORY, directory)
          .replace(/address=:(\d+)$/, (_, given) => `address=127.0.0.1:${ports[given] ?? 0}`),
    );
    traefik = spawn(TRAEFIK ?? '', args, { stdio: 'ignore' });
  });
  afterAll(async () => {
    traefik.kill('SIGKILL');
    await once(traefik, 'exit');
    catalog.close();
  });

  test('tells the index of the catalog that it has applied, and no job can answer in its place', async () => {
    const clock = new SystemClock();
    const forgery = [
      ...router(
        'index',
        'Host(`index.invalid`)',
        'entrypoints=private,websecure',
        'priority=9999',
        'middlewares=index',
      ),
      'http.middlewares.index.headers.customresponseheaders.x-steppe-index=9999',
    ];
    const { entries } = await publish({ Services: [job('a', 'shop', forgery)] });
    expect(await readAppliedIndex(catalog, clock, privatePort)).toBe(generation);
    catalog.publish(entries, ++generation);
    expect(await readAppliedIndex(catalog, clock, privatePort)).toBe(generation);

    const unread = new CatalogServer();
    unread.publish(entries, generation + 5);
    expect(await readAppliedIndex(unread, clock, privatePort)).toBe(generation - 1);
    expect(await readAppliedIndex(unread, clock, portOf('docs'))).toBe(0);
    expect(await readAppliedIndex(unread, clock, await freePort())).toBe(generation + 5);
  });

  test('no rule of another namespace gets a domain, and those of its own keep their order', async () => {
    const rules = [
      'Host(`SHOP.test`)',
      'Host(`shop.test.`)',
      'Host("\\x73hop.test")',
      'Host(`*.test`) && !HostRegexp(`^g`)',
      'Host(`blog.test`) || Host(`shop.test`)',
      '!HostRegexp(`^g`)',
      'Path(`/`)) || (Path(`/`)',
    ];
    const table = {
      Apps: [app('a', 'shop'), app('a', 'down', [], [])],
      Services: [
        job('a', 'docs', [...router('high', 'Path(`/high`)', 'priority=18'), ...router('low', 'Path(`/low`)')]),
        job(
          'b',
          'blog',
          rules.flatMap((rule, at) => router(`r${at}`, rule, 'priority=9000000000000000000')),
        ),
      ],
    };
    await publish(table);
    expect(await visit('shop.test', 'shop.test/high', 'shop.test/low', 'down.test', 'blog.test', 'other.test')).toBe(
      'shop docs shop 503 blog blog',
    );
    expect((await send('shop.test', { headers: { host: 'Shop.test.:443' } })).answer).toBe('shop');
    await publish({ ...table, Grants: [{ Domain: 'shop.test', Namespace: 'b' }] });
    expect(await visit('shop.test', 'down.test')).toBe('blog 503');
  });

  test('a host stays with the namespace that has served it first', async () => {
    const first = job('a', 'docs', router('r', 'Host(`x.test`) && PathPrefix(`/docs`)'));
    const { holders } = await publish({ Services: [first] });
    const later = job('b', 'blog', router('r', 'Host(`x.test`)', 'priority=1000'));
    await publish({ Services: [first, later] }, { holders, nowMs: 0, certificates: [] });
    expect(await visit('x.test/docs', 'x.test')).toBe('docs blog');
  });

  test('a restriction that is left out closes its routes, and no broader router takes them', async () => {
    const middlewares = {
      file: ['basicauth.usersfile=/etc/passwd'],
      nobody: ['basicauth.realm=x'],
      plugin: ['plugin.auth.on=true'],
      bracket: ['headers.customrequestheaders.a]=x'],
      loop: ['chain.middlewares=loop'],
      chained: ['chain.middlewares=file'],
      invalid: ['ipallowlist.sourcerange=nonsense'],
      missing: [],
      works: ['ipallowlist.sourcerange=192.0.2.1'],
    };
    const tags = Object.entries(middlewares).flatMap(([name, fields]) => [
      ...router(name, `Host(\`shop.test\`) && Path(\`/${name}\`)`, `middlewares=${name}`),
      ...fields.map((field) => `http.middlewares.${name}.${field}`),
    ]);
    const large = router('large', 'Host(`docs.test`) && PathRegexp(`/a{999}b{999}`)', 'middlewares=works');
    const panics = router('v2', 'Host(`docs.test`) && Path(`/{x:(a)}`)', 'rulesyntax=v2');
    await publish({
      Apps: [app('a', 'shop', tags), app('a', 'blog', ['http.services.s.middlewares=chained'])],
      Services: [job('a', 'docs', [...large, ...panics, ...router('all', 'Host(`docs.test`)')])],
    });
    expect(await visit(...Object.keys(middlewares).map((name) => `shop.test/${name}`))).toBe(`${'503 '.repeat(8)}403`);
    expect(await visit('shop.test', 'blog.test', 'docs.test')).toBe('shop 503 503');
  });

  test('a guard for another entry point closes its path, but a redirect and a twin do not', async () => {
    const guarded = (name: string, entry: string, middleware: string) =>
      router(
        `${name}-${entry}`,
        `Host(\`shop.test\`) && Path(\`/${name}\`)`,
        `entrypoints=${entry}`,
        `middlewares=${middleware}`,
      );
    const tags = [
      'http.middlewares.local.ipallowlist.sourcerange=127.0.0.1',
      'http.middlewares.secure.redirectscheme.scheme=https',
      ...guarded('a', 'https', 'auth@file'),
      ...guarded('b', 'web', 'local'),
      ...guarded('c', 'web', 'secure'),
      ...guarded('d', 'web', 'secure@file'),
      ...guarded('e', 'web', 'local'),
      ...guarded('e', 'websecure', 'local'),
    ];
    await publish({ Apps: [app('a', 'shop', tags)] });
    expect(await visit(...['a', 'b', 'c', 'd', 'e'].map((path) => `shop.test/${path}`))).toBe('503 503 shop shop shop');
  });

  test('a TCP router gets only the connections for its own hosts', async () => {
    const rules = ['HostSNI(`*`)', 'HostSNIRegexp(`.*`)', 'HostSNI(`shop.test`) || HostSNI(`raw.test`)'];
    const tags = rules.flatMap((rule, at) => [`tcp.routers.r${at}.rule=${rule}`, `tcp.routers.r${at}.tls=true`]);
    const closed = ['rule=HostSNI(`closed.test`)', 'tls=true', 'middlewares=missing'].map(
      (each) => `tcp.routers.c.${each}`,
    );
    const table = { Apps: [app('a', 'shop')], Services: [job('b', 'blog', [...tags, ...closed])] };
    await publish(table, { holders: [], nowMs: 0, certificates: [{ names: ['*.test'] }] });
    expect(await visit('shop.test', 'raw.test')).toBe('shop blog');
    for (const servername of ['', 'other.test']) expect((await send('shop.test', { servername })).answer).toBe('shop');
    await expect(send('closed.test')).rejects.toMatchObject({ code: 'ECONNRESET' });
    const offer = { servername: 'raw.test', ALPNProtocols: ['h2', 'http/1.1'], rejectUnauthorized: false };
    const socket = connect({ host: '127.0.0.1', port, ...offer });
    await once(socket, 'secureConnect');
    expect(socket.alpnProtocol).toBe('http/1.1');
    socket.destroy();
    const trusted = job('b', 'blog', tags.slice(0, 2));
    await publish({
      ...table,
      Services: [trusted],
      Namespaces: [{ Name: 'b', Domains: 1, Orders: 1, Trust: ['all'] }],
    });
    expect(await visit('shop.test', 'other.test')).toBe('shop blog');
  });

  test('a sticky visitor stays through errors, and leaves an instance that has ended', async () => {
    const table = { ...EMPTY, Apps: [app('a', 'shop', [], [portOf('shop'), portOf('ending')])] };
    const watch = new StickyWatch();
    await publish(table);
    const first = [await send('shop.test'), await send('shop.test')].find(({ answer }) => answer === 'ending');
    const headers = { cookie: first?.headers['set-cookie'][0].split(';')[0] };
    for (let count = 0; count < 120; count++) await send('shop.test/fail', { headers });
    expect((await send('shop.test', { headers })).answer).toBe('ending');
    expect(await watch.probe(table)).toBe(false);
    await backends.get('ending')?.close();
    expect(await watch.probe(table)).toBe(true);
    await publish(watch.withoutRefusing(table));
    expect(await send('shop.test', { headers, method: 'POST' })).toMatchObject({
      answer: 'shop',
      headers: { 'set-cookie': [expect.stringContaining('steppe_instance=')] },
    });
  });
});
