import { expect, test } from '@jest/globals';
import type { Member } from '@steppe/domain';
import type { RpcPeerIdentity } from '@steppe/rpc';
import { RecordingLogger } from '@steppe/testing';
import { OutdatedServers } from './outdated-servers.js';

const STEP = 'The server old runs Steppe 0.5.0, which is too old: upgrade it to 0.6.0 first';

const member = (id: string, port: string, build: string, status = 'alive'): Member =>
  ({
    name: id,
    address: '10.0.0.1',
    status,
    tags: { role: 'nomad', region: 'global', dc: 'dc1', id, port, build },
  }) as never;

/** @param leaderPort - by default, this server leads */
async function setUp(leaderPort = '0') {
  const members = [
    member('old', '1', '2.0.6+steppe.0.5.0'),
    member('supported', '2', '2.0.6+steppe.0.6.0'),
    member('nomad', '3', '1.9.7'),
    member('failed', '4', '2.0.6+steppe.0.5.0', 'failed'),
  ];
  const listeners: (() => void)[] = [];
  const logger = new RecordingLogger();
  const servers = new OutdatedServers({
    region: 'global',
    membership: { members: () => members, onDidChange: (listener) => (listeners.push(listener), () => undefined) },
    leadership: { isLeader: leaderPort === '0', leader: () => ({ rpcAddress: `10.0.0.1:${leaderPort}` }) as never },
    logger,
  });
  await servers.start();
  const admit = (id: string) =>
    servers.admitCall({ method: 'Any', request: null, peer: { role: 'server', id } as RpcPeerIdentity });
  return { servers, members, logger, admit, notify: () => listeners[0]?.() };
}

test('the leader refuses only a server that is too old, logs it once, and admits it after its upgrade', async () => {
  const { servers, members, logger, admit, notify } = await setUp();
  await expect(admit('old')).rejects.toThrow(STEP);
  expect([admit('supported'), admit('nomad'), servers.check().ok]).toEqual([undefined, undefined, true]);
  notify();
  expect(logger.messages('error')).toHaveLength(1);
  members[0] = member('old', '1', '2.0.6+steppe.0.6.0');
  notify();
  expect(admit('old')).toBeUndefined();
});

test('a server that such a server leads is unhealthy, but answers its calls', async () => {
  const { servers, admit } = await setUp('1');
  expect([servers.check(), admit('old')]).toEqual([{ ok: false, message: STEP, code: 'PEER_TOO_OLD' }, undefined]);
  expect((await setUp('2')).servers.check().ok).toBe(true);
});
