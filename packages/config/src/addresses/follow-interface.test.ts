import { expect, test } from '@jest/globals';
import { load } from '../testing/load.js';
import { followInterface } from './follow-interface.js';

function follow(addresses: readonly string[], { options = '', more = '' } = {}) {
  const interfaces = () => addresses.map((address) => ({ interface: 'eth0', address, internal: false }));
  const text = `data_dir = "/d" bind_addr = "10.0.0.4" client { enabled = true network_interface = "eth0" ${options} } ${more}`;
  return followInterface(load({ files: { '/x.hcl': text }, interfaces }), interfaces).config;
}

test('a client follows the new address of its interface, and keeps an outer one that it advertises', () => {
  const moved = { bindAddr: '10.0.0.44', addresses: { http: '10.0.0.44' } };
  expect(follow(['10.0.0.44', 'fd00::4'])).toMatchObject({ ...moved, advertise: { http: '10.0.0.44:4646' } });
  expect(follow(['10.0.0.44'], { more: 'advertise { http = "192.0.2.4" }' })).toMatchObject({
    ...moved,
    advertise: { http: '192.0.2.4:4646' },
  });
});

test.each([
  ['it still has the address', ['10.0.0.4'], {}],
  ['there are two new ones', ['10.0.0.44', '10.0.0.45'], {}],
  ['only a public one is there', ['203.0.113.4'], {}],
  ['its ports use other addresses', ['10.0.0.44'], { options: 'options { "network.own_address" = "false" }' }],
  ['it is a server too', ['10.0.0.44'], { more: 'server { enabled = true }' }],
])('an agent stays if %s', (_, addresses, settings) => {
  expect(follow(addresses, settings).bindAddr).toBe('10.0.0.4');
});
