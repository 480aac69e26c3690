import { expect, test } from '@jest/globals';
import type { AgentMember, NodeListStub, OperatorHealthReply } from '@steppe/api';
import { nodeProblem, type NodeDetails } from './node-problems.js';
import { shownOf, type Problem } from './problem.js';
import { serverProblems } from './server-problems.js';

const many = (count: number, kind: Problem['kind'], status: Problem['status']): readonly Problem[] =>
  Array.from({ length: count }, (_, at) => ({
    kind,
    status,
    key: `${at}`,
    subject: '',
    href: '',
    cause: '',
    sinceMs: 0,
  }));

test('the worst come first, but one kind does not hide the others', () => {
  const problems = [...many(3, 'job', 'degraded'), ...many(1, 'job', 'failing'), ...many(40, 'node', 'down')];
  expect(shownOf(problems).map(({ status }) => status)).toEqual([
    ...Array<string>(6).fill('down'),
    'failing',
    'degraded',
  ]);
});

const NODE = { Status: 'ready', StatusDescription: '', SchedulingEligibility: 'eligible', Drivers: {} };
const INELIGIBLE = { SchedulingEligibility: 'ineligible', LastDrain: { Meta: { message: 'new disk' } } };
const DRAINING = { ...INELIGIBLE, Drain: true };
const driver = (Detected: boolean) => ({
  Drivers: { docker: { Detected, Healthy: false, HealthDescription: 'Gone' } },
});
const drain = (ForceDeadline: string) => ({ DrainStrategy: { ForceDeadline } });

test.each<[object, object | undefined, object | undefined]>([
  [driver(false), undefined, undefined],
  [{ Status: 'initializing' }, undefined, undefined],
  [
    { Status: 'initializing', StatusDescription: 'no memory' },
    undefined,
    { cause: 'It gets no allocations: no memory' },
  ],
  [driver(true), undefined, { status: 'unhealthy', cause: 'Its driver docker is unhealthy: Gone' }],
  [{ ...DRAINING, Status: 'down' }, { StatusUpdatedAt: 7 }, { status: 'down', sinceMs: 7_000 }],
  [DRAINING, drain('1970-01-01T00:00:09Z'), { cause: 'It is draining: new disk', deadlineMs: 9_000 }],
  [
    DRAINING,
    drain('0001-01-01T00:00:00Z'),
    { cause: 'It is draining without a deadline: new disk', deadlineMs: undefined },
  ],
  [INELIGIBLE, undefined, { status: 'ineligible', sinceMs: 0 }],
  [
    INELIGIBLE,
    { Events: [{ Message: 'Node drain complete', Subsystem: 'Drain' }] },
    { cause: 'Node drain complete: new disk' },
  ],
])('the problem of the node %j', (node, details, expected) => {
  expect(nodeProblem({ ...NODE, ...node } as NodeListStub, details as NodeDetails | undefined)).toEqual(
    expected && expect.objectContaining({ ...expected }),
  );
});

test('servers: gossip overrules autopilot, and each warning is listed once', () => {
  const peer = { Healthy: true, SerfStatus: 'alive', LastIndex: 900, LastContact: '12.345s' };
  const clock = 'the clock of server a is 9s behind';
  const certificate = { ok: true, message: 'the certificate expires' };
  const Servers = [
    { ...peer, Name: 'a', Leader: true },
    { ...peer, Name: 'b' },
    { ...peer, Name: 'c', Healthy: false, LastIndex: 400 },
  ];
  const problems = serverProblems({
    autopilot: { Servers, ClockWarnings: [clock] } as unknown as OperatorHealthReply,
    members: ['b', 'removed'].map((Name) => ({ Name, Status: 'failed' }) as AgentMember),
    agent: { server: certificate, client: certificate },
  });
  expect(problems.map(({ status, subject }) => `${status} ${subject}`)).toEqual([
    'failed b',
    'unhealthy c',
    'failed removed',
    'warning The region',
    'warning This agent',
  ]);
  expect(problems[1]?.cause).toBe(
    'It does not keep up with the leader: its last contact was 12s ago, and its index is 500 behind',
  );
});
