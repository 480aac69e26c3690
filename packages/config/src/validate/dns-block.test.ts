import { expect, test } from '@jest/globals';
import { defaultAgentConfig } from '../load/load-agent-config.js';
import { withSettings } from '../load/with-settings.js';
import { dnsProblem, dnsWarnings, parseRecursor } from './dns-block.js';

test.each([
  [{ address: 'localhost' }, 'dns.address: "localhost" is not an IP address'],
  [{ domains: ['consul', '.'] }, 'dns.domains: "." is not a domain name'],
  [{ namespaces: ['*'] }, 'dns.namespaces: "*" is not the name of a namespace'],
  [{ nodeNamespaces: ['*'] }, 'dns.node_namespaces: "*" is not the name of a namespace'],
  [{ recursors: ['10.0.0.2:0'] }, 'dns.recursors: "10.0.0.2:0" is not an IP address with an optional port'],
  [{ port: 0 }, 'dns.port: "0" is not a port from 1 to 65535'],
  [{ ttlMs: 500 }, 'dns.ttl must be a whole number of seconds, and at most 24h'],
  [{ address: '::', domains: ['dc.example.'], recursors: ['fd00::2'] }, undefined],
])('%j', (dns, problem) => {
  expect(dnsProblem(withSettings(defaultAgentConfig(), { dns }))?.[1]).toBe(problem);
});

test('recursors have port 53 by default, and need no tasks', () => {
  expect(['10.0.0.2', '[fd00::2]:54'].map(parseRecursor)).toEqual([
    { host: '10.0.0.2', port: 53 },
    { host: 'fd00::2', port: 54 },
  ]);
  const config = withSettings(defaultAgentConfig(), { dns: { enabled: true, recursors: ['10.0.0.2'] } });
  expect(dnsWarnings(config)).toEqual([]);
});
