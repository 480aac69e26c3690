import { expect, test } from '@jest/globals';
import { textFiles } from '../testing/text-files.js';
import { PLAIN_DRIVER } from './alloc-context.js';
import { chooseResolver, type ResolverRequest } from './resolver-settings.js';

const EXEC = { ...PLAIN_DRIVER, fileSystem: 'own' } as const;
const CONTAINER = { ...EXEC, environment: 'own' } as const;
const SEARCHES = { servers: [], searches: ['svc.test'], options: [] };
const STUB = { '/etc/resolv.conf': 'nameserver 127.0.0.53\noptions edns0\nsearch lan\n' };
const RESOLVED = { ...STUB, '/run/systemd/resolve/resolv.conf': 'nameserver fe80::1%2\nnameserver 192.0.2.1\n' };
const HELD = { namespace: '/proc/7/ns/net', containerId: 'c', address: '172.26.64.2', hostname: '' };

const resolve = (files: Record<string, string>, request: Partial<ResolverRequest> = {}) =>
  chooseResolver(
    {
      wanted: undefined,
      mode: 'bridge',
      network: undefined,
      engineGateway: '172.26.64.1',
      abilities: EXEC,
      ...request,
    },
    { read: textFiles(files), list: async () => ['site.conf', 'site.conf.dpkg-old'] },
  );

test('tasks keep a file of the node that works for them', async () => {
  await expect(resolve({ '/etc/resolv.conf': 'nameserver ::1\nnameserver 192.0.2.1' })).resolves.toEqual({});
  await expect(resolve(RESOLVED, { mode: 'host' })).resolves.toEqual({});
  await expect(resolve(RESOLVED, { mode: 'none' })).resolves.toEqual({});
});

test.each([EXEC, PLAIN_DRIVER])('a bridge group gets the servers behind systemd-resolved: %j', async (abilities) => {
  const { fallbackDns } = await resolve(RESOLVED, { abilities });
  expect(fallbackDns).toEqual({ servers: ['192.0.2.1'], searches: ['lan'], options: ['edns0'] });
});

test.each([
  { '/run/NetworkManager/no-stub-resolv.conf': 'nameserver 192.0.2.2' },
  { '/run/dnsmasq/resolv.conf': 'nameserver 192.0.2.2' },
  { '/etc/dnsmasq.conf': '#server=192.0.2.9\nserver=/consul/192.0.2.9\nserver=192.0.2.9#5353\nserver=192.0.2.2' },
  { '/etc/dnsmasq.d/site.conf': 'server = 192.0.2.2#53', '/etc/dnsmasq.d/site.conf.dpkg-old': 'server=192.0.2.9' },
  { '/etc/dnsmasq.conf': 'resolv-file=/etc/upstream', '/etc/upstream': 'nameserver 192.0.2.2' },
])('and those behind another local resolver: %j', async (files) => {
  const { fallbackDns } = await resolve({ ...RESOLVED, '/etc/resolv.conf': 'nameserver 127.0.1.1', ...files });
  expect(fallbackDns?.servers).toEqual(['192.0.2.2']);
});

test.each([
  ['bridge', EXEC, '192.0.2.1'],
  ['host', CONTAINER, '192.0.2.1'],
  ['host', EXEC, '127.0.0.53'],
] as const)('a dns block without servers, in the mode %s, for %j', async (mode, abilities, server) => {
  const { dns } = await resolve(RESOLVED, { wanted: SEARCHES, mode, abilities });
  expect(dns).toEqual({ servers: [server], searches: ['svc.test'], options: ['edns0'] });
});

test('containers keep the resolver of their engine, which other tasks use as a last resort', async () => {
  const holder = (server: string) => ({ '/proc/7/root/etc/resolv.conf': `nameserver ${server}` });
  const container = { network: HELD, abilities: CONTAINER };
  await expect(resolve({ ...RESOLVED, ...holder('127.0.0.11') }, container)).resolves.toEqual({});
  const replaced = await resolve({ ...RESOLVED, ...holder('198.51.100.8') }, container);
  expect(replaced.fallbackDns?.servers).toEqual(['192.0.2.1']);
  const ofProcess = await resolve({ ...STUB, ...holder('127.0.0.11') }, { network: HELD });
  expect(ofProcess.fallbackDns?.servers).toEqual(['127.0.0.11']);
});

test('only servers of the job help if the node has no others', async () => {
  await expect(resolve(STUB)).resolves.toEqual({ isUnreachable: true });
  const wanted = { ...SEARCHES, servers: ['127.0.0.1'] };
  await expect(resolve(STUB, { wanted })).resolves.toMatchObject({
    dns: { servers: ['127.0.0.1'] },
    isUnreachable: false,
  });
});

test("tasks with their own network or files use the agent's server, unless their job names others", async () => {
  const nameServer = { address: async () => '172.26.72.1' };
  const own = { servers: ['172.26.72.1'], searches: ['lan'], options: ['edns0'] };
  expect(await resolve(RESOLVED, { nameServer })).toEqual({ fallbackDns: own });
  expect(await resolve(RESOLVED, { nameServer, mode: 'host', abilities: CONTAINER })).toMatchObject({ agentDns: own });
  expect((await resolve(RESOLVED, { nameServer, wanted: SEARCHES })).dns).toEqual({ ...own, searches: ['svc.test'] });
  expect(await resolve(RESOLVED, { nameServer, mode: 'host' })).toEqual({ fallbackDns: own });
  const unchanged: readonly Partial<ResolverRequest>[] = [
    { wanted: { ...SEARCHES, servers: ['192.0.2.9'] }, nameServer },
    { mode: 'host', abilities: PLAIN_DRIVER, nameServer },
    { mode: 'none', abilities: CONTAINER, nameServer },
    { nameServer: { address: async () => undefined } },
  ];
  for (const request of unchanged) {
    expect(await resolve(RESOLVED, request)).toEqual(await resolve(RESOLVED, { ...request, nameServer: undefined }));
  }
});
