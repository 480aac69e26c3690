import { expect, test } from '@jest/globals';
import { reconfigured } from './reconfiguration.js';
import { relocated } from './relocation.js';
import { DEFAULT_SETTINGS, type Settings } from './settings.js';

const [OLD, NEW, OTHER, OUTER] = ['10.0.0.1', '10.0.0.2', '10.1.0.1', '192.0.2.1'] as const;
const SETTINGS = { ...DEFAULT_SETTINGS, address: OLD, bind: OLD, device: 'eth0' };
const NETWORK = {
  interfaces: [NEW, OTHER].map((address, at) => ({ interface: `eth${at}`, address, internal: false })),
  canBind: false,
  route: undefined,
};

test.each([
  ['keeps an address that it has', {}, { canBind: true, route: NEW }, [OLD, OLD]],
  ['follows its interface', {}, {}, [NEW, NEW]],
  ['prefers the route to the server', {}, { route: OTHER }, [OTHER, OTHER]],
  ['guesses no other interface', { device: 'wg0' }, {}, [OLD, OLD]],
  ['keeps listening everywhere', { bind: '0.0.0.0' }, { canBind: true }, [NEW, '0.0.0.0']],
  ['keeps its outer address', { address: OUTER, device: '' }, { route: NEW }, [OUTER, NEW]],
])('a machine %s', (_, settings, network, [address, bind]) => {
  expect(relocated({ ...SETTINGS, ...settings }, {}, { ...NETWORK, ...network })).toMatchObject({ address, bind });
});

test("a move changes only the agent's own addresses", () => {
  const text = (host: string): string =>
    `bind_addr = "${host}"\naddresses { http = "${host} 10.0.0.11" }\nadvertise { rpc = "${host}:1" }\nconsul { address = "${OLD}:8500" }`;
  const to = relocated(SETTINGS, { address: OTHER }, NETWORK);
  expect(reconfigured(text(OLD), { role: 'server', from: SETTINGS, to, obsoleteServers: [] })).toBe(text(OTHER));
});

test('a repeated run changes the outer address and close_ports in both directions', () => {
  const change = (text: string, from: Settings, to: Settings): string =>
    reconfigured(text, { role: 'server', from, to, obsoleteServers: [] });
  const closed = relocated(SETTINGS, { 'outer-address': OUTER, 'close-ports': true }, { ...NETWORK, canBind: true });
  const text = change('', SETTINGS, closed);
  expect(text).toMatch(/outer = "192.0.2.1"[^]*close_ports = true/);
  expect(change(text, closed, SETTINGS)).not.toMatch(/outer|close_ports/);
});

test('a machine that advertises its outer address goes on with the new one', () => {
  const settings = { ...SETTINGS, address: OUTER, outerAddress: OUTER };
  const moved = relocated(settings, { 'outer-address': '192.0.2.2' }, NETWORK);
  expect(moved).toMatchObject({ address: '192.0.2.2', bind: NEW, device: 'eth0' });
});
