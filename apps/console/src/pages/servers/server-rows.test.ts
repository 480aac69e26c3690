import { expect, test } from '@jest/globals';
import type { AgentMember } from '@steppe/api';
import { serverRows, shortDuration, summaryOf, type ServerFacts } from './server-rows.js';

const addressOf = (index: number): string => `10.0.0.${index}:4647`;

const factsOf = (statuses: readonly string[], more: Partial<ServerFacts> = {}): ServerFacts => ({
  members: statuses.map((Status, index) => {
    const Tags: Record<string, string> = { port: '4647', etcd_port: '4649', expect: '3' };
    return { Name: `s${index}`, Addr: `10.0.0.${index}`, Status, Tags } as AgentMember;
  }),
  leader: addressOf(0),
  active: statuses.flatMap((status, index) => (status === 'alive' ? [addressOf(index)] : [])),
  peers: undefined,
  autopilot: undefined,
  ...more,
});

const statusesOf = (facts: ServerFacts): readonly string[] => serverRows(facts).map(({ status }) => status);
const ALIVE = ['alive', 'alive', 'alive'];

test('three healthy servers tolerate one failure', () => {
  expect(summaryOf(factsOf(ALIVE))).toMatchObject({ status: 'healthy', working: 3, needed: 2, tolerance: 1 });
  expect(serverRows(factsOf(ALIVE))[0]?.role).toBe('leader');
  expect(summaryOf(factsOf([...ALIVE, 'left']))).toMatchObject({ status: 'healthy', total: 3 });
});

test('a stopped server is not healthy, although gossip has not noticed', () => {
  const facts = factsOf(ALIVE, { active: [addressOf(0), addressOf(1)] });
  expect(statusesOf(facts)).toEqual(['healthy', 'healthy', 'unhealthy']);
  expect(summaryOf(facts)).toMatchObject({ status: 'degraded', tolerance: 0 });
  expect(summaryOf({ ...facts, active: [addressOf(0)] }).status).toBe('quorum at risk');
});

test('a region with fewer servers than expected needs attention', () => {
  expect(summaryOf(factsOf(['alive', 'alive'])).status).toBe('degraded');
});

test('no server is healthy without a leader', () => {
  const lost = factsOf(['alive', 'failed', 'failed'], { leader: '' });
  expect(statusesOf(lost)).toEqual(['alive', 'failed', 'failed']);
  expect(summaryOf(lost)).toMatchObject({ status: 'no quorum', working: 1, tolerance: undefined });
  expect(summaryOf(factsOf(ALIVE, { leader: '' })).status).toBe('no leader');
  expect(serverRows(factsOf(ALIVE, { leader: undefined })).map(({ tone }) => tone)).not.toContain('success');
});

test('lists a voter that gossip has forgotten', () => {
  const peers = ['s0', 's1', '(unknown)'].map((Node, index) => ({ Node, ID: `x${index}`, Address: '', Voter: true }));
  const facts = factsOf(['alive', 'alive'], { peers });
  expect(serverRows(facts)[2]).toMatchObject({ name: 'x2', status: 'failed', peerId: 'x2' });
  expect(summaryOf(facts)).toMatchObject({ status: 'degraded', total: 3, tolerance: 0 });
});

test.each([
  ['31.376844ms', '31 ms'],
  ['8.04s', '8 s'],
  ['1h2m3.5s', '1 h 2 m 3 s'],
  ['912.5µs', '< 1 ms'],
  ['0s', '0 s'],
])('shortens %s', (text, short) => expect(shortDuration(text)).toBe(short));
