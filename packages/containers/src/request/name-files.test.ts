import { expect, test } from '@jest/globals';
import { resolverText } from '@steppe/client/internal';
import { hostsFile } from './name-files.js';

const NETWORK = { namespace: '', containerId: 'c1', address: '172.26.64.4', hostname: 'shop' };

test('a task in the network of its group finds the group and its own extra hosts', () => {
  const lines = hostsFile(NETWORK, ['db:10.0.0.7', 'v6:fd00::7']).split('\n');
  expect(lines.slice(1, 3)).toEqual(['127.0.0.1 localhost', '::1 localhost']);
  expect(lines).toEqual(expect.arrayContaining(['172.26.64.4 shop', '10.0.0.7 db', 'fd00::7 v6']));
  expect(() => hostsFile(NETWORK, ['db'])).toThrow('invalid hosts entry "db"');
  expect(() => hostsFile(NETWORK, ['db:host'])).toThrow('invalid IP address "db:host"');
});

test('the dns block of a group becomes a resolver file', () => {
  const dns = { servers: ['10.0.0.2', '10.0.0.3'], searches: ['a.example', 'b.example'], options: ['ndots:2'] };
  expect(resolverText(dns)).toBe(
    'nameserver 10.0.0.2\nnameserver 10.0.0.3\nsearch a.example b.example\noptions ndots:2\n',
  );
});
