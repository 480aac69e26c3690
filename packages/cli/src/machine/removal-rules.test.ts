import { expect, test } from '@jest/globals';
import type { RegionMachine, Server } from './inventory.js';
import type { Machine } from './machines.js';
import { checkAccess, checkQuorum } from './removal-rules.js';

type Kind = 'up' | 'down' | 'left' | 'learner' | 'lost learner';

const STATES = { up: 'ready', down: 'down', left: 'left', learner: 'ready', 'lost learner': 'down' } as const;

function checkRemoval(...kinds: readonly Kind[]): readonly string[] {
  const servers = kinds.map(
    (kind, index) => ({ name: `s${index}`, state: STATES[kind], isVoter: !kind.includes('learner') }) as Server,
  );
  const inventory = [...servers, undefined].map((server) => ({ server }) as RegionMachine);
  return checkQuorum(servers[0]!, inventory);
}

test.each<[string, Kind[]]>([
  ['last working server', ['up', 'down', 'left']],
  ['last working server', ['learner', 'down']],
  ['remove these first: s2.', ['up', 'up', 'down']],
  ['remove these first: s2.', ['up', 'up', 'left']],
  ['remove these first: s2.', ['up', 'up', 'down', 'learner']],
  ['remove these first: s3, s4.', ['down', 'up', 'up', 'down', 'down']],
  ['Wait until the new servers have a vote', ['up', 'learner']],
])('the first server is kept with "%s" among %j', (text, kinds) => {
  expect(() => checkRemoval(...kinds)).toThrow(text);
});

test.each<[string, Kind[]]>([
  ['if s1 fails', ['up', 'up', 'lost learner']],
  ['if one of s1, s2 fails', ['up', 'up', 'up', 'down']],
  ['if one of s1, s2, s3 fails', ['up', 'up', 'up', 'up', 'down']],
])('a removal warns that the region stops "%s" among %j', (text, kinds) => {
  expect(checkRemoval(...kinds)).toEqual([expect.stringContaining(text)]);
});

test('a server without a vote, or one of four, is removed without a warning', () => {
  expect(checkRemoval('learner', 'up', 'down')).toEqual([]);
  expect(checkRemoval('up', 'up', 'up', 'up')).toEqual([]);
});

test('a login is used only if it has no other agent, and Steppe was installed over SSH', () => {
  const both = { server: { id: 'a' }, client: { id: 'b' } } as RegionMachine;
  const login = (facts: object) =>
    ({ destination: 'host', facts: { serverId: '', nodeId: '', current: 'v', ...facts } }) as Machine;
  for (const own of [login({ serverId: 'a' }), login({ nodeId: 'b' })]) expect(checkAccess(own, both)).toBe(own);
  const server = login({ serverId: 'a', nodeId: 'b' });
  expect(checkAccess(server, { ...both, server: undefined })).toBe(server);
  expect(checkAccess(server, { ...both, client: undefined })).toBe(server);
  expect(checkAccess(login({ serverId: 'new', nodeId: 'b' }), both)).toBe('host does not have its agents.');
  expect(checkAccess(login({ serverId: 'a', current: '' }), both)).toContain('by other means');
});
