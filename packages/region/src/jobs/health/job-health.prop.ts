import { describe, expect, test } from '@jest/globals';
import {
  JOB_WIRE,
  TASK_EVENT_WIRE,
  TASK_STATE_WIRE,
  type Allocation,
  type Deployment,
  type Evaluation,
  type Job,
  type TaskEvent,
} from '@steppe/domain';
import { ALLOC_METRIC_WIRE, checkDetails, DEPLOYMENT_WIRE } from '@steppe/domain/internal';
import { runSync } from '@steppe/runtime/internal';
import fc from 'fast-check';
import { allocationRow, evaluationRow } from '../../testing/job-rows-of.js';
import { jobHealth, parentHealth, type JobFacts } from './job-health.js';

const MINUTE = 60_000;
const NOW = 1_000 * MINUTE;

const jobOf = (changes: Partial<Job> = {}, Count = 2): Job => ({
  ...JOB_WIRE.decode(
    { ID: 'web', Type: 'service', Status: 'running', Version: 1, TaskGroups: [{ Name: 'front', Count }] },
    'Job',
  ),
  ...changes,
});
const assess = (facts: Partial<JobFacts>) =>
  runSync(
    jobHealth({
      job: jobOf(),
      allocations: [],
      evaluations: [],
      deployments: [],
      missingNodes: () => undefined,
      nowMs: NOW,
      ...facts,
    }),
  );

const event = (type: string, timeMs: number, displayMessage = '', details = {}): TaskEvent => ({
  ...TASK_EVENT_WIRE.empty,
  type,
  timeMs,
  displayMessage,
  details,
});
const exit = (timeMs: number): TaskEvent => event('Terminated', timeMs, 'Exit Code: 3\u001b', { exit_code: '3' });
const withEvents = (state: string, events: readonly TaskEvent[]): Partial<Allocation> => {
  const startedAtMs = events.findLast(({ type }) => type === 'Started')?.timeMs ?? 0;
  const restarts = events.filter(({ type }) => type === 'Restarting').length;
  return {
    modifyTimeMs: NOW,
    taskStates: { main: { ...TASK_STATE_WIRE.empty, state, events, startedAtMs, restarts } },
  };
};
const restarted = (minutesAgo: readonly number[], signal?: string): Partial<Allocation> =>
  withEvents(
    'running',
    minutesAgo
      .map((ago) => NOW - ago * MINUTE)
      .flatMap((at) => [
        ...(signal === undefined ? [] : [event('Restart Signaled', at, signal)]),
        exit(at),
        event('Restarting', at),
        event('Started', at),
      ]),
  );

const CHECK = checkDetails({ name: 'up', service: 'web', result: 'HTTP 503' }, 0);
const STARTED = event('Started', NOW - 9 * MINUTE);
const FAILING = event('Check Failing', NOW, '', CHECK);
const LATE = event('Alloc Unhealthy', NOW, 'Services not healthy by deadline: web', CHECK);
const unhealthy = (...events: readonly TaskEvent[]): Partial<Allocation> => ({
  jobVersion: 0,
  deploymentId: 'failed',
  deploymentStatus: { healthy: false, timestampMs: NOW, canary: false, modifyIndex: 0 },
  ...withEvents('running', [STARTED, ...events]),
});
const EXCEEDED = 'allocation exceeded max_run_duration';

const STOPPED_CANARY = { deploymentId: 'reverted', desiredStatus: 'stop', jobModifyIndex: -1 } as const;

const REPLACED_OFTEN: Partial<Allocation> = {
  rescheduleTracker: {
    lastReschedule: 'ok',
    events: [2, 1].map((ago) => ({
      rescheduleTimeMs: NOW - ago * MINUTE,
      previousAllocId: '',
      previousNodeId: '',
      delayMs: 0,
    })),
  },
};

