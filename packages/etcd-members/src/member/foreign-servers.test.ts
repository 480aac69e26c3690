import { expect, test } from '@jest/globals';
import type { Holdings } from './bootstrap.js';
import { describeForeign } from './foreign-servers.js';

const [EMPTY, SMALL, LARGE] = [
  { nodes: 0, jobs: 0 },
  { nodes: 0, jobs: 1 },
  { nodes: 90, jobs: 50 },
];

test.each([
  [EMPTY, SMALL, 'stop this server', false],
  [SMALL, EMPTY, 'it is the newcomer', true],
  [SMALL, LARGE, 'delete nothing', true],
  [EMPTY, EMPTY, 'delete nothing', true],
  [EMPTY, undefined, 'delete nothing', true],
  [undefined, LARGE, 'delete nothing', true],
])('a server with %j says of one with %j: %s', (own: Holdings | undefined, holdings, advice, isWritable) => {
  const cluster = { id: 'other', epoch: 0, isWorking: true, logIndex: 1, holdings };
  const peer = { id: 'b', name: 'b', runsMember: true, report: { expect: 1, cluster } };
  expect(describeForeign(peer, own)).toMatchObject({ message: expect.stringContaining(advice), isWritable });
});
