import { expect, test } from '@jest/globals';
import { defaultAgentConfig, type AgentConfig } from '@steppe/config';
import { exposureOf } from './exposure.js';

const [PUBLIC, PRIVATE, PUBLIC_6] = ['203.0.113.5', '10.0.0.5', '2001:db8::5'];

function configOf(role: string, bind: string, advertised: string, outer: string): AgentConfig {
  const defaults = defaultAgentConfig();
  const each = (value: string) => ({ http: value, rpc: value, serf: value });
  return {
    ...defaults,
    server: { ...defaults.server, enabled: role === 'server' },
    addresses: each(bind),
    advertise: { ...each(`${advertised}:4646`), outer },
  };
}

test.each([
  ['a private network', 'server', '0.0.0.0', PRIVATE, '', [PRIVATE, 'fe80::1', '127.0.0.1'], []],
  ['a public card, with a wildcard', 'client', '0.0.0.0', PRIVATE, '', [PRIVATE, PUBLIC, PUBLIC_6], [PUBLIC]],
  ['a public card that is not bound', 'client', PRIVATE, PRIVATE, PUBLIC, [PRIVATE, PUBLIC], []],
  ['a public card as the outer address', 'server', PRIVATE, PRIVATE, PUBLIC, [PRIVATE, PUBLIC], [PUBLIC]],
  ['NAT with an outer address', 'client', PRIVATE, PRIVATE, PUBLIC, [PRIVATE], [PUBLIC]],
  ['NAT with an advertised address', 'server', PRIVATE, PUBLIC, '', [PRIVATE], [PUBLIC]],
  ['NAT, but only loopback', 'client', '127.0.0.1', PRIVATE, PUBLIC, [PRIVATE], []],
])('the open addresses of an agent with %s', (_, role, bind, advertised, outer, own, open) => {
  expect(exposureOf(configOf(role, bind, advertised, outer), own).listening).toEqual(open);
});
