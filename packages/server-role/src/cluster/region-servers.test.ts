import { describe, expect, test } from '@jest/globals';
import type { Member } from '@steppe/domain';
import { ServerChanges } from '@steppe/region-api/internal';
import type { Leadership, StoragePeer, StoragePeers } from '@steppe/state';
import { RegionServers } from './region-servers.js';

const memberOf = (id: string, changes: Partial<Member> = {}): Member => ({
  name: `${id}.global`,
  address: `10.0.0.${id.charCodeAt(0)}`,
  port: 4648,
  status: 'alive',
  tags: { role: 'nomad', region: 'global', id, port: '4647', build: '2.0.6+steppe.0.1.0' },
  protocol: { min: 1, max: 5, current: 2 },
  delegate: { min: 2, max: 5, current: 4 },
  ...changes,
});
const addressOf = (id: string): string => `10.0.0.${id.charCodeAt(0)}:4647`;

interface Scene {
  readonly members: readonly Member[];
  /** Servers that announce themselves in the shared storage. */
  readonly announced?: readonly string[];
  /** Servers that make up the storage. */
  readonly stored?: readonly StoragePeer[];
  readonly canTransfer?: boolean;
  /** Servers that do not respond. */
  readonly silent?: readonly string[];
}

function sceneOf({ members, announced = [], stored, canTransfer = true, silent = [] }: Scene) {
  const done: string[] = [];
  const leadership: Leadership = {
    isLeader: true,
    leader: () => ({ id: 'a', rpcAddress: addressOf('a') }),
    peers: () => announced.map(addressOf),
    term: 1,
    onDidChange: () => () => undefined,
    ...(canTransfer ? { transfer: async (id?: string) => void done.push(`transfer to ${id}`) } : {}),
  };
  const storagePeers: StoragePeers | undefined =
    stored === undefined
      ? undefined
      : { list: async () => stored, remove: async (id) => void done.push(`remove ${id}`) };
  const servers = new RegionServers({
    identity: { region: 'global' },
    membership: { members: () => members },
    leadership,
    storagePeers,
  });
  const ping = async (address: string) => {
    if (silent.some((id) => addressOf(id) === address)) throw new Error('connection refused');
  };
  return { servers, changes: new ServerChanges({ servers, leadership, storagePeers, ping }), done };
}

const voter = (serverId: string): StoragePeer => ({ serverId, isVoter: true });

describe('the servers of a region', () => {
  test('are those that announce themselves in a shared storage', async () => {
    const other = memberOf('e', { tags: { ...memberOf('e').tags, region: 'east' } });
    const members = [memberOf('a'), memberOf('b'), memberOf('c', { status: 'failed' }), memberOf('d'), other];
    const { servers } = sceneOf({ members, announced: ['a', 'b', 'x'] });
    expect(await servers.list()).toEqual([
      expect.objectContaining({ id: 'a', name: 'a.global', address: addressOf('a'), isLeader: true, isVoter: true }),
      expect.objectContaining({ id: 'b', isLeader: false, isVoter: true, status: 'alive' }),
      expect.objectContaining({ id: addressOf('x'), name: undefined, address: addressOf('x'), status: 'none' }),
    ]);
    // `c` has failed, and `d` does not reach the storage.
    expect((await servers.listAll()).slice(3)).toEqual([
      expect.objectContaining({ id: 'd', status: 'alive', isVoter: false }),
      expect.objectContaining({ id: 'c', status: 'failed', isVoter: false }),
    ]);
  });

  test('are those that make up the storage, also when they have failed or are unknown', async () => {
    const members = [memberOf('a'), memberOf('b', { status: 'failed' }), memberOf('d', { status: 'failed' })];
    const stored = [voter('a'), voter('b'), { serverId: 'c', isVoter: false }];
    const { servers } = sceneOf({ members, stored });
    expect(await servers.listAll()).toEqual([
      expect.objectContaining({ id: 'a', isLeader: true, isVoter: true }),
      expect.objectContaining({ id: 'b', isVoter: true, status: 'failed', address: addressOf('b') }),
      { id: 'c', name: undefined, address: '', status: 'none', version: '', isLeader: false, isVoter: false },
    ]);
  });

  test('keep their last name and address, unless a successor has them', async () => {
    const absent = (id: string): StoragePeer => ({
      ...voter(`old-${id}`),
      lastSeen: { name: `${id}.global`, address: addressOf(id) },
    });
    const { servers } = sceneOf({ members: [memberOf('a')], stored: ['a', 'b'].map(absent) });
    expect(await servers.list()).toMatchObject([
      { name: 'a.global (replaced)', address: '' },
      { name: 'b.global', address: addressOf('b'), status: 'none' },
    ]);
  });

  test('have the names of their alive members, not earlier ones', async () => {
    const members = [memberOf('a', { name: 'old.global', status: 'failed' }), memberOf('a')];
    const { servers } = sceneOf({ members, announced: ['a'], canTransfer: false });
    expect((await servers.listAll()).map(({ name }) => name)).toEqual(['a.global']);
  });
});

describe('leadership', () => {
  const members = ['a', 'b', 'c'].map((id) => memberOf(id));

  test('is handed to a server with an id or an address', async () => {
    const { changes, done } = sceneOf({ members, announced: ['a', 'b', 'c'] });
    expect(await changes.transfer({ by: 'id', value: 'b' })).toMatchObject({ from: { id: 'a' }, to: { id: 'b' } });
    await changes.transfer({ by: 'address', value: addressOf('c') });
    const { from, to } = await changes.transfer({ by: 'id', value: 'a' });
    expect(from).toBe(to);
    expect(done).toEqual(['transfer to b', 'transfer to c']);
  });

  test('stays where it is if the other server is unknown, does not answer, or still copies the state', async () => {
    const stored = [voter('a'), voter('b'), { serverId: 'c', isVoter: false }];
    const { changes, done } = sceneOf({ members, stored, silent: ['b'] });
    await expect(changes.transfer({ by: 'id', value: 'x' })).rejects.toMatchObject({ code: 'SUCCESSOR_UNKNOWN' });
    await expect(changes.transfer({ by: 'id', value: 'b' })).rejects.toThrow('connection refused');
    await expect(changes.transfer({ by: 'id', value: 'c' })).rejects.toThrow('it has not copied the state yet');
    expect(done).toEqual([]);
  });
});

describe('a server', () => {
  test('is removed from a storage that is made up of the servers', async () => {
    const { changes, done } = sceneOf({ members: [memberOf('a')], stored: [voter('a'), voter('b')] });
    await changes.remove('b');
    await expect(changes.remove('c')).rejects.toMatchObject({ code: 'PEER_UNKNOWN' });
    expect(done).toEqual(['remove b']);
  });

  test('is not removed from a shared storage while it runs', async () => {
    const { changes } = sceneOf({ members: [memberOf('a'), memberOf('b')], announced: ['a', 'b'] });
    await expect(changes.remove('b')).rejects.toThrow('server "b" is running: it is removed when it stops');
  });
});
