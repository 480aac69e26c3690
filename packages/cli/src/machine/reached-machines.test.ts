import { describe, expect, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import type { CliIo } from '../shared/cli-io.js';
import type { RegionMachine } from './inventory.js';
import type { Machine } from './machines.js';
import { checkAccess } from './removal-rules.js';
import { removalSteps } from './removal-steps.js';
import { selectMachines } from './upgrade-targets.js';

const io = { writeError: () => undefined } as unknown as CliIo;
const agent = (id: string) => ({ id, name: id, state: 'ready' as const, version: '', address: '', outerAddress: '' });
const server = (name: string): RegionMachine => ({
  name,
  server: { ...agent(name), member: name, isVoter: true },
  client: undefined,
  record: undefined,
});
const client = (name: string): RegionMachine => ({ name, server: undefined, client: agent(name), record: undefined });
const login = (destination: string, facts: object): Machine =>
  ({ destination, facts: { serverId: '', nodeId: '', ...facts } }) as Machine;

describe('an upgrade', () => {
  const [a, b] = [login('root@a', { serverId: 'a' }), login('root@b', { nodeId: 'b' })];
  const select = (reached: readonly Machine[], { isForced = false, ofClient = 'root@b', failed = 'root@b' } = {}) => {
    const expected = new Map([
      [server('a'), 'root@a'],
      [client('b'), ofClient || undefined],
    ]);
    const failures = new Map(failed === '' ? [] : [[failed, 'No route.']]);
    return selectMachines({ destinations: [], expected }, { reached, failures }, { isForced, io });
  };

  test('goes on without a client, and without a server only by force', () => {
    expect(select([a])).toEqual({ machines: [a], missed: ['b'] });
    expect(() => select([b], { failed: 'root@a' })).toThrow('steppe machine remove a');
    expect(select([b], { failed: 'root@a', isForced: true })).toEqual({ machines: [b], missed: ['a'] });
  });

  test('of named destinations changes nothing unless it reaches all of them', () => {
    const selectNamed = (failures: ReadonlyMap<string, string>) =>
      selectMachines({ destinations: [] }, { reached: [a], failures }, { isForced: false, io });
    expect(selectNamed(new Map())).toEqual({ machines: [a], missed: [] });
    expect(() => selectNamed(new Map([['root@b', 'No route.']]))).toThrow('Nothing was changed');
  });

  test('leaves another machine at a destination alone', () => {
    expect(select([a, login('root@b', { nodeId: 'other' })], { failed: '' })).toEqual({ machines: [a], missed: ['b'] });
  });

  test('fails for an old destination only if a machine of the region is missing', () => {
    expect(select([a, b], { ofClient: '', failed: 'root@gone' })).toEqual({ machines: [a, b], missed: [] });
    expect(select([a], { ofClient: '', failed: 'root@gone' }).missed).toEqual(['b']);
    expect(select([a], { ofClient: '', failed: '' }).missed).toEqual([]);
  });
});

test('a removal stops the client before the server, and forces only an agent that is down', () => {
  const target = { ...server('a'), client: { ...agent('a'), state: 'down' as const } };
  const machine = login('root@a', { server: {}, client: {} });
  const succession = { before: [], after: [] };
  expect(removalSteps({ target, machine, client: {} as ApiClient, io, succession }).map(({ text }) => text)).toEqual([
    'run `steppe leave -role=client -uninstall -force` on root@a, which keeps its data',
    'evict its node, which ends its access for good',
    'run `steppe leave -role=server -uninstall` on root@a, which keeps its data',
    'mark its server as left in gossip',
  ]);
});

test('a removal stops no agent but those of its machine', () => {
  const target = { ...server('a'), client: agent('b') };
  const own = login('root@a', { serverId: 'a', nodeId: 'b' });
  expect(checkAccess(own, target)).toBe(own);
  for (const facts of [{}, { serverId: 'new' }, { serverId: 'a', nodeId: 'new' }])
    expect(checkAccess(login('root@a', facts), target)).toBe('root@a does not have its agents.');
});
