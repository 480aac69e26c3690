import { expect, test } from '@jest/globals';
import type { AgentMember } from '@steppe/api';
import { quorumWarning } from './quorum-warning.js';

const member = (id: string, Status: AgentMember['Status']): AgentMember => {
  const fields: Partial<AgentMember> = { Name: id, Status, Tags: { id, etcd_port: '4649' } };
  return fields as AgentMember;
};

test.each([
  [1, false, 'cannot restore one'],
  [2, true, 'the quorum is 2 of 2 voters, with 2 alive'],
  [3, true, 'no warning'],
])('a failed server beside %i alive ones', (count, hasLeader, text) => {
  const target = member('lost', 'failed');
  const members = [target, ...Array.from({ length: count }, (_, index) => member(`${index}`, 'alive'))];
  expect(
    quorumWarning(target, { members, voters: members.map(({ Name }) => Name), hasLeader }) ?? 'no warning',
  ).toContain(text);
});
