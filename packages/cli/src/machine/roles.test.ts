import { expect, test } from '@jest/globals';
import { settingsOf } from '@steppe/setup/internal';
import { chooseRoles } from './roles.js';

const AGENT = settingsOf({}, { name: 'alder', address: '10.0.0.11' });
const MACHINES = {
  bare: { server: undefined, client: undefined },
  first: { server: { ...AGENT, isFirst: true }, client: AGENT },
  client: { server: undefined, client: AGENT },
  server: { server: AGENT, client: undefined },
};

test.each([
  ['bare', 'none', {}, [true, true, false]],
  ['bare', 'other', {}, [false, false, true]],
  ['bare', 'other', { server: true, client: true }, [false, true, true]],
  ['bare', 'other', { 'new-cluster': true, single: true }, [true, true, false]],
  ['client', 'same', { server: true, 'http-port': 4656 }, [false, true, true]],
  ['first', 'same', {}, [true, true, true]],
  ['server', 'same', {}, [false, true, false]],
] as const)(
  'a %s machine with the connection %s and %j',
  (machine, connection, flags, [isFirst, isServer, isClient]) => {
    expect(chooseRoles(flags, MACHINES[machine], connection)).toEqual({ isFirst, isServer, isClient });
  },
);

test.each([
  ['client', 'same', { server: true }, '-http-port=4656'],
  ['first', 'other', {}, 'another cluster'],
  ['server', 'none', {}, 'cannot found one'],
  ['bare', 'other', { single: true }, '-single is for the first server'],
  ['bare', 'other', { 'rpc-port': 1 }, 'needs -server'],
  ['bare', 'none', { 'node-pool': 'gpu' }, '-node-pool is for a client'],
  ['bare', 'none', { 'new-machine': true }, '-new-machine is for a machine that joins'],
] as const)('a %s machine with the connection %s and %j is refused', (machine, connection, flags, message) => {
  expect(() => chooseRoles(flags, MACHINES[machine], connection)).toThrow(message);
});
