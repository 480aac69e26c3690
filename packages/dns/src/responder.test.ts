import { describe, expect, test } from '@jest/globals';
import { SimClock } from '@steppe/runtime/simulation';
import dnsPacket, { type Answer, type OptAnswer, type Question } from 'dns-packet';
import { exampleResponder, instance, queryFor, summaryOf } from './testing/example-zone.js';
import type { Protocol } from './transport/messages.js';

const instances = (length: number) => Array.from({ length }, (_, n) => instance(`10.1.${n >> 8}.${n % 256}`));
const SERVICES = {
  web: [instance('10.0.0.5', { tags: ['v1', 'a.b'] }), instance('fd00::1', { port: 81, datacenter: 'dc2' })],
  'team/web': [instance('10.0.1.5')],
  twice: [instance('10.0.0.5'), instance('10.0.0.5', { port: 81 })],
  service: [instance('10.0.0.6')],
  outside: [instance('db.example.com')],
  mixed: [instance('db.example.com'), instance('10.0.0.7')],
  alias: [instance('v1.web.service.consul')],
  loop: [instance('loop.service.consul')],
  odd: [instance('not a name'), instance('fe80::1%eth0'), instance('10.0.0.8', { port: 70_000 })],
  many: instances(500),
  huge: instances(5_000),
  away: undefined,
};
const responder = exampleResponder(SERVICES);
const send = (message: Buffer, protocol: Protocol = 'udp') =>
  responder.respond(message, { address: '::1', protocol, serverAddress: '10.0.0.53' });
const ask = async (name: string, type?: string) => summaryOf(await send(queryFor(name, type)));
const edns = (changes: Partial<OptAnswer>) => ({ additionals: [{ type: 'OPT', name: '.', ...changes } as OptAnswer] });

test.each([
  ['web.service.consul', 'A', ['A 10.0.0.5']],
  ['web.service.nomad', 'AAAA', ['AAAA fd00::1']],
  ['web.service.consul', 'ANY', ['A 10.0.0.5', 'AAAA fd00::1']],
  ['V1.Web.SERVICE.Consul', 'ANY', ['A 10.0.0.5']],
  ['a.b.web.service.dc1.consul', 'ANY', ['A 10.0.0.5']],
  ['web.service.dc2.consul', 'ANY', ['AAAA fd00::1']],
  ['web.service.team.ns.consul', 'A', ['A 10.0.1.5']],
  ['web.service.team.ns.dc1.dc.consul', 'A', ['A 10.0.1.5']],
  ['_web._v1.service.consul', 'SRV', ['SRV 80 0a000005.addr.dc1.consul']],
  ['_web._v1.nomad', 'SRV', ['SRV 80 0a000005.addr.dc1.nomad']],
  ['_twice._tcp.service.consul', 'SRV', ['SRV 80 0a000005.addr.dc1.consul', 'SRV 81 0a000005.addr.dc1.consul']],
  ['twice.service.consul', 'A', ['A 10.0.0.5']],
  ['service.service.consul', 'A', ['A 10.0.0.6']],
  ['outside.service.consul', 'A', ['CNAME db.example.com']],
  ['outside.service.consul', 'SRV', ['SRV 80 db.example.com']],
  ['mixed.service.consul', 'A', ['A 10.0.0.7']],
  ['alias.service.consul', 'A', ['A 10.0.0.5', 'CNAME v1.web.service.consul']],
  ['_web._tcp.dc1.consul', 'SRV', ['SRV 80 0a000005.addr.dc1.consul']],
  ['_web._tcp.team.ns.dc1.dc.consul', 'A', ['A 10.0.1.5']],
  ['consul', 'NS', ['NS ns.consul']],
  ['ns.consul', 'A', ['A 10.0.0.53']],
  ['consul', 'SOA', ['SOA']],
])('%s %s', async (name, type, expected) => {
  const { rcode, answers, packet } = await ask(name, type);
  expect([rcode, answers.toSorted()]).toEqual(['NOERROR', expected]);
  expect(packet).toMatchObject({ id: 7, flag_aa: true, flag_ra: false, questions: [{ name }] });
  expect(packet.answers?.[0]).toMatchObject({ name, ttl: type === 'SOA' ? 0 : 5 });
});