const KINDS = {
  crashedCanary: { ...withEvents('dead', [exit(NOW)]), ...STOPPED_CANARY, clientStatus: 'failed' },
  neverPassingCanary: { ...unhealthy(FAILING, LATE), ...STOPPED_CANARY, clientStatus: 'complete' },
  innocentCanary: { ...unhealthy(), ...STOPPED_CANARY, clientStatus: 'complete' },
  neverPassing: unhealthy(FAILING, LATE),
  slow: unhealthy(FAILING, LATE, event('Check Passing', NOW, '', CHECK)),
  slowWithoutNotice: unhealthy(LATE),
  failingAndMissing: {
    jobVersion: 0,
    ...withEvents('running', [STARTED, FAILING, event('Template', NOW, 'Missing: nomad.var.block(db)')]),
  },
  timedOut: { clientStatus: 'complete', ...withEvents('dead', [STARTED, event('Killing', NOW, EXCEEDED)]) },
  timedOutEarly: { clientStatus: 'complete', clientDescription: EXCEEDED },
  up: {},
  looping: restarted([4, 2]),
  recovering: restarted([2.5, 2]),
  recovered: restarted([7, 6]),
  restartedOnce: restarted([0.5]),
  restartedByUser: restarted([3, 2], 'User requested task to restart'),
  restartedByCheck: restarted([4, 2], 'healthcheck: check "up" unhealthy'),
  replacedOften: REPLACED_OFTEN,
  healthyReplacement: {
    ...REPLACED_OFTEN,
    deploymentStatus: { healthy: true, timestampMs: NOW, canary: false, modifyIndex: 0 },
  },
  starting: { clientStatus: 'pending', createTimeMs: NOW },
  stuck: { clientStatus: 'pending' },
  missing: {
    clientStatus: 'pending',
    ...withEvents('pending', [event('Template', NOW, 'Missing: nomad.var.block(db)')]),
  },
  failed: { clientStatus: 'failed', ...withEvents('dead', [exit(NOW)]) },
  replaced: { clientStatus: 'failed', desiredStatus: 'stop', nextAllocation: 'next' },
  lost: { clientStatus: 'lost', desiredStatus: 'stop' },
  unknown: { clientStatus: 'unknown' },
  complete: { clientStatus: 'complete' },
  old: { jobModifyIndex: -1 },
} satisfies Record<string, Partial<Allocation>>;
type Kind = keyof typeof KINDS;

const rows = (...kinds: readonly Kind[]): readonly Allocation[] =>
  kinds.map((kind, at) => allocationRow(`a${at}`, { nodeId: `n${at}`, ...KINDS[kind] }));
const copies = (allocations: readonly Allocation[]): readonly Allocation[] => allocations.map((each) => ({ ...each }));

const BLOCKED = evaluationRow('blocked', {
  status: 'blocked',
  failedTgAllocs: { front: { ...ALLOC_METRIC_WIRE.empty, dimensionExhausted: { memory: 1 } } },
});
const PENDING = evaluationRow('pending', { status: 'pending', createTimeMs: NOW });
const deployment = (status: string, changes: Partial<Deployment> = {}): Deployment => ({
  ...DEPLOYMENT_WIRE.empty,
  id: status,
  jobVersion: 1,
  status,
  ...changes,
});
const CANARIES = DEPLOYMENT_WIRE.decode(
  { TaskGroups: { front: { DesiredCanaries: 1, HealthyAllocs: 1 } } },
  'Deployment',
).taskGroups;
const REVERTED = deployment('failed', {
  id: 'reverted',
  jobVersion: 0,
  statusDescription: 'Failed - rolling back to job version 0',
});
const ENDED_BATCH = jobOf({ type: 'batch', status: 'dead' });

