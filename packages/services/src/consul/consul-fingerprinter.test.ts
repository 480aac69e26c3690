import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { ConsulFingerprinter } from './consul-fingerprinter.js';

/** An excerpt of what Consul 1.7.3 says of itself, with other addresses. */
const selfAt = (host: string) => ({
  Config: { Datacenter: 'dc1', NodeName: 'c', Revision: '', Server: true, Version: '1.7.3' },
  DebugConfig: {
    ConnectEnabled: true,
    DNSAddrs: [`tcp://${host}:8600`, `udp://${host}:8600`],
    DNSPort: 8600,
    GRPCPort: 8502,
  },
  Member: { Addr: '192.0.2.1', Tags: { segment: '' } },
});

const create = (read: () => Promise<unknown>, clock = new SimClock()): ConsulFingerprinter =>
  new ConsulFingerprinter({ client: { read }, sync: { found: Promise.resolve() }, clock });

test.each([
  ['127.0.0.1', undefined],
  ['[::1]', undefined],
  ['192.0.2.2', '192.0.2.2'],
  ['0.0.0.0', '192.0.2.1'],
])("a node has Nomad's attributes for a Consul with DNS on %s", async (host, address) => {
  expect((await create(async () => selfAt(host)).fingerprint()).attributes).toEqual({
    'consul.configured': 'true',
    'consul.connect': 'true',
    'consul.datacenter': 'dc1',
    'consul.dns.port': '8600',
    'consul.ft.namespaces': 'false',
    'consul.grpc': '8502',
    'consul.server': 'true',
    'consul.sku': 'oss',
    'consul.version': '1.7.3',
    'unique.consul.dns.addr': address,
    'unique.consul.name': 'c',
  });
});

test('the attributes follow changes of Consul, and outlast its failures', async () => {
  const [clock, end] = [new SimClock(), new AbortController()];
  const replies = [null, selfAt('192.0.2.2'), null, selfAt('192.0.2.2'), selfAt('192.0.2.3')];
  const found: unknown[] = [];
  const following = create(async () => replies.shift(), clock).follow(
    ({ attributes }) => found.push(attributes['unique.consul.dns.addr']),
    end,
  );
  await clock.advance(600_000);
  end.abort();
  await following;
  expect(found).toEqual(['192.0.2.2', '192.0.2.3']);
});