test.each([
  ['twice.service.consul', 'AAAA', 'NOERROR'],
  ['web.service.consul', 'TXT', 'NOERROR'],
  ['odd.service.consul', 'SRV', 'NOERROR'],
  ['service.consul', 'A', 'NOERROR'],
  ['_tcp.service.consul', 'A', 'NOERROR'],
  ['_tcp.dc1.consul', 'A', 'NOERROR'],
  ['b.web.service.consul', 'A', 'NOERROR'],
  ['_web._tcp.dc9.consul', 'SRV', 'NXDOMAIN'],
  ['größe.service.consul', 'A', 'NXDOMAIN'],
  ['dc1.consul', 'NS', 'NOERROR'],
  ['none.service.consul', 'A', 'NXDOMAIN'],
  ['v2.web.service.consul', 'A', 'NXDOMAIN'],
  ['web.service.dc9.consul', 'A', 'NXDOMAIN'],
  ['web.service.other.ns.consul', 'A', 'NXDOMAIN'],
  ['web.node.consul', 'A', 'NXDOMAIN'],
])('%s %s has no records, but an SOA: %s', async (name, type, rcode) => {
  expect(await ask(name, type)).toMatchObject({ rcode, answers: [], authorities: ['SOA'] });
});

test.each([
  ['example.com', 'A', 'REFUSED'],
  ['notconsul', 'A', 'REFUSED'],
  ['.', 'NS', 'REFUSED'],
  ['consul', 'AXFR', 'NOTIMP'],
  ['away.service.consul', 'A', 'SERVFAIL'],
  ['loop.service.consul', 'A', 'SERVFAIL'],
])('%s %s fails with %s', async (name, type, rcode) => {
  expect(await ask(name, type)).toMatchObject({ rcode, answers: [], authorities: [] });
});

test('the targets of SRV records resolve, and come with their addresses', async () => {
  const { answers, additionals } = await ask('web.service.consul', 'SRV');
  const resolved = await Promise.all(answers.map((each) => ask(each.split(' ')[2] ?? '', 'ANY')));
  expect(resolved.flatMap((each) => each.answers)).toEqual(additionals);
  expect(additionals.toSorted()).toEqual(['A 10.0.0.5', 'AAAA fd00::1']);
});

test.each([
  ['::1', 'udp', undefined, 29],
  ['::1', 'udp', 100, 29],
  ['::1', 'udp', 4_096, 253],
  ['::1', 'udp', 65_535, 4_091],
  ['10.0.0.9', 'udp', 65_535, 509],
  ['fd00::9', 'udp', 4_096, 253],
  ['203.0.113.9', 'udp', 65_535, 74],
  ['2001:db8::9', 'udp', 65_535, 74],
  ['203.0.113.9', 'tcp', 512, 4_091],
] as const)('%s over %s with the EDNS size %s gets %i addresses', async (address, protocol, udpPayloadSize, count) => {
  const query = queryFor('huge.service.consul', 'A', udpPayloadSize === undefined ? {} : edns({ udpPayloadSize }));
  const reply = await responder.respond(query, { address, protocol });
  const { answers, packet } = summaryOf(reply);
  expect([new Set(answers).size, reply?.length, packet.flag_tc]).toEqual([
    count,
    query.length + 16 * count,
    protocol === 'udp',
  ]);
});

test.each([
  ['Web.Service.Consul', 'AAAA', 28],
  ['twice.service.consul', 'SRV', 2 * 44 + 16],
  ['alias.service.consul', 'A', 21 + 16],
  ['none.service.CONSUL', 'A', 50],
  // Pointers reach only the first 372 targets.
  ['many.service.consul', 'SRV', 500 * 44 + 372 * 16 + 128 * 25],
])('the names in the records of %s %s are compressed', async (name, type, bytes) => {
  const query = queryFor(name, type);
  expect((await send(query, 'tcp'))?.length).toBe(query.length + bytes);
});

test('each target of a large service has its address, but missing addresses are no truncation', async () => {
  const { answers, packet } = summaryOf(await send(queryFor('many.service.consul', 'SRV'), 'tcp'));
  expect(packet.additionals?.map(({ name }) => `SRV 80 ${name}`)).toEqual(answers);
  const tight = summaryOf(await send(queryFor('many.service.consul', 'SRV', edns({ udpPayloadSize: 22_048 }))));
  expect([tight.answers.length, tight.additionals, tight.packet.flag_tc]).toEqual([500, ['OPT'], false]);
});

test('truncated addresses are a random sample', async () => {
  const sample = async () => (await ask('many.service.consul')).answers.toSorted();
  expect(await sample()).not.toEqual(await sample());
});

test('a client keeps its truncated SRV records, in random order, while other instances change', async () => {
  const services = { web: instances(100) };
  const changing = exampleResponder(services);
  const from = async (address: string) =>
    summaryOf(await changing.respond(queryFor('web.service.consul', 'SRV'), { address, protocol: 'udp' }));
  const { answers, packet } = await from('10.0.0.1');
  expect([answers.length, packet.flag_tc]).toEqual([10, true]);
  services.web = instances(101).toReversed();
  const later = (await from('10.0.0.1')).answers;
  expect(later).not.toEqual(answers);
  expect(later.toSorted()).toEqual(answers.toSorted());
  expect((await from('10.0.0.2')).answers.toSorted()).not.toEqual(answers.toSorted());
  services.web = instances(1);
  expect((await from('10.0.0.1')).answers).toHaveLength(1);
});

