import { describe, expect, test } from '@jest/globals';
import { textFiles } from '../testing/text-files.js';
import { defaultRouteDevice, NetworkFingerprinter, type NetworkFingerprinterOptions } from './network-fingerprinter.js';
import type { InterfaceAddress } from './host-networks.js';

const HEADER = 'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT   ';
const route = (device: string, destination: string, flags: string, metric: number, mask = destination) =>
  `${device}\t${destination}\t010200C0\t${flags}\t0\t0\t${metric}\t${mask}\t0\t0\t0  `;
const table = (...routes: readonly string[]) => [HEADER, ...routes, ''].join('\n');

const address = (text: string, internal = false): InterfaceAddress => ({
  address: text,
  family: text.includes(':') ? 'IPv6' : 'IPv4',
  internal,
});

const INTERFACES = {
  lo: [address('127.0.0.1', true), address('::1', true)],
  docker0: [address('172.17.0.1')],
  eth0: [address('fe80::1'), address('fd00::5'), address('10.20.0.11')],
  eth1: [address('fe80::2'), address('fd00::6')],
  eth2: [address('169.254.3.4'), address('2001:db8::1')],
};

const fingerprint = (
  options: NetworkFingerprinterOptions,
  files: Readonly<Record<string, string>> = {},
  interfaces: Readonly<Record<string, readonly InterfaceAddress[]>> = INTERFACES,
) => new NetworkFingerprinter(options, { interfaces: () => interfaces, read: textFiles(files) }).fingerprint();

describe('the interface of the default route', () => {
  test.each([
    ['none', table(), undefined],
    ['a network route only', table(route('eth0', '000200C0', '0001', 0, '00FFFFFF')), undefined],
    ['one', table(route('eth0', '00000000', '0003', 0), route('eth0', '000200C0', '0001', 0, '00FFFFFF')), 'eth0'],
    [
      'the lowest metric',
      table(route('wlan0', '00000000', '0003', 600), route('eth0', '00000000', '0003', 100)),
      'eth0',
    ],
    [
      'only what is up',
      table(route('wlan0', '00000000', '0003', 600), route('eth0', '00000000', '0002', 100)),
      'wlan0',
    ],
    ['ignores a route for half of all addresses', table(route('tun0', '00000000', '0003', 0, '00000080')), undefined],
  ])('%s', (_, text, device) => expect(defaultRouteDevice(text)).toBe(device));
});

