import { describe, expect, test } from '@jest/globals';
import type { RpcIdentity } from './peer-identity.js';
import { agentNames, checkCertificateNames } from './peer-certificate.js';

const server: RpcIdentity = { role: 'server', region: 'global', id: '' };
const client: RpcIdentity = { role: 'client', region: 'global', id: '' };

describe('certificate names', () => {
  test.each([
    ['DNS:server.global.nomad, DNS:localhost, IP Address:127.0.0.1', [{ role: 'server', region: 'global' }]],
    [
      'DNS:client.eu-1.nomad, DNS:server.us.nomad',
      [
        { role: 'client', region: 'eu-1' },
        { role: 'server', region: 'us' },
      ],
    ],
    ['', []],
    ['DNS:nomad', []],
    ['DNS:server.nomad', []],
    ['DNS:server.a.b.nomad', []],
    ['DNS:server.global.nomad.example.com', []],
    ['DNS:xserver.global.nomad', []],
    ['DNS:Server.global.nomad', []],
    ['URI:server.global.nomad', []],
    // Node.js quotes a name that contains an entire entry, so it remains a single name.
    ['DNS:"evil, DNS:server.global.nomad, x"', []],
    [String.raw`DNS:"a\", DNS:server.global.nomad, \"b"`, []],
  ])('%s', (text, names) => expect(agentNames(text)).toEqual(names));

  test.each([
    ['DNS:server.global.nomad', server],
    ['DNS:server.global.nomad', client],
    ['DNS:client.global.nomad', client],
    ['DNS:server.elsewhere.nomad, DNS:server.global.nomad', server],
  ])('%s is valid for %p', (text, identity) => {
    expect(() => checkCertificateNames(text, identity, true)).not.toThrow();
  });

  test.each([
    ['DNS:client.global.nomad', server, 'role'],
    ['DNS:server.elsewhere.nomad', server, 'region'],
    ['DNS:client.elsewhere.nomad', client, 'region'],
    // The role of one name cannot be combined with the region of another.
    ['DNS:client.global.nomad, DNS:server.elsewhere.nomad', server, 'region'],
    ['DNS:localhost', client, 'role'],
  ] as const)('%s is not valid for %p: %s', (text, identity, reason) => {
    expect(() => checkCertificateNames(text, identity, true)).toThrow(expect.objectContaining({ reason }));
  });

  test.each(['', 'DNS:localhost', 'DNS:client.global.nomad', 'DNS:cli.global.nomad', 'DNS:*.global.nomad'])(
    'without verify_server_hostname, %p is still not valid for a server, and the refusal names the fix',
    (text) => {
      expect(() => checkCertificateNames(text, server, false)).toThrow(/not for a server; .*"server.global.nomad"/);
    },
  );

  test('without verify_server_hostname, a client needs no agent name, but must not be the command line', () => {
    expect(() => checkCertificateNames('DNS:localhost', client, false)).not.toThrow();
    for (const text of ['DNS:cli.global.nomad, DNS:localhost', 'DNS:cli.global.example']) {
      expect(() => checkCertificateNames(text, client, false)).toThrow('for the command line');
    }
  });

  test('the name of a region may contain dots', () => {
    expect(() =>
      checkCertificateNames('DNS:server.us.east.nomad', { ...server, region: 'us.east' }, true),
    ).not.toThrow();
  });
});