test.each<[string, string, readonly Kind[], Partial<JobFacts>?]>([
  ['healthy', '2 allocations are running', ['up', 'recovered', 'replaced']],
  ['healthy', 'running', ['up', 'restartedByUser']],
  ['degraded', 'Task "main" of group "front": Keeps restarting: Exit Code: 3', ['up', 'looping']],
  ['degraded', 'Exit Code: 3', ['restartedOnce', 'restartedOnce']],
  ['degraded', 'Kept restarting, and runs again: Exit Code: 3', ['recovering', 'recovering']],
  ['degraded', 'kept failing, and the last replacement runs', ['healthyReplacement', 'healthyReplacement']],
  ['failing', 'Keeps restarting', ['restartedByCheck', 'looping']],
  ['failing', 'keep failing and being replaced', ['replacedOften', 'replacedOften']],
  ['failing', 'Exit Code: 3', ['failed', 'failed']],
  ['failing', 'has 0 of 2 allocations', []],
  ['degraded', 'The node is down', ['up', 'lost']],
  ['degraded', 'disconnected', ['up', 'up', 'unknown']],
  ['degraded', 'pending for over', ['up', 'stuck']],
  ['blocked', 'Missing: nomad.var.block(db)', ['missing', 'missing']],
  ['blocked', 'cannot be placed: memory exhausted', [], { evaluations: [BLOCKED] }],
  ['degraded', 'cannot be placed', ['up'], { evaluations: [BLOCKED] }],
  ['deploying', 'Waits for the scheduler', [], { evaluations: [PENDING] }],
  ['blocked', 'No scheduler', [], { evaluations: [PENDING], nowMs: NOW + 10 * MINUTE }],
  ['deploying', '1 allocation is starting', ['up', 'starting']],
  ['deploying', 'paused', ['up', 'old'], { deployments: [deployment('paused')] }],
  [
    'deploying',
    'wait for promotion',
    ['up', 'old', 'old'],
    { deployments: [deployment('running', { taskGroups: CANARIES })] },
  ],
  ['degraded', 'Version 1 failed to deploy', ['old', 'old'], { deployments: [deployment('failed')] }],
  ['healthy', 'running', ['up', 'up'], { deployments: [deployment('failed')] }],
  ['degraded', 'Version 0 was reverted', ['up', 'up'], { deployments: [REVERTED, deployment('successful')] }],
  ['degraded', 'reverted: Failed', ['up', 'up', 'innocentCanary'], { deployments: [REVERTED] }],
  [
    'degraded',
    'Version 0 was reverted. Task "main" of group "front": Exit Code: 3',
    ['innocentCanary', 'crashedCanary', 'up', 'up'],
    { deployments: [REVERTED] },
  ],
  ['degraded', 'is not passing', ['up', 'up', 'neverPassingCanary'], { deployments: [REVERTED] }],
  ['degraded', 'failed to deploy. Task "main"', ['old', 'old', 'failed'], { deployments: [deployment('failed')] }],
  ['failing', 'is not passing', ['neverPassing', 'neverPassing'], { deployments: [deployment('failed')] }],
  [
    'degraded',
    'Version 1 failed to deploy. Group "front": An allocation runs, but was not healthy during its deployment',
    ['slow', 'slowWithoutNotice'],
    { deployments: [deployment('failed')] },
  ],
  ['failing', 'is not passing', ['failingAndMissing', 'failingAndMissing']],
  ['failing', EXCEEDED, ['complete', 'timedOut'], { job: ENDED_BATCH }],
  ['failing', EXCEEDED, ['timedOutEarly'], { job: jobOf({ type: 'sysbatch', status: 'dead' }) }],
  ['stopped', 'count of 0', [], { job: jobOf({}, 0) }],
  ['blocked', 'No nodes', [], { job: jobOf({ type: 'system' }), missingNodes: () => 'No nodes' }],
  ['degraded', 'Exit Code: 3', ['up', 'failed'], { job: jobOf({ type: 'system' }) }],
  ['healthy', 'running', ['up', 'lost'], { job: jobOf({ type: 'system' }) }],
  ['complete', 'finished', ['complete', 'complete', 'replaced'], { job: ENDED_BATCH }],
  ['complete', 'finished', [], { job: ENDED_BATCH }],
  ['failing', 'Exit Code: 3', ['complete', 'failed'], { job: ENDED_BATCH }],
])('%s, "%s": %j', (status, reason, kinds, facts = {}) => {
  expect(assess({ allocations: rows(...kinds), ...facts }).health).toMatchObject({
    status,
    reason: expect.stringContaining(reason),
  });
});

