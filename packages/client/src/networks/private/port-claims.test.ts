import { expect, test } from '@jest/globals';
import type { AllocatedPort } from '@steppe/domain';
import { claimPorts, closedPorts, type PublicPort } from './port-claims.js';

const [OWN, OTHER] = ['10.0.0.1', '10.0.0.2'];
const PORT = { label: 'db', value: 5432, hostIp: OWN } as AllocatedPort;
const NOBODY = { sockets: [], publicPorts: [], sshPorts: new Set([22]) };
const CLAIM = { ports: [5432], except: [] };
const publicPort = (value: number, hostIp: string, isOfIngress = false): PublicPort => ({ value, hostIp, isOfIngress });

test.each(['0.0.0.0', '::', OWN])('the port of a program that listens on %s cannot be claimed', (host) => {
  expect(() => claimPorts([PORT], { ...NOBODY, sockets: [{ host, port: 5432 }] })).toThrow('another program');
});

test('the users of other ports neither prevent a claim nor get an exception', () => {
  const neighbours = { sockets: [{ host: OWN, port: 80 }], publicPorts: [publicPort(443, OWN, true)] };
  expect(claimPorts([PORT], { ...NOBODY, ...neighbours })).toEqual(CLAIM);
});

test('a claim stores exceptions for programs, but not for allocations, which may end earlier', () => {
  const sockets = [OTHER, '10.0.0.3'].map((host) => ({ host, port: 5432 }));
  const publicPorts = [publicPort(5432, OTHER), publicPort(80, '10.0.0.3')];
  expect(claimPorts([PORT], { ...NOBODY, sockets, publicPorts }).except).toEqual([{ address: '10.0.0.3', port: 5432 }]);
});

test('a port of the ingress is never closed', () => {
  const table = closedPorts([{ ports: [443, 5432], except: [] }], [], [publicPort(443, OWN, true)]);
  expect(table).toEqual({ tcp: [5432], udp: [5432], except: [], inner: [] });
});

test('an exception never opens a private port on its own address', () => {
  const held = [PORT, { ...PORT, value: 6379, hostIp: OTHER }];
  const claim = { ...CLAIM, except: [{ address: OWN, port: 5432 }] };
  const { except } = closedPorts([claim], held, [publicPort(5432, OWN), publicPort(5432, OTHER), publicPort(80, OWN)]);
  expect(except).toEqual([{ address: OTHER, port: 5432 }]);
});

test('only private ports are closed inside the network of a task', () => {
  const [ofPrivate, ofPublic] = [5432, 80].map((of) => ({ address: '172.26.64.2', port: of, of }));
  expect(closedPorts([{ ...CLAIM, inner: { db: [ofPrivate!, ofPublic!] } }], [], []).inner).toEqual([ofPrivate]);
});