describe('network', () => {
  const routed = { '/proc/net/route': table(route('eth0', '00000000', '0003', 0)) };

  test('uses the interface of the default route with the speed reported by the kernel', async () => {
    await expect(fingerprint({}, { ...routed, '/sys/class/net/eth0/speed': '10000\n' })).resolves.toMatchObject({
      attributes: { 'unique.network.ip-address': '10.20.0.11' },
      resources: {
        networks: [
          { device: 'eth0', ip: '10.20.0.11', cidr: '10.20.0.11/32', mbits: 10_000 },
          { device: 'eth0', ip: 'fd00::5', cidr: 'fd00::5/128', mbits: 10_000 },
        ],
      },
    });
  });

  test.each([
    ['lo', '127.0.0.1', '127.0.0.1/32'],
    ['eth1', 'fd00::6', 'fd00::6/128'],
    ['eth2', '2001:db8::1', '2001:db8::1/128'],
  ])('uses the configured interface %s with address %s', async (interfaceName, ip, cidr) => {
    const { resources } = await fingerprint({ interfaceName }, routed);
    expect(resources?.networks?.[0]).toEqual({ device: interfaceName, ip, cidr, mbits: 1_000 });
  });

  test('lists the addresses of each host network, and those of the main interface as default', async () => {
    const hostNetwork = (name: string, cidr: string, device = '', reservedPorts = '') => ({
      name,
      cidr,
      interface: device,
      reservedPorts,
    });
    const hostNetworks = [
      hostNetwork('private', '10.0.0.0/8,fd00::/8', '', '22'),
      hostNetwork('loop', '', 'lo'),
      hostNetwork('nowhere', '10.0.0.0/8', 'lo'),
    ];
    const { resources } = await fingerprint({ hostNetworks }, routed);
    const pairs = resources?.interfaces?.map(({ device, addresses }) => [
      device,
      ...addresses.map(({ alias, address }) => `${alias} ${address}`),
    ]);
    expect(pairs).toEqual([
      ['eth0', 'private 10.20.0.11', 'default 10.20.0.11', 'private fd00::5', 'default fd00::5'],
      ['lo', 'loop 127.0.0.1', 'loop ::1'],
      ['eth1', 'private fd00::6'],
    ]);
    expect(resources?.interfaces?.[0]).toMatchObject({
      mode: 'host',
      speedMbits: 1_000,
      addresses: [{ family: 'ipv4', reservedPorts: '22' }, { reservedPorts: '' }, { family: 'ipv6' }, {}],
    });
  });

  test.each([
    ['uses the first non-loopback interface without routes', INTERFACES, 'docker0'],
    ['uses loopback if there is no other interface', { lo: INTERFACES.lo }, 'lo'],
  ])('%s', async (_, interfaces, device) => {
    const { resources } = await fingerprint({}, {}, interfaces);
    expect(resources?.networks?.[0]?.device).toBe(device);
  });

  test('ignores a default route through an interface without an address', async () => {
    const { resources } = await fingerprint({}, { '/proc/net/route': table(route('ppp0', '00000000', '0003', 0)) });
    expect(resources?.networks?.[0]?.device).toBe('docker0');
  });

  test.each([
    ['configured', { speedMbits: 250 }, '10000', 250],
    ['unknown to the kernel', {}, '-1', 1_000],
  ])('detects the speed: %s', async (_, options, speed, mbits) => {
    const { resources } = await fingerprint(options, { ...routed, '/sys/class/net/eth0/speed': speed });
    expect(resources?.networks?.[0]?.mbits).toBe(mbits);
  });

  test.each([
    ['an unknown interface name', { interfaceName: 'eth9' }, INTERFACES, 'network interface "eth9" has no address'],
    ['a machine without interfaces', {}, {}, 'no network interface has an address'],
  ])('fails for %s', async (_, options, interfaces, message) => {
    await expect(fingerprint(options, {}, interfaces)).rejects.toMatchObject({
      code: 'CLIENT_FINGERPRINT_FAILED',
      message,
    });
  });

  test('reads the network of this machine', async () => {
    const { attributes } = await new NetworkFingerprinter({ interfaceName: 'lo' }).fingerprint();
    expect(attributes).toEqual({ 'unique.network.ip-address': '127.0.0.1' });
  });
});

test.each([
  [{ ownAddresses: ['10.0.0.4'] }, ['10.0.0.4', 'fd00::3', 'fd00::4']],
  [{ ownAddresses: ['198.51.100.1', '10.0.0.4'] }, ['10.0.0.4', 'fd00::3', 'fd00::4']],
  [{ ownAddresses: ['FD00:0::4'], prefersIpv6: true }, ['fd00::4', '203.0.113.4', '10.0.0.4']],
  [{ ownAddresses: ['10.0.0.4'], interfaceName: 'eth0' }, ['192.0.2.1']],
])('with %j, ports can be on %j', async (options, expected) => {
  const eth1 = ['203.0.113.4', '10.0.0.4', 'fd00::3', 'fd00::4'].map((each) => address(each));
  expect(await fingerprint(options, {}, { eth0: [address('192.0.2.1')], eth1 })).toMatchObject({
    attributes: { 'unique.network.ip-address': expected[0] },
    resources: {
      networks: expected.map((ip) => ({ ip })),
      interfaces: [{ addresses: expected.map((each) => ({ alias: 'default', address: each })) }],
    },
  });
});