test('a parent has the problems of its last run, and is otherwise healthy', () => {
  const after = (...kinds: readonly Kind[]) =>
    parentHealth(jobOf(), { id: 'child', health: assess({ job: ENDED_BATCH, allocations: rows(...kinds) }).health });
  expect(after('failed', 'failed')).toMatchObject({ status: 'failing', childId: 'child' });
  expect(after('timedOut', 'timedOut').status).toBe('failing');
  expect(after('complete', 'complete').status).toBe('healthy');
});

test('a parent is failing until a later run has ended', () => {
  const failed = { id: 'old', health: assess({ job: ENDED_BATCH, allocations: rows('failed', 'failed') }).health };
  const running = { id: 'new', health: assess({ job: jobOf(), allocations: rows('up', 'up') }).health };
  expect(parentHealth(jobOf(), running, failed)).toMatchObject({ status: 'failing', childId: 'old' });
});

describe('for any job', () => {
  const anyFacts = fc.record({
    job: fc
      .tuple(fc.constantFrom('service', 'batch', 'system', 'sysbatch'), fc.constantFrom('running', 'dead'), fc.nat(3))
      .map(([type, status, count]) => jobOf({ type, status }, count)),
    allocations: fc
      .array(fc.constantFrom(...(Object.keys(KINDS) as Kind[])), { maxLength: 4 })
      .map((kinds) => rows(...kinds)),
    evaluations: fc.subarray<Evaluation>([BLOCKED, PENDING, evaluationRow('done')]),
    deployments: fc.subarray([REVERTED, deployment('running'), deployment('failed'), deployment('successful')], {
      maxLength: 2,
    }),
    nowMs: fc.nat(20).map((minutes) => NOW + minutes * MINUTE),
  });
  const RUNS = { numRuns: 500 };

  test('the order of rows does not matter', () => {
    fc.assert(
      fc.property(anyFacts, (facts) => {
        const { allocations, evaluations, deployments } = facts;
        const reversed = {
          allocations: allocations.toReversed(),
          evaluations: evaluations.toReversed(),
          deployments: deployments.toReversed(),
        };
        expect(assess({ ...facts, ...reversed })).toEqual(assess(facts));
      }),
      RUNS,
    );
  });

  test('time changes nothing before the announced moment', () => {
    fc.assert(
      fc.property(anyFacts, (facts) => {
        const { health, untilMs } = assess(facts);
        expect(untilMs).toBeGreaterThan(facts.nowMs);
        const later = { ...facts, allocations: copies(facts.allocations), nowMs: Math.min(untilMs - 1, 2 * NOW) };
        expect(assess(later).health).toEqual(health);
      }),
      RUNS,
    );
  });

  test('rows that were assessed at another time, earlier or later, give the same result as new ones', () => {
    fc.assert(
      fc.property(anyFacts, fc.nat(60), (facts, minutes) => {
        assess({ ...facts, nowMs: NOW + minutes * MINUTE });
        expect(assess(facts)).toEqual(assess({ ...facts, allocations: copies(facts.allocations) }));
      }),
      RUNS,
    );
  });

  test('the reason is one line, and a healthy service has all its allocations running', () => {
    fc.assert(
      fc.property(anyFacts, (facts) => {
        const { status, reason, running = 0, desired = 0 } = assess(facts).health;
        expect(reason).toMatch(/^\P{Cc}+$/u);
        expect(status === 'healthy' && facts.job.type === 'service' && running < desired).toBe(false);
      }),
      RUNS,
    );
  });

  test('a crash loop always needs attention, unless the job is stopped', () => {
    fc.assert(
      fc.property(anyFacts, (facts) => {
        const looping = {
          ...facts,
          nowMs: NOW,
          allocations: [...facts.allocations, allocationRow('loop', KINDS.looping)],
        };
        expect(['degraded', 'failing']).toContain(assess(looping).health.status);
        expect(assess({ ...looping, job: { ...facts.job, stop: true } }).health.status).toBe('stopped');
      }),
      RUNS,
    );
  });
});
