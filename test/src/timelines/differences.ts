import type { VisibleState } from './visible-state.js';
import type { WriteKind } from './write-kinds.js';

/** What Steppe does in another way than the recording shows, and why. */
export interface Difference {
  readonly scenario: string;
  /** Number of the step, from 1. */
  readonly step: number;
  readonly because: string;
  /** Recorded writes in their order, each with what is written instead. */
  readonly writes?: readonly (readonly [recorded: WriteKind, instead: readonly WriteKind[]])[];
  /** Values of the state after the step by path, such as `deployments.1.Status`; `undefined` removes one. */
  readonly state?: Readonly<Record<string, unknown>>;
  /** The parts of the state that are compared; default: all. */
  readonly compared?: readonly (keyof VisibleState)[];
}

const REGISTERED = 'EvaluationUpdated: evaluation job-register complete';
const WATCHED = 'AllocationUpdateDesiredStatus: new evaluation deployment-watcher';
const EVALUATED = 'EvaluationUpdated: evaluation deployment-watcher complete';
const PROMOTED = 'DeploymentPromotion: new evaluation deployment-watcher';
const BLOCKED = 'EvaluationUpdated: new evaluation queued-allocs blocked';
const FOLLOW_UP = 'EvaluationUpdated: new evaluation alloc-reschedule';
const FOLLOWED_UP = 'EvaluationUpdated: evaluation alloc-reschedule complete';
const RESCHEDULED = 'PlanResult: place web[0], stop web[0]: alloc was rescheduled because it failed';
/** A replacement that waits for its delay. */
const DELAYED: NonNullable<Difference['writes']> = [
  [RESCHEDULED, [FOLLOW_UP]],
  [EVALUATED, [EVALUATED, RESCHEDULED, FOLLOWED_UP]],
];
const RUNNING = 'Deployment is running';
const NEEDS_PROMOTION = 'Deployment is running but requires manual promotion';
const SUCCEEDED = 'PlanResult: "Deployment completed successfully"';
const UPDATED = 'stop web[0]: alloc is being updated due to job update';
const CANCELLED = `PlanResult: "Cancelled due to newer version of job", "${RUNNING}"`;
const SECOND_UPDATED = 'place web[1], stop web[1]: alloc is being updated due to job update';
const SCALED_IN =
  'stop web[2]: alloc not needed due to job update, stop web[3]: alloc not needed due to job update, update web[0]';
const MIGRATED = [
  'AllocationUpdateDesiredStatus: mark web[0] Migrate, new evaluation node-drain',
  'PlanResult: place web[0], stop web[0]: alloc is being migrated',
];
const BACK_TO_0 = 'Failed due to unhealthy allocations - rolling back to job version 0';

const SECOND_LAUNCH = [
  'JobRegistered: job version 1, new evaluation periodic-job',
  ['JobRegistered: job version 0, new evaluation periodic-job', 'PlanResult: place run[0]'],
] as const;

/** The group `web` of a deployment that has succeeded with this number of allocations. */
const done = (count: number, more: object = {}) => ({
  web: { DesiredTotal: count, PlacedAllocs: count, HealthyAllocs: count, RequireProgressBySet: true, ...more },
});
const SUCCESSFUL = { Status: 'successful', StatusDescription: 'Deployment completed successfully' };
const HEALTHY = { name: 'web[0]', DesiredStatus: 'run', ClientStatus: 'running', healthy: true };
const STOPPED = { ...HEALTHY, DesiredStatus: 'stop', ClientStatus: 'complete' };
const UNHEALTHY = { name: 'web[0]', DesiredStatus: 'stop', ClientStatus: 'failed', healthy: false };