test('the port of the agent returns a bare alias if the recursors are silent', async () => {
  const clock = new SimClock();
  const forwarder = {
    forward: async () => undefined,
    resolveAddresses: () => new Promise<undefined>(() => void clock.advance(3_000)),
  };
  const query = queryFor('outside.service.consul', 'A', { flags: dnsPacket.RECURSION_DESIRED });
  const reply = await exampleResponder(SERVICES, { clock, forwarder }).respond(query, {
    address: '::1',
    protocol: 'udp',
  });
  expect(summaryOf(reply)).toMatchObject({ rcode: 'NOERROR', answers: ['CNAME db.example.com'] });
});

test('SRV replies have the addresses of host names, as far as a recursor gives them in time', async () => {
  const clock = new SimClock();
  const services = { db: ['v4.example', 'v6.example', 'silent.example', '10.0.0.7'].map((each) => instance(each)) };
  const resolveAddresses = async ({ name, type }: Question): Promise<readonly Answer[]> => {
    if (name === 'silent.example') return new Promise(() => setImmediate(() => void clock.advance(500)));
    if (name === 'v6.example') return type === 'AAAA' ? [{ name, type, data: 'fd00::6' }] : [];
    return [
      { name, type: 'CNAME', data: 'other.example' },
      { name: 'other.example', type: 'A', data: '192.0.2.4' },
    ];
  };
  const forwarder = { forward: async () => undefined, resolveAddresses };
  const query = queryFor('db.service.consul', 'SRV', { flags: dnsPacket.RECURSION_DESIRED });
  const { answers, packet } = summaryOf(
    await exampleResponder(services, { clock, forwarder }).respond(query, { address: '::1', protocol: 'udp' }),
  );
  expect(answers).toHaveLength(4);
  expect(packet.additionals).toMatchObject([
    { data: '10.0.0.7' },
    { name: 'v4.example', data: '192.0.2.4' },
    { name: 'v6.example', data: 'fd00::6' },
  ]);
});

test('replies get no reply, and malformed queries an error', async () => {
  const query = queryFor('web.service.consul');
  expect(await send(queryFor('web.service.consul', 'A', { type: 'response' }))).toBeUndefined();
  expect(await send(query.subarray(0, 11))).toBeUndefined();
  expect(summaryOf(await send(query.subarray(0, 20))).rcode).toBe('FORMERR');
  expect(summaryOf(await send(Buffer.from(query).fill('.', 14, 15))).rcode).toBe('FORMERR');
  const pointerLoop = Buffer.concat([query.subarray(0, 12), Buffer.from([0xc0, 12, 0, 1, 0, 1])]);
  expect(summaryOf(await send(pointerLoop)).rcode).toBe('FORMERR');
  expect(summaryOf(await send(queryFor('consul', 'SOA', { flags: 5 << 11 }))).rcode).toBe('NOTIMP');
  const { packet } = summaryOf(await send(queryFor('web.service.consul', 'A', edns({ ednsVersion: 1 }))));
  expect(packet).toMatchObject({ answers: [], additionals: [{ extendedRcode: 1, ednsVersion: 0 }] });
});

describe('on the port for tasks', () => {
  const upstream = queryFor('example.com', 'A', { type: 'response' });
  const forTasks = exampleResponder(SERVICES, {
    servesTasks: true,
    isLocal: (address) => address === '172.26.64.2',
    forwarder: {
      forward: async () => upstream,
      resolveAddresses: async ({ name }) => [{ name, type: 'A', data: '192.0.2.1' }],
    },
  });
  const from = (address: string, name: string) => forTasks.respond(queryFor(name), { address, protocol: 'udp' });

  test('other names are forwarded, also behind an alias', async () => {
    expect(await from('172.26.64.2', 'example.com')).toBe(upstream);
    const { answers } = summaryOf(await from('172.26.64.2', 'outside.service.consul'));
    expect(answers).toEqual(['CNAME db.example.com', 'A 192.0.2.1']);
    expect(summaryOf(await from('172.26.64.2', 'none.service.consul')).rcode).toBe('NXDOMAIN');
  });

  test.each(['example.com', 'web.service.consul'])('other clients are refused: %s', async (name) => {
    expect(summaryOf(await from('10.0.0.9', name))).toMatchObject({ rcode: 'REFUSED', answers: [] });
  });
});
