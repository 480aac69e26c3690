import { expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings } from '@steppe/config';
import type { Agent } from '../lifecycle/agent.js';
import { startBanner } from './banner.js';

const agent = {
  identity: { nodeName: 'a', region: 'north', datacenter: 'dc1', roles: { server: false, client: true } },
  httpAddresses: [{ host: '0.0.0.0', port: 4646 }],
} as unknown as Agent;

test('suggests requests to an address that can be reached', () => {
  expect(startBanner(agent, defaultAgentConfig())).toContain('curl http://127.0.0.1:4646/v1/agent/health');
});

test('with TLS and ACLs, names what the command line needs instead of requests that would fail', () => {
  const settings = { tls: { http: true, rpc: true, caFile: '/etc/steppe/ca.pem' }, acl: { enabled: true } };
  const banner = startBanner(agent, withSettings(defaultAgentConfig(), settings));
  expect(banner.match(/NOMAD_\S+|curl/g)).toEqual([
    'NOMAD_ADDR=https://127.0.0.1:4646',
    'NOMAD_CACERT=/etc/steppe/ca.pem',
    'NOMAD_TLS_SERVER_NAME=client.north.nomad',
    'NOMAD_TOKEN=<token>',
  ]);
});
