import { expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings } from '@steppe/config';
import type { Agent } from '../lifecycle/agent.js';
import { startBanner } from './banner.js';
import { firstSteps } from './first-steps.js';

const agent = {
  identity: { nodeName: 'a', region: 'north', datacenter: 'dc1', roles: { server: false, client: true } },
  httpAddresses: [{ host: '0.0.0.0', port: 4646 }],
} as unknown as Agent;

test('suggests requests to an address that can be reached', () => {
  expect(startBanner(agent, defaultAgentConfig())).toContain('curl http://127.0.0.1:4646/v1/agent/health');
});

/** The steps for a certificate with these alternative names. */
function stepsFor(...names: readonly string[]): string {
  const settings = { tls: { http: true, caFile: '/etc/my steppe/ca.pem' }, acl: { enabled: true } };
  return firstSteps(agent, withSettings(defaultAgentConfig(), settings), {
    subjectAltName: names.join(', '),
    checkHost: (name) => (names.includes(`DNS:${name}`) ? name : undefined),
    checkIP: (ip) => (names.includes(`IP Address:${ip}`) ? ip : undefined),
  });
}

test.each([
  [['DNS:client.north.nomad', 'IP Address:127.0.0.1'], ['ADDR=https://127.0.0.1:4646']],
  [
    ['DNS:a.example', 'DNS:client.north.nomad'],
    ['ADDR=https://127.0.0.1:4646', 'TLS_SERVER_NAME=client.north.nomad'],
  ],
  [
    ['DNS:server.north.nomad', 'IP Address:127.0.0.1'],
    ['ADDR=https://127.0.0.1:4646', 'TLS_SERVER_NAME=server.north.nomad'],
  ],
  [['DNS:a.example'], ['ADDR=https://127.0.0.1:4646', 'TLS_SERVER_NAME=a.example']],
  [['IP Address:10.0.0.5'], ['ADDR=https://10.0.0.5:4646']],
])('suggests an address or a server name of a certificate for %j', (names, variables) => {
  expect(stepsFor(...names).match(/(?<=export NOMAD_)(?:ADDR|TLS).*/g)).toEqual(variables);
});

test('quotes paths, and leaves the first token to servers', () => {
  const steps = stepsFor('DNS:a.example');
  expect(steps).toContain("export NOMAD_CACERT='/etc/my steppe/ca.pem'");
  expect(steps).toContain('# NOMAD_TOKEN: your ACL token\n');
});
