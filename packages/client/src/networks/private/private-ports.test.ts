import { expect, test } from '@jest/globals';
import { JOB_WIRE, type AssignedAllocation } from '@steppe/domain';
import { INGRESS_JOB, type AddressChanges } from '@steppe/domain/internal';
import { abortable } from '@steppe/runtime/internal';
import { createTempDirectory, deferCleanup, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { join } from 'node:path';
import type { FilteredPorts } from './filter-table.js';
import { privatePortsHook } from './private-ports-hook.js';
import { PrivatePorts } from './private-ports.js';
import { readPrivateRecord } from './private-record.js';

const FRESH = { isRestored: false, signal: new AbortController().signal };
const INGRESS = { namespace: INGRESS_JOB.namespace, jobId: INGRESS_JOB.id };

const allocation = (
  id: string,
  hostIp: string,
  labels: string | undefined,
  fields = {},
  group = {},
): AssignedAllocation =>
  ({
    allocation: {
      id,
      namespace: 'default',
      taskGroup: 'web',
      ...fields,
      allocatedResources: { tasks: {}, shared: { ports: [{ label: 'a', value: 443, to: 8443, hostIp }] } },
    },
    job: JOB_WIRE.decode(
      { Meta: labels === undefined ? {} : { steppe_private_ports: labels }, TaskGroups: [{ Name: 'web', ...group }] },
      'Job',
    ),
  }) as never;
const tagged = (tag: string, Value: number): object => ({
  Networks: [{ [Value === 0 ? 'DynamicPorts' : 'ReservedPorts']: [{ Label: 'a', Value }] }],
  Services: [{ Provider: 'nomad', PortLabel: 'a', Tags: [tag] }],
});
const [ENABLE, DOMAIN] = ['traefik.enable=true', 'traefik.http.routers.steppe_default_shop.rule=Host(`shop.test`)'];
const OWN = allocation('own', '10.0.0.1', 'a');

/** Servers are named after how they answer. */
function read(server: string, version: string, signal: AbortSignal): Promise<AddressChanges> {
  if (server === 'down') return Promise.reject(new Error('refused'));
  const whole = { version: '1', isWhole: true, added: ['10.0.0.9'], removed: [], served: ['shop'] };
  return abortable(version === '' ? whole : new Promise<never>(() => undefined), signal);
}

interface Scene {
  readonly servers?: readonly string[];
  readonly others?: readonly AssignedAllocation[];
  readonly hosts?: readonly string[];
  readonly ssh?: readonly number[];
  readonly file?: string;
}

async function startNode({ servers = ['present'], others = [], hosts = [], ssh = [], file }: Scene = {}) {
  const node = { table: undefined as FilteredPorts | undefined, live: [OWN, ...others], isNftBroken: false };
  const ports = new PrivatePorts({
    filter: {
      apply: async (table) => {
        if (node.isNftBroken) throw new Error('nft has failed');
        node.table = table;
      },
      remove: async () => (node.table = undefined),
      stop: async () => undefined,
      sshPorts: async () => new Set(ssh),
    },
    file,
    live: () => node.live,
    readSockets: async () => hosts.map((host) => ({ host, port: 443 })),
    servers: () => servers,
    read,
    clock: new SimClock(),
    logger: new RecordingLogger(),
  });
  deferCleanup(() => void ports.stop());
  await ports.load();
  return Object.assign(node, { ports });
}

test('a port is closed before its claim resolves, and opens with its release', async () => {
  const node = await startNode({ servers: ['down', 'present'] });
  await node.ports.claim(OWN, FRESH);
  expect(node.table).toEqual({ tcp: [443], udp: [443], admitted: ['10.0.0.9'], except: [], inner: [] });
  await node.ports.release('own');
  expect(node.table).toBeUndefined();
});

test.each<[string, Scene]>([
  ['SSH', { ssh: [443] }],
  ['another program', { hosts: ['::'] }],
  ['another program', { hosts: ['10.0.0.1'] }],
  ['another allocation', { others: [allocation('other', '10.0.0.1', '')] }],
  ['another allocation', { others: [allocation('other', '10.0.0.2', '', INGRESS)] }],
])('the port of %s cannot be claimed', async (user, scene) => {
  const node = await startNode(scene);
  await expect(node.ports.claim(OWN, FRESH)).rejects.toThrow(`port 443 (a) cannot be private, because ${user}`);
  expect(node.table).toBeUndefined();
});

test('the same number stays open on the addresses of others, but nobody opens it on its own', async () => {
  const node = await startNode({ hosts: ['10.0.0.2'] });
  await node.ports.claim(OWN, FRESH);
  const later = [allocation('beside', '10.0.0.3', ''), allocation('colliding', '10.0.0.1', '')];
  node.live.push(...later);
  for (const each of later) node.ports.changed(each);
  await eventually(() => expect(node.table?.except?.map(({ address }) => address)).toEqual(['10.0.0.2', '10.0.0.3']));
});

test('the stored addresses outlast an outage of the servers', async () => {
  const file = join(createTempDirectory(), 'record.json');
  await (await startNode({ file })).ports.claim(OWN, FRESH);
  const alone = await startNode({ file, servers: ['down'], hosts: ['::'] });
  await alone.ports.claim(OWN, { ...FRESH, isRestored: true });
  expect(alone.table?.admitted).toEqual(['10.0.0.9']);
});

test.each([
  ['an app with a domain', true, 'default', undefined, tagged(DOMAIN, 443)],
  ['an app that has opened it', false, 'shop', '', tagged(DOMAIN, 0)],
  ['a job that the ingress serves', true, 'shop', undefined, tagged(ENABLE, 0)],
  ['such a job with a static port', false, 'shop', undefined, tagged(ENABLE, 443)],
  ['a job behind another proxy', false, 'default', undefined, tagged(ENABLE, 0)],
])('the running allocation of %s has a closed port: %s', async (_, isClosed, namespace, labels, group) => {
  const node = await startNode();
  node.live = [allocation('own', '10.0.0.1', labels, { namespace }, group)];
  await node.ports.claim(node.live[0]!, FRESH);
  expect(node.table?.tcp).toEqual(isClosed ? [443] : undefined);
});

test('an update in place closes the port that it gives to the ingress', async () => {
  const node = await startNode({ hosts: ['::'] });
  node.live = [allocation('own', '10.0.0.1', undefined, { namespace: 'shop' }, tagged(ENABLE, 0))];
  await node.ports.update(node.live[0]!);
  await eventually(() => expect(node.table?.tcp).toEqual([443]));
});

test('a port is closed in the networks of its group and its containers', async () => {
  const node = await startNode();
  const task = { name: 'db', running: () => ({ network: { address: '10.88.0.2', ports: { a: 5432 } } }) };
  const current = () => ({ ...OWN, node: { attributes: { 'nomad.private_ports': 'true' } } });
  const context = { current, tasks: () => [], network: () => ({ address: '172.26.64.2' }) };
  const hook = privatePortsHook(context as never, node.ports);
  await hook?.setUp?.(FRESH);
  await hook?.prepare?.();
  await hook?.forTask?.(task as never)?.started?.();
  expect(node.table?.inner).toMatchObject([
    { address: '172.26.64.2', port: 8443 },
    { address: '10.88.0.2', port: 5432 },
  ]);
});

test('a claim fails while the rules cannot be written, and the next one writes them', async () => {
  const node = await startNode();
  node.isNftBroken = true;
  await expect(node.ports.claim(OWN, FRESH)).rejects.toThrow('nft has failed');
  node.isNftBroken = false;
  await node.ports.claim(OWN, FRESH);
  expect(node.table?.tcp).toEqual([443]);
});

test('a port that two allocations share stays closed until both have ended', async () => {
  const hosts: string[] = [];
  const second = allocation('second', '10.0.0.1', 'a');
  const node = await startNode({ hosts, others: [second] });
  await node.ports.claim(OWN, FRESH);
  hosts.push('::');
  await node.ports.claim(second, FRESH);
  await node.ports.release('own');
  expect(node.table).toMatchObject({ tcp: [443], admitted: ['10.0.0.9'] });
  await node.ports.release('second');
  expect(node.table).toBeUndefined();
});

test('a program beside a private port keeps others from claiming the port on its address', async () => {
  const second = allocation('second', '10.0.0.2', 'a');
  const node = await startNode({ hosts: ['10.0.0.2'], others: [second] });
  await node.ports.claim(OWN, FRESH);
  await expect(node.ports.claim(second, FRESH)).rejects.toThrow('another program');
});

test('a restarted agent closes the ports of running allocations again, and forgets those of ended ones', async () => {
  const file = join(createTempDirectory(), 'record.json');
  const first = await startNode({ file });
  await first.ports.claim(OWN, FRESH);
  await first.ports.stop();
  expect(first.table?.tcp).toEqual([443]);

  const second = await startNode({ file, servers: ['down'] });
  second.ports.prune();
  await second.ports.stop();
  expect(second.table?.tcp).toEqual([443]);

  const third = await startNode({ file, servers: ['down'] });
  Object.assign(third, { live: [], table: second.table });
  third.ports.prune();
  await third.ports.stop();
  expect([third.table, (await readPrivateRecord(file)).claims]).toEqual([undefined, {}]);
});

test('a port stays open while the addresses of the region are unknown, because the ingress must reach it', async () => {
  const node = await startNode({ servers: ['down'], hosts: ['::'] });
  await node.ports.claim(OWN, { ...FRESH, isRestored: true });
  expect(node.table).toBeUndefined();
});

test.each([
  ['true', [443], 0],
  ['nft is not installed', undefined, 1],
])(
  'on a node that reports "%s", the ports %j are closed until the end, with %d events',
  async (attribute, tcp, count) => {
    const node = await startNode();
    const events: object[] = [];
    const task = {
      running: () => undefined,
      state: () => ({ events: [] }),
      note: (event: object) => events.push(event),
    };
    const current = () => ({ ...OWN, node: { attributes: { 'nomad.private_ports': attribute } } });
    const hook = privatePortsHook({ id: 'own', isRestored: false, current, tasks: () => [task] } as never, node.ports);
    await hook?.setUp?.(FRESH);
    expect([node.table?.tcp, events.length]).toEqual([tcp, count]);
    await hook?.tearDown?.();
    expect(node.table).toBeUndefined();
  },
);

test('the other ports of an allocation stay open', async () => {
  const ports = [443, 80].map((value, n) => ({ label: 'ab'[n], value, to: 0, hostIp: '10.0.0.1' }));
  const both = {
    ...OWN,
    allocation: { ...OWN.allocation, allocatedResources: { tasks: {}, shared: { ports } } },
  } as never;
  const node = await startNode();
  node.live = [both];
  await node.ports.claim(both, FRESH);
  expect(node.table?.tcp).toEqual([443]);
});

test('a restarted agent follows the addresses of the region before it restores an allocation', async () => {
  const file = join(createTempDirectory(), 'record.json');
  await (await startNode({ file })).ports.claim(OWN, FRESH);
  const restarted = await startNode({ file });
  await eventually(() => expect(restarted.table?.tcp).toEqual([443]));
});

test('the record has the claims and the served namespaces for the next agent, and forgets a released claim', async () => {
  const file = join(createTempDirectory(), 'record.json');
  const { ports } = await startNode({ file });
  await ports.claim(OWN, FRESH);
  expect(await readPrivateRecord(file)).toMatchObject({ claims: { own: { ports: [443] } }, served: ['shop'] });
  await ports.release('own');
  expect((await readPrivateRecord(file)).claims).toEqual({});
});
