import { expect, test } from '@jest/globals';
import { driverNetwork } from './driver-network.js';

const PORTS = { exposed: {}, bindings: {}, inContainer: { http: 80 } };
const network = (mode: string, { name = mode, ipv4 = '10.88.0.5', ipv6 = '', advertiseIpv6 = false } = {}) =>
  driverNetwork({ networks: { [name]: { ipv4, ipv6 } } }, { mode, ports: PORTS }, { advertiseIpv6 });

test('services register the address of a container only if other machines may reach it', () => {
  expect(network('mesh')).toEqual({ address: '10.88.0.5', isAdvertised: true, ports: { http: 80 } });
  // Podman calls its default network differently from Docker.
  expect(network('default', { name: 'podman' })).toMatchObject({ isAdvertised: false });
  expect(network('default', { ipv6: 'fd00::5', advertiseIpv6: true })).toMatchObject({
    address: 'fd00::5',
    isAdvertised: true,
  });
  expect(network('host', { ipv4: '' })).toEqual({ address: '', isAdvertised: false, ports: { http: 80 } });
});
