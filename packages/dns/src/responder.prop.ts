import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { exampleResponder, instance, queryFor, summaryOf } from './testing/example-zone.js';

const CLIENT = { address: '127.0.0.1', protocol: 'udp' } as const;

test('a damaged query gets a valid reply or none, and a reply is never answered', async () => {
  const responder = exampleResponder({ web: [instance('10.0.0.5')] });
  const changes = fc.array(fc.tuple(fc.nat(35), fc.nat(255)), { maxLength: 4 });
  await fc.assert(
    fc.asyncProperty(changes, fc.nat(60), async (bytes, length) => {
      const query = queryFor('web.service.consul', 'SRV');
      for (const [at, value] of bytes) query[at] = value;
      const reply = await responder.respond(query.subarray(0, length), CLIENT);
      if (reply === undefined) return;
      expect(summaryOf(reply).packet.id).toBe(query.readUInt16BE(0));
      expect(await responder.respond(reply, CLIENT)).toBeUndefined();
    }),
    { numRuns: 1_000 },
  );
});

test('whatever jobs register, replies fit a datagram, and the targets of IP addresses resolve', async () => {
  const address = fc.oneof(fc.ipV4(), fc.ipV6(), fc.domain(), fc.string({ unit: 'binary' }));
  const instances = fc.array(
    fc.record({ address, port: fc.integer(), datacenter: fc.string(), tags: fc.constant([]) }),
  );
  await fc.assert(
    fc.asyncProperty(instances, fc.constantFrom('A', 'AAAA', 'SRV'), async (web, type) => {
      const responder = exampleResponder({ web });
      const reply = await responder.respond(queryFor('web.service.consul', type), CLIENT);
      expect(reply?.length).toBeLessThanOrEqual(512);
      const { packet, additionals } = summaryOf(reply);
      for (const [at, { name }] of (packet.additionals ?? []).entries()) {
        expect(summaryOf(await responder.respond(queryFor(name, 'ANY'), CLIENT)).answers).toEqual([additionals[at]]);
      }
    }),
  );
});
