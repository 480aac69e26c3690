import { expect, test } from '@jest/globals';
import { load } from '../testing/load.js';
import { loadForValidation } from './load-agent-config.js';

const SANDBOX = [{ interface: 'lo', address: '127.0.0.1', internal: true }];

function validate(text: string): readonly string[] {
  const files = { '/a.hcl': 'data_dir = "/d"\nserver { enabled = true }', '/b.hcl': text };
  const { warnings } = load({ files, interfaces: () => SANDBOX }, loadForValidation);
  return warnings.filter((warning) => warning.includes('on this machine'));
}

test.each([
  ['', 'No private address'],
  ['bind_addr = "{{ GetInterfaceIP `eth7` }}"', 'bind_addr: no address found'],
  ['addresses { rpc = "{{ GetPrivateIP }}" }', 'addresses.rpc: no address found'],
  ['advertise { http = "{{ GetPublicIP }}:80" }', 'advertise.http: no address found'],
  ['bind_addr = "{{ GetAllInterfaces | sort `default` | attr `address` }}"', 'localhost is unsafe'],
  ['bind_addr = "10.1.1.1"\nserver { num_schedulers = 64 }', 'between 0 and 4'],
])('what only this machine lacks is a warning: %s', (text, warning) => {
  expect(validate(text)).toEqual([expect.stringContaining(warning)]);
});

test.each([
  ['bind_addr = "127.0.0.1"', 'localhost is unsafe'],
  ['bind_addr = "{{ GetInterfaceIP `lo` }}"', 'localhost is unsafe'],
  ['advertise { serf = "{{ GetPrivatIP }}" }', 'unknown function'],
  ['bind_addr = "{{ GetPrivateInterfaces | attr `adress` }}"', 'unknown attribute'],
  ['server { encrypt = "!" }', 'Invalid encryption key'],
])('a missing address does not hide the mistake in %s', (text, error) => {
  expect(() => validate(text)).toThrow(error);
});

test('a configuration that fits this machine has no such warning', () => {
  expect(validate('bind_addr = "10.1.1.1"')).toEqual([]);
});