export const DIFFERENCES: readonly Difference[] = [
  {
    scenario: 'auto-revert-after-stop',
    step: 2,
    because: 'a stopped version is not stable',
    state: { 'versions.0.Stable': false },
  },
  {
    scenario: 'auto-revert-after-stop',
    step: 3,
    because: 'the job returns to a version that runs',
    writes: [
      [
        'DeploymentStatusUpdate: "Failed due to unhealthy allocations - rolling back to job version 1", job version 3, new evaluation deployment-watcher',
        [
          `DeploymentStatusUpdate: "${BACK_TO_0}", job version 3, new evaluation deployment-watcher`,
          `PlanResult: "${RUNNING}", place web[0], ${UPDATED}`,
          EVALUATED,
          WATCHED,
          SUCCEEDED,
        ],
      ],
    ],
    state: {
      job: { Version: 3, Status: 'running', Stop: false },
      'versions.2.Stable': false,
      'deployments.1.StatusDescription': BACK_TO_0,
      'deployments.2': { JobVersion: 3, ...SUCCESSFUL, TaskGroups: done(1, { AutoRevert: true }) },
      'allocations.version 2': [UNHEALTHY],
      'allocations.version 3': [HEALTHY],
      'summary.Summary.web.Running': 1,
    },
  },
  {
    scenario: 'auto-revert-in-place',
    step: 3,
    because: 'the older version replaces the failed allocation',
    writes: [
      [EVALUATED, [`PlanResult: "${RUNNING}", place web[0], ${UPDATED}`, EVALUATED, WATCHED, SUCCEEDED, EVALUATED]],
    ],
    state: {
      'job.Status': 'running',
      'deployments.2': { JobVersion: 2, ...SUCCESSFUL, TaskGroups: done(1, { AutoRevert: true }) },
      'allocations.version 1': [UNHEALTHY],
      'allocations.version 2': [HEALTHY],
      'summary.Summary.web.Running': 1,
    },
  },
  {
    scenario: 'auto-revert-of-tagged',
    step: 3,
    because: 'a tag belongs to one version',
    state: { 'versions.0.VersionTag': undefined },
  },
  {
    scenario: 'canary-auto-promote',
    step: 2,
    because: 'a promotion is written once',
    writes: [
      [PROMOTED, []],
      [PROMOTED, []],
      [PROMOTED, []],
      [PROMOTED, []],
      [EVALUATED, []],
      [`EvaluationUpdated: ${Array(3).fill('evaluation deployment-watcher canceled').join(', ')}`, []],
    ],
  },
  {
    scenario: 'count-down-while-deploying',
    step: 3,
    because: 'an allocation of the cancelled deployment counts against max_parallel until it is healthy',
    writes: [
      [`${CANCELLED}, ${SECOND_UPDATED}, ${SCALED_IN}`, [`${CANCELLED}, ${SCALED_IN}`]],
      [REGISTERED, [REGISTERED, WATCHED, `PlanResult: ${SECOND_UPDATED}`, EVALUATED]],
    ],
  },
  {
    scenario: 'drain-while-canary',
    step: 3,
    because: 'spread puts the canary beside web[0], which it is to replace, so the other node has web[1]',
    writes: MIGRATED.map((kind) => [kind, [kind.replaceAll('web[0]', 'web[1]')]]),
    state: { 'allocations.version 0': [HEALTHY, { ...HEALTHY, name: 'web[1]' }, { ...STOPPED, name: 'web[1]' }] },
  },
  {
    scenario: 'drain-while-canary',
    step: 4,
    because: 'web[1] was migrated',
    state: { 'allocations.version 0.1.name': 'web[1]' },
  },
  {
    scenario: 'failed-deployment-then-failure',
    step: 3,
    because: 'force replaces the allocation',
    writes: [
      [
        'AllocationUpdateDesiredStatus: mark web[0] ForceReschedule, new evaluation job-register',
        [
          'AllocationUpdateDesiredStatus: mark web[0] ForceReschedule',
          'EvaluationUpdated: new evaluation job-register',
          RESCHEDULED,
        ],
      ],
    ],
    state: {
      'job.Status': 'running',
      'allocations.version 0': [{ ...HEALTHY, healthy: null }, { ...UNHEALTHY }],
      'summary.Summary.web.Running': 1,
    },
  },
  {
    scenario: 'no-room',
    step: 2,
    because: 'what is left to place is only known after the plan, and the progress deadline runs without a placement',
    writes: [
      [BLOCKED, []],
      [
        REGISTERED,
        [
          BLOCKED,
          REGISTERED,
          'DeploymentStatusUpdate: "Failed due to progress deadline", new evaluation deployment-watcher',
          `${EVALUATED}, evaluation queued-allocs canceled`,
        ],
      ],
    ],
    state: {
      'deployments.1.Status': 'failed',
      'deployments.1.StatusDescription': 'Failed due to progress deadline',
      'deployments.1.TaskGroups.web.RequireProgressBySet': true,
      'summary.Summary.web.Queued': undefined,
    },
  },
  {
    scenario: 'periodic-force-and-launch',
    step: 3,
    because: 'each launch has an id of its own, also within a second',
    writes: [SECOND_LAUNCH],
    compared: ['job', 'versions'],
  },
  ...[4, 5, 6, 7].map((step) => ({
    scenario: 'periodic-force-and-launch',
    step,
    because: 'there was one child more',
    state: { 'summary.Children.Dead': 4 },
  })),
  {
    scenario: 'periodic-prohibit-overlap',
    step: 2,
    because: 'each launch has an id of its own, also within a second',
    writes: [SECOND_LAUNCH],
    compared: ['job', 'versions'],
  },
  {
    scenario: 'preemption',
    step: 6,
    because: 'the purge came earlier, and a version that has been deployed gets no second deployment',
    writes: [
      ['JobDeregistered: new evaluation job-deregister', []],
      ['EvaluationUpdated: evaluation job-deregister complete, evaluation queued-allocs canceled', []],
      [REGISTERED, []],
      [`PlanResult: "${RUNNING}"`, []],
      ['EvaluationUpdated: evaluation preemption complete', [`${REGISTERED}, evaluation preemption complete`]],
    ],
  },
  {
    scenario: 'preemption',
    step: 4,
    because: 'what is left to place is only known after the plan',
    writes: [
      [BLOCKED, []],
      [REGISTERED, [BLOCKED, REGISTERED]],
    ],
  },
  {
    scenario: 'preemption',
    step: 4,
    because: 'the progress deadline runs without a placement',
    state: { 'deployments.0.TaskGroups.web.RequireProgressBySet': true },
  },
  {
    scenario: 'preemption',
    step: 7,
    because: 'a version that has been deployed gets no second deployment',
    state: { 'deployments.length': 1, 'job.Status': 'pending' },
  },
  {
    scenario: 'preemption',
    step: 8,
    because: 'a version that has been deployed gets no second deployment',
    writes: [
      [WATCHED, []],
      [SUCCEEDED, []],
      [EVALUATED, []],
    ],
    state: { 'deployments.length': 1 },
  },
  {
    scenario: 'progress-deadline',
    step: 2,
    because: 'failures are reported at once, so replacements wait for their delay',
    writes: [
      ...Array.from({ length: 2 }, () => DELAYED).flat(),
      [RESCHEDULED, [FOLLOW_UP]],
      [`PlanResult: "${RUNNING}", place web[0], ${UPDATED}`, [RESCHEDULED.replace(':', `: "${RUNNING}",`)]],
      [EVALUATED, [EVALUATED, FOLLOWED_UP]],
    ],
    state: {
      'allocations.version 1': [UNHEALTHY, UNHEALTHY, UNHEALTHY],
      'deployments.1.TaskGroups.web.PlacedAllocs': 3,
      'deployments.1.TaskGroups.web.UnhealthyAllocs': 3,
      'summary.Summary.web.Complete': 1,
    },
  },
  {
    scenario: 'reschedule-while-deploying',
    step: 2,
    because: 'no evaluation follows up an allocation that is replaced',
    writes: [
      [FOLLOW_UP, []],
      [FOLLOWED_UP, []],
    ],
  },
  {
    scenario: 'revert-to-stopped',
    step: 2,
    because: 'a stopped version is not stable',
    state: { 'versions.0.Stable': false },
  },
  {
    scenario: 'revert-to-stopped',
    step: 3,
    because: 'a stopped version is not stable',
    state: { 'versions.1.Stable': false },
  },
  {
    scenario: 'revert-to-stopped',
    step: 4,
    because: 'the stopped version is the one that runs already, and stays so',
    writes: [
      ['JobRegistered: job version 3, new evaluation job-register', ['EvaluationUpdated: new evaluation job-register']],
      ['PlanResult: stop web[0]: alloc not needed due to job update', []],
    ],
    state: {
      job: { Version: 2, Status: 'running', Stop: false },
      versions: [
        { Version: 2, Stable: true },
        { Version: 1, Stable: false },
        { Version: 0, Stable: true },
      ],
      'allocations.version 2': [HEALTHY],
      'summary.Summary.web': { Complete: 1, Running: 1 },
    },
  },
  {
    scenario: 'rolling-max-parallel-1',
    step: 1,
    because: 'the state was recorded after the next request',
    compared: [],
  },
  {
    scenario: 'rolling-max-parallel-1',
    step: 2,
    because: 'the request was sent twice',
    writes: [
      ['EvaluationUpdated: new evaluation job-register', []],
      [REGISTERED, []],
    ],
  },
  {
    scenario: 'rolling-max-parallel-2',
    step: 1,
    because: 'the nodes reported at two times',
    writes: [
      [WATCHED, []],
      [EVALUATED, []],
    ],
  },
  {
    scenario: 'system-canary',
    step: 2,
    because: 'the description is right from the start',
    writes: [
      [
        `PlanResult: "${RUNNING}", canary web[0], ${UPDATED}`,
        [`PlanResult: "${NEEDS_PROMOTION}", canary web[0], ${UPDATED}`],
      ],
      [`PlanResult: "${NEEDS_PROMOTION}"`, []],
    ],
  },
  {
    scenario: 'system-failing',
    step: 2,
    because: 'the version after a failed deployment has its own',
    writes: [
      [
        'PlanResult: place web[0], update web[0]',
        [`PlanResult: "${RUNNING}", place web[0], update web[0]`, EVALUATED, WATCHED, SUCCEEDED],
      ],
    ],
    state: {
      'allocations.version 2': [HEALTHY, HEALTHY],
      'deployments.1.TaskGroups': {
        web: { AutoRevert: true, DesiredTotal: 2, PlacedAllocs: 1, UnhealthyAllocs: 1, RequireProgressBySet: true },
      },
      'deployments.2': { JobVersion: 2, ...SUCCESSFUL, TaskGroups: done(2, { AutoRevert: true }) },
    },
  },
  {
    scenario: 'two-groups-without-update',
    step: 2,
    because: 'an allocation that ends early is always reported',
    state: { 'allocations.version 0.2.healthy': false, 'allocations.version 0.3.healthy': false },
  },
  {
    scenario: 'versions-kept',
    step: 3,
    because: 'how far the updates are depends on how quickly they follow',
    compared: ['job', 'versions'],
  },
];

