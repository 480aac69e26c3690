import { describe, expect, test } from '@jest/globals';
import type { OptAnswer } from 'dns-packet';
import { exampleResponder, instance, queryFor, summaryOf } from './testing/example-zone.js';
import type { Protocol } from './transport/messages.js';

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
  many: Array.from({ length: 100 }, (_, n) => instance(`10.0.2.${n}`)),
  away: undefined,
};
const responder = exampleResponder(SERVICES);
const send = (message: Buffer, protocol: Protocol = 'udp') => responder.respond(message, { address: '::1', protocol });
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

test('answers are shuffled, and truncated to what the client accepts', async () => {
  const sizeOf = async (rest: object, protocol?: Protocol) => {
    const reply = await send(queryFor('many.service.consul', 'A', rest), protocol);
    const { answers, packet } = summaryOf(reply);
    return [reply?.length, answers.length, packet.flag_tc];
  };
  expect(await sizeOf({})).toEqual([492, 13, true]);
  expect(await sizeOf(edns({ udpPayloadSize: 4_096 }))).toEqual([1_203, 33, true]);
  expect(await sizeOf({}, 'tcp')).toEqual([3_537, 100, false]);
  expect((await ask('many.service.consul')).answers).not.toEqual((await ask('many.service.consul')).answers);
});

test('replies get no reply, and malformed queries an error', async () => {
  const query = queryFor('web.service.consul');
  expect(await send(queryFor('web.service.consul', 'A', { type: 'response' }))).toBeUndefined();
  expect(await send(query.subarray(0, 11))).toBeUndefined();
  expect(summaryOf(await send(query.subarray(0, 20))).rcode).toBe('FORMERR');
  const pointerLoop = Buffer.concat([query.subarray(0, 12), Buffer.from([0xc0, 12, 0, 1, 0, 1])]);
  expect(summaryOf(await send(pointerLoop)).rcode).toBe('FORMERR');
  expect(summaryOf(await send(queryFor('consul', 'SOA', { flags: 5 << 11 }))).rcode).toBe('NOTIMP');
  const { packet } = summaryOf(await send(queryFor('web.service.consul', 'A', edns({ ednsVersion: 1 }))));
  expect(packet).toMatchObject({ answers: [], additionals: [{ extendedRcode: 1, ednsVersion: 0 }] });
});

describe('on the port for tasks', () => {
  const upstream = queryFor('example.com', 'A', { type: 'response' });
  const forTasks = exampleResponder(SERVICES, {
    includes: (address) => address === '172.26.64.2',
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
