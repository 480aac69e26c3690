import { expect, test } from '@jest/globals';
import { serviceAddress, type ServicePlaces } from './service-address.js';

const places: ServicePlaces = {
  ports: [
    { label: 'http', value: 24010, to: 8080, hostIp: '10.0.0.5' },
    { label: 'admin', value: 24011, to: 0, hostIp: '10.0.0.6' },
  ],
  hostAddress: '10.0.0.5',
  groupAddress: '172.26.64.4',
  driverNetwork: undefined,
};
const driverNetwork = { address: '172.17.0.2', isAdvertised: false, ports: { metrics: 9100 } };
const portMap = { ...driverNetwork, ports: { admin: 80 } };
const shared = { address: '', isAdvertised: false, ports: {} };
const bare = { ...places, ports: [], hostAddress: '', groupAddress: '' };

const find = (wanted: object, at: Partial<ServicePlaces> = {}): string => {
  const service = { name: 'web', address: '', addressMode: 'auto', portLabel: '', ...wanted };
  const { address, port } = serviceAddress(service, { ...places, ...at });
  return `${address}:${port}`;
};

test.each([
  [{ portLabel: 'http' }, {}, '10.0.0.5:24010'],
  [{ portLabel: 'admin' }, {}, '10.0.0.6:24011'],
  [{}, {}, '10.0.0.5:0'],
  [{}, bare, ':0'],
  [{ portLabel: '9000' }, {}, ':9000'],
  [{ address: '192.0.2.7', portLabel: '8443' }, {}, '192.0.2.7:8443'],
  [{ address: '192.0.2.7', portLabel: 'http' }, {}, '192.0.2.7:24010'],
  [{ address: '192.0.2.7' }, {}, '192.0.2.7:0'],
  [{ addressMode: 'alloc', portLabel: 'http' }, {}, '172.26.64.4:8080'],
  [{ addressMode: 'alloc', portLabel: 'admin' }, {}, '172.26.64.4:24011'],
  [{ addressMode: 'driver', portLabel: 'http' }, { driverNetwork }, '172.17.0.2:8080'],
  [{ addressMode: 'driver', portLabel: 'metrics' }, { driverNetwork }, '172.17.0.2:9100'],
  [{ addressMode: 'driver', portLabel: 'admin' }, { driverNetwork }, '172.17.0.2:24011'],
  [{ addressMode: 'driver', portLabel: 'admin' }, { driverNetwork: portMap }, '172.17.0.2:80'],
  [{ portLabel: 'admin' }, { driverNetwork: { ...portMap, isAdvertised: true } }, '172.17.0.2:80'],
  [{ addressMode: 'host', portLabel: 'admin' }, { driverNetwork: portMap }, '10.0.0.6:24011'],
  [{ addressMode: 'driver', portLabel: 'http' }, { driverNetwork: shared }, '172.26.64.4:8080'],
  [{ addressMode: 'driver', portLabel: 'admin' }, { driverNetwork: shared, groupAddress: '' }, '10.0.0.6:24011'],
  [{ addressMode: 'alloc_ipv6', portLabel: '9090' }, { groupAddressIpv6: 'fd00::4' }, 'fd00::4:9090'],
  [{ addressMode: 'driver', portLabel: '9090' }, { driverNetwork: shared, groupAddress: '' }, ':9090'],
  [{ portLabel: 'http' }, { driverNetwork }, '10.0.0.5:24010'],
  [{ portLabel: 'http' }, { driverNetwork: { ...driverNetwork, isAdvertised: true } }, '172.17.0.2:8080'],
])('%j with %j is at %s', (wanted, at, expected) => {
  expect(find(wanted, at)).toBe(expected);
});

test.each([
  [{ portLabel: 'none' }, 'invalid port "none": port label not found'],
  [{ portLabel: '70000' }, 'invalid port "70000": port label not found'],
  [{ address: '192.0.2.7', portLabel: 'none' }, 'invalid port: "none": not a valid port mapping or numeric port'],
  [{ addressMode: 'driver' }, 'cannot use address_mode="driver": no driver network exists'],
])('%j has no address', (wanted, reason) => {
  expect(() => find(wanted)).toThrow(`unable to get address for service "web": ${reason}`);
});

test('a group without its own network has no address in it', () => {
  expect(() => find({ addressMode: 'alloc' }, { groupAddress: '' })).toThrow(
    'cannot use address_mode="alloc": no allocation network status reported',
  );
});
