import { expect, test } from '@jest/globals';
import { exampleSettings } from '../testing/example-settings.js';
import { agentServices } from './agent-services.js';

const NODE = { hasHttpListener: true, nodeId: 'node', server: undefined };
const servicesOf = (...args: Parameters<typeof exampleSettings>) =>
  agentServices({ ...exampleSettings(...args), agent: NODE });
const HEALTH = '/v1/agent/health?type=client';
const V6 = { http: 'fd00::1', rpc: 'fd00::1', serf: 'fd00::1' };

test.each([
  ['all IPv4 interfaces', {}, {}, `http://127.0.0.1:4646${HEALTH}`],
  ['all IPv6 interfaces', {}, { bindAddr: '::' }, `http://[::1]:4646${HEALTH}`],
  ['several addresses', {}, { addresses: { http: '10.0.0.7 127.0.0.1' } }, `http://10.0.0.7:4646${HEALTH}`],
  ['a forwarded port', {}, { advertise: { ...V6, http: 'lb.example:80' } }, `http://127.0.0.1:4646${HEALTH}`],
  ['checks_use_advertise', { checksUseAdvertise: true }, { advertise: V6 }, `http://[fd00::1]:4646${HEALTH}`],
])('the check of an agent with %s has an address that Consul can dial', (_, consul, rest, url) => {
  expect(servicesOf(consul, rest)[0]?.Checks[0].HTTP).toBe(url);
});

test('an IPv6 address is registered without brackets', () => {
  expect(servicesOf({}, { advertise: V6 })).toMatchObject([{ Address: 'fd00::1', Port: 4646 }]);
});

test('with verify_https_client, Consul checks the HTTP port with TCP', () => {
  const [service] = servicesOf({}, { tls: { http: true, verifyHttpsClient: true } });
  expect(service?.Checks[0]).toMatchObject({ Name: 'Nomad Client HTTP Check', TCP: '127.0.0.1:4646' });
  expect(service?.Checks[0].HTTP).toBeUndefined();
});

test('an agent whose API another application serves has no HTTP service', () => {
  expect(agentServices({ ...exampleSettings(), agent: { ...NODE, hasHttpListener: false } })).toEqual([]);
});
