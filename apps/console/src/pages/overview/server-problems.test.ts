import { expect, test } from '@jest/globals';
import type { AgentMember } from '@steppe/api';
import { serverProblems } from './server-problems.js';

const causesWith = (...statuses: readonly string[]): readonly string[] =>
  serverProblems({
    members: statuses.map(
      (Status, at) => ({ Name: `s${at}`, Status, Tags: { expect: '3' } }) as unknown as AgentMember,
    ),
  }).map(({ cause }) => cause);

test('a server that was forced to leave is missed until another replaces it', () => {
  expect(causesWith('alive', 'alive', 'left')).toEqual(['It has 2 of the 3 servers of bootstrap_expect']);
  expect(causesWith('alive', 'alive', 'left', 'alive')).toEqual([]);
});
