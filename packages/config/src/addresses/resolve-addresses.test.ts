import { describe, expect, test } from '@jest/globals';
import type { Interfaces } from '@steppe/values';
import { dnsServerSettings } from '../schema/discovery-settings.js';
import { load } from '../testing/load.js';

const server = (text: string, interfaces?: Interfaces) =>
  load({
    files: { '/x.hcl': `data_dir = "/d"\nserver { enabled = true }\n${text}` },
    ...(interfaces === undefined ? {} : { interfaces }),
  }).config;

describe('the advertised address', () => {
  test.each([
    ['defaults to the first private address', '', '10.1.2.3:4646'],
    ['defaults to the bound address if it is reachable', 'bind_addr = "192.0.2.7"', '192.0.2.7:4646'],
    ['has brackets for IPv6', 'bind_addr = "2001:db8::1"', '[2001:db8::1]:4646'],
    ['can be set', 'advertise { http = "api.example.com" }', 'api.example.com:4646'],
    ['can include a port', 'advertise { http = "api.example.com:80" }', 'api.example.com:80'],
    ['is the first of several bound addresses', 'addresses { http = "192.0.2.7 192.0.2.8" }', '192.0.2.7:4646'],
    ['uses the configured port', 'ports { http = 80 }', '10.1.2.3:80'],
    ['can be a template', 'advertise { http = "{{ GetPublicIP }}" }', '203.0.113.9:4646'],
    ['can come from an interface template', 'bind_addr = "{{ GetInterfaceIP \\"eth1\\" }}"', '203.0.113.9:4646'],
    [
      'can be loopback if it is set explicitly',
      'bind_addr = "127.0.0.1"\nadvertise { http = "127.0.0.1" rpc = "127.0.0.1" serf = "127.0.0.1" }',
      '127.0.0.1:4646',
    ],
  ])('%s', (_, text, http) => {
    expect(server(text).advertise.http).toBe(http);
  });

  test('each listener has its own defaults', () => {
    const { addresses, advertise } = server('bind_addr = "192.0.2.7"\naddresses { rpc = "192.0.2.9" }');
    expect(addresses).toEqual({ http: '192.0.2.7', rpc: '192.0.2.9', serf: '192.0.2.7' });
    expect(advertise).toEqual({ outer: '', http: '192.0.2.7:4646', rpc: '192.0.2.9:4647', serf: '192.0.2.7:4648' });
  });

  test.each([
    [
      'a loopback default',
      'bind_addr = "127.0.0.1"',
      'Defaulting advertise to localhost is unsafe, please set advertise manually',
    ],
    ['an unknown template', 'bind_addr = "{{ GetLuck }}"', 'bind_addr: cannot evaluate address template {{ GetLuck }}'],
    [
      'a template without a result',
      'bind_addr = "{{ GetInterfaceIP \\"eth9\\" }}"',
      'bind_addr: no address found for template {{ GetInterfaceIP "eth9" }}',
    ],
  ])('rejects %s', (_, text, message) => {
    expect(() => server(text)).toThrow(message);
  });

  test('prefers the interface with the default route to a container bridge', () => {
    const bridged: Interfaces = () => [
      { interface: 'docker0', address: '172.17.0.1', internal: false },
      { interface: 'eth0', address: 'fd00::9', internal: false, isDefaultRoute: true },
      { interface: 'eth0', address: '10.0.0.9', internal: false, isDefaultRoute: true },
    ];
    expect(server('', bridged).advertise.http).toBe('10.0.0.9:4646');
  });

  test('requires an explicit address on a machine without a private one', () => {
    const loopback: Interfaces = () => [{ interface: 'lo', address: '127.0.0.1', internal: true }];
    expect(() => server('', loopback)).toThrow(
      'No private address found to advertise, please set advertise.http manually',
    );
  });
});

test('addresses may be in brackets', () => {
  const config = server(`bind_addr = "[::]"
    addresses { http = "[fd00::1] 127.0.0.1 [::1]" }
    advertise { serf = "[fd00::2]" }
    dns { address = "[::1]" recursors = ["[fd00::3]"] }`);
  expect(config).toMatchObject({
    addresses: { http: 'fd00::1 127.0.0.1 ::1', rpc: '::', serf: '::' },
    advertise: { http: '[fd00::1]:4646', rpc: '10.1.2.3:4647', serf: '[fd00::2]:4648' },
  });
  expect(dnsServerSettings(config).address).toBe('::1');
});

test.each(['[fd00::1]:4646', '10.0.0.1:4646', '[fd00::1'])('no agent could listen on %s, so it is refused', (text) => {
  expect(() => server(`bind_addr = "${text}"`)).toThrow('is not an address without a port');
});

describe('the outer address', () => {
  test.each([
    ['gets the API too if the machine has it', 'bind_addr = "10.1.2.3"', '203.0.113.9', '10.1.2.3 203.0.113.9'],
    ['is not bound behind NAT', 'bind_addr = "10.1.2.3"', '192.0.2.1', '10.1.2.3'],
    ['is not bound twice', '', '203.0.113.9', '0.0.0.0'],
    ['does not widen addresses.http', 'addresses { http = "10.1.2.3" }', '203.0.113.9', '10.1.2.3'],
  ])('%s', (_, text, outer, http) => {
    expect(server(`${text}\nadvertise { outer = "${outer}" }`).addresses.http).toBe(http);
  });

  test.each(['example.com', '192.0.2.1:4646', '0.0.0.0'])('cannot be %s', (outer) => {
    expect(() => server(`advertise { outer = "${outer}" }`)).toThrow('advertise.outer');
  });
});
