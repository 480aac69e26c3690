import { expect, test } from '@jest/globals';
import { addressesOf } from './cni-result.js';

const inside = (name: string): object => ({ name, sandbox: '/var/run/netns/a' });
const interfaces = [{ name: 'br0' }, inside('lo'), inside('net1'), inside('eth0')];
const at = (index: number, address: string): object => ({ interface: index, address });

test.each<[string, unknown, string]>([
  [
    'prefers eth0',
    { interfaces, ips: [at(2, '10.0.2.2/24'), at(3, 'fd00::3/64'), at(3, '10.0.3.3/24')] },
    'eth0 10.0.3.3 fd00::3',
  ],
  [
    'skips the node and loopback',
    { interfaces, ips: [at(0, '10.0.0.1/24'), at(1, '127.0.0.1/8'), at(2, '10.0.2.2/24')] },
    'net1 10.0.2.2',
  ],
  ['uses IPv6 without IPv4', { ips: [{ address: 'fd00::3/64' }] }, 'eth0 fd00::3 fd00::3'],
  ['reads version 0.2.0', { ip4: { ip: '10.0.0.2/24' } }, 'eth0 10.0.0.2'],
  ['ignores malformed parts', { interfaces: 7, ips: [null, at(9, 'none')], dns: [] }, ''],
])('%s', (_title, result, expected) => {
  const { interfaceName, address, addressIpv6, dns } = addressesOf(result);
  expect([[interfaceName, address, addressIpv6].join(' ').trim(), dns]).toEqual([expected, undefined]);
});

test('leaves out DNS settings that would break resolv.conf', () => {
  const { dns } = addressesOf({ dns: { nameservers: ['10.0.0.53'], search: ['lab', 'a\nb'] } });
  expect(dns).toEqual({ servers: ['10.0.0.53'], searches: ['lab'], options: [] });
});
