import { describe, expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import { nextChange, type MembershipRules, type MemberView, type ServerView } from './next-change.js';

const RULES: MembershipRules = { cleanupDeadServers: true, minQuorum: 0, stabilizationMs: 10_000 };
const member = (serverId: string, more: Partial<MemberView> = {}): MemberView => ({
  id: BigInt(serverId.charCodeAt(0)),
  serverId,
  isLearner: false,
  hasStarted: true,
  isHealthy: true,
  isLeading: false,
  fragmentation: 0,
  ...more,
});
const server = (id: string, more: Partial<ServerView> = {}): ServerView => ({
  id,
  status: 'alive',
  isLeader: false,
  sinceMs: 60_000,
  runsMember: true,
  isBlank: false,
  ...more,
});
const learner = { isLearner: true };
const dead = { isHealthy: false };
const failed = { status: 'failed' } as const;

/** The change as a string, such as `remove c`. */
const change = (
  members: readonly MemberView[],
  servers: readonly ServerView[],
  rules: Partial<MembershipRules> = {},
) => {
  const next = nextChange(members, servers, { ...RULES, ...rules });
  if (next?.kind === 'move-leader') return `let ${next.successor.serverId} lead instead of ${next.member.serverId}`;
  return next && `${next.kind} ${next.kind === 'add' ? next.serverId : next.member.serverId}`;
};

describe('the next change of the members', () => {
  const three = ['a', 'b', 'c'].map((id) => member(id));
  const servers = ['a', 'b', 'c'].map((id) => server(id));
  const [a, b, c] = three as [MemberView, MemberView, MemberView];
  const [sa, sb, sc] = servers as [ServerView, ServerView, ServerView];

  test.each([
    ['is none if all servers are members', three, servers, undefined],
    ['adds a new server', three, [...servers, server('d', { isBlank: true, sinceMs: 0 })], 'add d'],
    ['adds no server that runs no member', three, [...servers, server('d', { runsMember: false })], undefined],
    [
      'waits while there is a learner',
      [...three, member('d', learner)],
      [...servers, server('d', { sinceMs: 0 }), server('e')],
      undefined,
    ],
    [
      'promotes a learner that has been alive long enough',
      [...three, member('d', learner)],
      [...servers, server('d')],
      'promote d',
    ],
    [
      'promotes no learner that does not answer',
      [...three, member('d', { ...learner, ...dead })],
      [...servers, server('d')],
      undefined,
    ],
    ['removes a server that has left', three, [sa, sb, server('c', { status: 'left' })], 'remove c'],
    ['removes one of two servers', [a, b], [sa, server('b', { status: 'left' })], 'remove b'],
    [
      'keeps a server that has left if it is needed',
      [a, member('b', dead), c],
      [sa, sb, server('c', { status: 'left' })],
      undefined,
    ],
    ['keeps a failed server, which may return', [a, b, member('c', dead)], [sa, sb, server('c', failed)], undefined],
    [
      'removes a failed server before it adds another one',
      [a, b, member('c', dead)],
      [sa, sb, server('c', failed), server('d')],
      'remove c',
    ],
    [
      'waits until it is clear that a server has failed',
      [a, b, member('c', dead)],
      [sa, sb, server('c', { ...failed, sinceMs: 0 })],
      undefined,
    ],
    [
      'removes a failed server if a fourth one has taken its place',
      [a, b, member('c', dead), member('d')],
      [sa, sb, server('c', failed), server('d')],
      'remove c',
    ],
    [
      'removes a failed server if a learner takes its place',
      [a, b, member('c', dead), member('d', learner)],
      [sa, sb, server('c', failed), server('d')],
      'remove c',
    ],
    [
      'lets no member lead whose agent has failed',
      [a, b, member('c', { isLeading: true })],
      [server('a', { isLeader: true }), sb, server('c', failed)],
      'let b lead instead of c',
    ],
    [
      "lets another member lead than that of the region's leader",
      [member('a', { isLeading: true }), b, c],
      [server('a', { isLeader: true }), server('b', failed), sc],
      'let c lead instead of a',
    ],
    [
      'lets one server lead both if there is no other',
      [member('a', { isLeading: true }), member('b', dead)],
      [server('a', { isLeader: true }), sb],
      undefined,
    ],
    [
      'changes nothing if two servers lead',
      [a, member('b', { isLeading: true }), c],
      [server('a', { isLeader: true }), sb, sc],
      undefined,
    ],
    [
      'defragments one member after another',
      [a, member('b', { fragmentation: 0.6 }), member('c', { fragmentation: 0.9 })],
      servers,
      'defragment b',
    ],
    [
      'defragments no member that the others need',
      [a, member('b', { fragmentation: 0.6 }), member('c', dead)],
      servers,
      undefined,
    ],
    ['removes a failed learner', [...three, member('d', learner)], [...servers, server('d', failed)], 'remove d'],
    [
      'removes the member of a server that has lost its data',
      three,
      [sa, sb, server('c', { isBlank: true })],
      'remove c',
    ],
    [
      'keeps a member that has never been started',
      [...three, member('d', { ...learner, ...dead, hasStarted: false })],
      [...servers, server('d', { isBlank: true })],
      undefined,
    ],
    ['never removes the last member', [a], [server('a', { status: 'left' }), sc], 'add c'],
  ])('%s', (_, members, known, expected) => {
    expect(change(members, known)).toBe(expected);
  });

  test('respects the settings of the region', () => {
    const known = [sa, sb, server('c', failed), server('d')];
    expect(change([a, b, member('c', dead)], known, { cleanupDeadServers: false })).toBe('add d');
    expect(change([a, b, member('c', dead)], known, { minQuorum: 3 })).toBe('add d');
  });
});

test('random servers that come, go and fail never cost the quorum, and end as members', () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const random = new SeededRandom(seed);
    const servers = new Map<string, ServerView>([['a', server('a')]]);
    let members: MemberView[] = [member('a')];
    const step = (): boolean => {
      const next = nextChange(members, [...servers.values()], { ...RULES, stabilizationMs: 0 });
      if (next?.kind === 'add') members.push(member(next.serverId, learner));
      else if (next?.kind === 'remove') members = members.filter(({ serverId }) => serverId !== next.member.serverId);
      else if (next !== undefined) {
        members = members.map((each) =>
          each.serverId === next.member.serverId ? { ...each, isLearner: false } : each,
        );
      }
      const voters = members.filter(({ isLearner }) => !isLearner);
      if (next !== undefined)
        expect(voters.filter(({ isHealthy }) => isHealthy).length).toBeGreaterThan(voters.length / 2);
      return next !== undefined;
    };
    for (let event = 0; event < 30; event += 1) {
      const alive = [...servers.values()].filter(({ status }) => status === 'alive');
      const voters = members.filter(({ isLearner }) => !isLearner);
      const healthy = voters.filter(({ isHealthy }) => isHealthy).length;
      const victim = alive[Math.floor(random.next() * alive.length)];
      const isSafe = (healthy - 1) * 2 > voters.length;
      if (alive.length < 5 && random.next() < 0.5) {
        const id = String.fromCharCode(98 + event);
        servers.set(id, server(id));
      } else if (victim !== undefined && isSafe) {
        const status = random.next() < 0.5 ? 'left' : 'failed';
        servers.set(victim.id, { ...victim, status });
        if (status === 'failed') {
          members = members.map((each) => (each.serverId === victim.id ? { ...each, isHealthy: false } : each));
        }
      }
      if (random.next() < 0.7) step();
    }
    for (let left = 100; step(); left -= 1) expect(left).toBeGreaterThan(0);
    const alive = [...servers.values()].filter(({ status }) => status === 'alive').map(({ id }) => id);
    expect(members.filter(({ isLearner }) => !isLearner).map(({ serverId }) => serverId)).toEqual(
      expect.arrayContaining(alive),
    );
  }
});