/** The writes of a step of a recording as Steppe makes them. */
export function expectedWrites(
  recorded: readonly WriteKind[],
  differences: readonly Difference[],
): readonly WriteKind[] {
  const writes = recorded.map(withReason);
  let next = 0;
  for (const [kind, instead] of differences.flatMap((each) => each.writes ?? [])) {
    const at = writes.indexOf(kind, next);
    if (at < 0) throw new Error(`there is no write ${JSON.stringify(kind)}`);
    writes.splice(at, 1, ...instead);
    next = at + instead.length;
  }
  return writes;
}

/** Nomad loses the description of an allocation that it stops because it has been rescheduled. */
const withReason = (kind: WriteKind): WriteKind =>
  kind.replaceAll(/(stop [^:]+: )(?=,|$)/g, '$1alloc was rescheduled because it failed');

/** The state after a step of a recording as Steppe shows it. */
export function expectedState(recorded: VisibleState, differences: readonly Difference[]): Partial<VisibleState> {
  const state = JSON.parse(JSON.stringify(recorded)) as Record<string, unknown>;
  for (const [path, value] of differences.flatMap((each) => Object.entries(each.state ?? {}))) {
    const keys = path.split('.');
    const last = keys.pop() as string;
    const place = keys.reduce((at, key) => at[key] as Record<string, unknown>, state);
    if (value === undefined) delete place[last];
    else place[last] = value;
  }
  return chosen(state as unknown as VisibleState, differences);
}

/** The parts of a state that are compared. */
export function chosen(state: VisibleState, differences: readonly Difference[]): Partial<VisibleState> {
  const parts = differences.find(({ compared }) => compared !== undefined)?.compared;
  if (parts === undefined) return state;
  return Object.fromEntries(parts.map((part) => [part, state[part]]));
}
