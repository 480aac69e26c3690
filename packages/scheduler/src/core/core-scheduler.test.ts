import { describe, expect, test } from '@jest/globals';
import {
  TASK_STATE_WIRE,
  type Allocation,
  type Deployment,
  type Evaluation,
  type Job,
  type Node,
} from '@steppe/domain';
import { DEPLOYMENT_WIRE } from '@steppe/domain/internal';
import { silentLogger } from '@steppe/runtime';
import { SeededRandom, SimClock } from '@steppe/testing';
import { allocationOf } from '../testing/allocation-of.js';
import { evaluationOf } from '../testing/evaluation-of.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { nodeOf } from '../testing/node-of.js';
import { CoreScheduler, coreEvaluation } from './core-scheduler.js';

function grouped<T>(rows: readonly T[], field: keyof T): (value: string) => readonly T[] {
  const groups = new Map<unknown, T[]>();
  for (const row of rows) if (groups.get(row[field])?.push(row) === undefined) groups.set(row[field], [row]);
  return (value) => groups.get(value) ?? [];
}

const HOUR = 3_600_000;

interface Tables {
  readonly evaluations?: readonly Evaluation[];
  readonly allocations?: readonly Allocation[];
  readonly jobs?: readonly Job[];
  readonly nodes?: readonly Node[];
  readonly deployments?: readonly Deployment[];
  /** Ids of jobs with a tagged version. */
  readonly tagged?: readonly string[];
}

/** Returns what one garbage collection deletes. `ago` converts ages to timestamps. */
async function collect(jobId: string, make: (ago: (ms: number) => number) => Tables) {
  const clock = new SimClock();
  const tables = make((ms) => clock.now() - ms);
  const { evaluations = [], allocations = [], jobs = [], nodes = [], deployments = [], tagged = [] } = tables;
  const deleted: string[] = [];
  const writes: number[] = [];
  const remember = async (...ids: readonly (readonly string[])[]) => {
    deleted.push(...ids.flat());
    writes.push(ids.flat().length);
  };
  const [jobsById, allocationsById] = [grouped(jobs, 'id'), grouped(allocations, 'id')];
  const evaluationsOfJob = grouped(evaluations, 'jobId');
  const [allocationsOfJob, deploymentsOfJob] = [grouped(allocations, 'jobId'), grouped(deployments, 'jobId')];
  const scheduler = new CoreScheduler(
    {},
    {
      clock,
      logger: silentLogger,
      store: {
        state: () => ({
          evaluations: () => evaluations,
          allocations: () => allocations,
          jobs: () => jobs,
          nodes: () => nodes,
          deployments: () => deployments,
          hasTag: ({ id }) => tagged.includes(id),
          hasClaims: () => false,
          lookup: () => ({
            job: ({ id }) => jobsById(id)[0],
            allocation: (id) => allocationsById(id)[0],
            evaluationsOfJob: ({ id }) => evaluationsOfJob(id),
            allocationsOfJob: ({ id }) => allocationsOfJob(id),
            allocationsOfEvaluation: grouped(allocations, 'evalId'),
            allocationsOfNode: grouped(allocations, 'nodeId'),
            deploymentsOfJob: ({ id }) => deploymentsOfJob(id),
          }),
        }),
        deleteEvaluations: remember,
        deleteJobs: (keys) => remember(keys.map(({ id }) => id)),
        deleteNodes: remember,
        deleteDeployments: remember,
      },
    },
  );
  await scheduler.process({ jobId });
  return { deleted, writes };
}

const ended = (id: string, modifyTimeMs: number, changes: Partial<Evaluation> = {}) =>
  evaluationOf(id, { status: 'complete', modifyTimeMs, ...changes });
const allocation = (id: string, modifyTimeMs: number, changes: Partial<Allocation> = {}) =>
  allocationOf(id, { evalId: 'e', clientStatus: 'complete', modifyTimeMs, ...changes });

describe('an allocation with a sticky disk', () => {
  const started = { main: { ...TASK_STATE_WIRE.empty, startedAtMs: 1 } };
  const replaced = { desiredStatus: 'stop', nextAllocation: 'next' };
  test.each<[string, boolean, Partial<Allocation>, Partial<Allocation>, number]>([
    ['its replacement has not been set up', true, replaced, {}, 2 * HOUR],
    ['its replacement has started', false, replaced, { taskStates: started }, 0],
    ['its replacement was stopped with the group', false, replaced, { desiredStatus: 'stop' }, 0],
    ['it was preempted', true, { desiredStatus: 'evict' }, {}, HOUR - 1],
    ['it was preempted an hour ago', false, { desiredStatus: 'evict' }, {}, HOUR],
  ])('is kept if %s: %s', async (_, isKept, own, next, ageMs) => {
    const { deleted } = await collect('force-gc', (ago) => ({
      jobs: [jobOf({ TaskGroups: [groupOf({ EphemeralDisk: { Migrate: true } })] })],
      evaluations: [ended('e', ago(ageMs))],
      allocations: [allocation('old', ago(ageMs), own), allocationOf('next', { evalId: 'other', ...next })],
    }));
    expect(deleted.includes('old')).toBe(!isKept);
  });
});

describe('eval-gc', () => {
  test('deletes evaluations that ended more than an hour ago, with their allocations', async () => {
    const { deleted } = await collect('eval-gc', (ago) => ({
      evaluations: [
        ended('e', ago(HOUR)),
        ended('young', ago(HOUR - 1)),
        evaluationOf('open', { modifyTimeMs: ago(HOUR) }),
      ],
      allocations: [
        allocation('a', ago(HOUR)),
        allocation('b', ago(HOUR), { clientStatus: 'lost' }),
        allocationOf('next', { evalId: 'young' }),
      ],
      jobs: [jobOf()],
    }));
    expect(deleted).toEqual(['a', 'b', 'e']);
  });

  test.each<[string, Partial<Allocation>, object]>([
    ['is still running', { clientStatus: 'running' }, {}],
    ['was told to stop but is still running', { desiredStatus: 'stop', clientStatus: 'running' }, {}],
    ['failed and may be replaced', { clientStatus: 'failed' }, {}],
    [
      'failed and has no attempts left',
      { clientStatus: 'failed' },
      { TaskGroups: [groupOf({ ReschedulePolicy: { Attempts: 0 } })] },
    ],
    ['is lost and awaits its replacement', { desiredStatus: 'stop', clientStatus: 'lost' }, {}],
    ['has just ended', { modifyTimeMs: Number.MAX_SAFE_INTEGER }, {}],
  ])('keeps an evaluation if one of its allocations %s', async (_name, changes, job) => {
    const { deleted } = await collect('eval-gc', (ago) => ({
      evaluations: [ended('e', ago(HOUR))],
      allocations: [allocation('a', ago(HOUR), { desiredStatus: 'stop' }), allocation('b', ago(HOUR), changes)],
      jobs: [jobOf(job)],
    }));
    expect(deleted).toEqual([]);
  });

  test.each<[string, Partial<Allocation>, readonly Job[]]>([
    ['has been replaced', { desiredStatus: 'stop', nextAllocation: 'x' }, [jobOf()]],
    ['belongs to a group with a count of 0', {}, [jobOf({ TaskGroups: [groupOf({ Count: 0 })] })]],
    ['belongs to a stopped job', {}, [{ ...jobOf(), stop: true }]],
    ['belongs to a purged job', {}, []],
  ])('deletes an evaluation whose failed allocation %s', async (_name, changes, jobs) => {
    const { deleted } = await collect('eval-gc', (ago) => ({
      evaluations: [ended('e', ago(HOUR))],
      allocations: [allocation('a', ago(HOUR), { clientStatus: 'failed', ...changes })],
      jobs,
    }));
    expect(deleted).toEqual(['a', 'e']);
  });

  test('keeps evaluations of batch jobs for a day, and those with work of an existing batch job indefinitely', async () => {
    const job = { ...jobOf({ Type: 'batch' }), jobModifyIndex: 5 };
    const { deleted } = await collect('eval-gc', (ago) => ({
      evaluations: ['e', 'old', 'none', 'young'].map((id) =>
        ended(id, ago(id === 'young' ? 23 * HOUR : 24 * HOUR), { type: 'batch' }),
      ),
      allocations: [
        allocation('current', ago(24 * HOUR), { jobModifyIndex: 5 }),
        allocation('before', ago(24 * HOUR), { evalId: 'old', jobModifyIndex: 4 }),
      ],
      jobs: [job],
    }));
    expect(deleted).toEqual(['before', 'old', 'none']);
  });
});

describe('job-gc', () => {
  const dead = (id: string): Job => ({ ...jobOf({ ID: id }), status: 'dead', stop: true });

  test('deletes dead jobs with everything they have, unless something is still in use', async () => {
    const { deleted } = await collect('job-gc', (ago) => ({
      jobs: [dead('web'), dead('busy'), jobOf({ ID: 'alive' }), { ...dead('young'), submitTimeMs: ago(HOUR) }],
      evaluations: [ended('e', ago(4 * HOUR)), ended('late', ago(HOUR), { jobId: 'busy' })],
      allocations: [allocation('a', ago(4 * HOUR))],
    }));
    expect(deleted).toEqual(['a', 'e', 'web']);
  });

  test('keeps a service that nobody has stopped', async () => {
    const { deleted } = await collect('job-gc', () => ({
      jobs: ['service', 'batch'].map((type) => ({ ...dead(type), type, stop: false })),
    }));
    expect(deleted).toEqual(['batch']);
  });

  test('keeps jobs with a tagged version', async () => {
    const { deleted } = await collect('job-gc', () => ({ jobs: [dead('web'), dead('tagged')], tagged: ['tagged'] }));
    expect(deleted).toEqual(['web']);
  });
});

describe('node-gc', () => {
  test('deletes nodes that have been down for a day and have no allocations left', async () => {
    const { deleted } = await collect('node-gc', (ago) => {
      const down = (id: string, ms = 24 * HOUR) =>
        nodeOf(id, { status: 'down', statusUpdatedAt: Math.floor(ago(ms) / 1_000) });
      return {
        nodes: [down('gone'), down('young', HOUR), down('occupied'), nodeOf('ready')],
        allocations: [
          allocation('a', 0, { nodeId: 'occupied', clientStatus: 'unknown' }),
          allocation('b', 0, { nodeId: 'gone' }),
        ],
      };
    });
    expect(deleted).toEqual(['gone']);
  });
});

test('force-gc deletes everything that has ended, at any time, and nodes last', async () => {
  const { deleted } = await collect('force-gc', (ago) => ({
    jobs: [{ ...jobOf(), status: 'dead', stop: true }],
    evaluations: [ended('e', ago(0)), ended('other', ago(0), { jobId: 'gone' })],
    allocations: [allocation('a', ago(0))],
    nodes: [nodeOf('down', { status: 'down', statusUpdatedAt: 0 })],
  }));
  expect(deleted.indexOf('down')).toBe(deleted.length - 1);
  expect(new Set(deleted)).toEqual(new Set(['a', 'e', 'web', 'other', 'down']));
});

test('splits large deletions into several writes', async () => {
  const { writes } = await collect('eval-gc', () => ({
    evaluations: Array.from({ length: 801 }, (_, i) => ended(`e${i}`, 0)),
  }));
  expect(writes).toEqual([400, 400, 1]);
});

test('fails for an unknown job instead of reporting success', async () => {
  await expect(collect('tea', () => ({}))).rejects.toThrow("core scheduler cannot handle job 'tea'");
});

test('gives a core evaluation the highest priority and no namespace', () => {
  expect(coreEvaluation('node-gc', 7, new SeededRandom(1))).toMatchObject({
    type: '_core',
    namespace: '-',
    priority: 32_767,
    jobId: 'node-gc',
    modifyIndex: 7,
  });
});

describe('deployment-gc', () => {
  const deployment = (id: string, modifyTimeMs: number, status = 'successful'): Deployment => ({
    ...DEPLOYMENT_WIRE.empty,
    id,
    namespace: 'default',
    jobId: 'web',
    status,
    modifyTimeMs,
  });

  test('deletes deployments that ended more than an hour ago, once their allocations have ended', async () => {
    const { deleted } = await collect('deployment-gc', (ago) => ({
      deployments: [
        deployment('old', ago(HOUR)),
        deployment('young', ago(HOUR - 1)),
        deployment('used', ago(HOUR)),
        deployment('active', ago(HOUR), 'paused'),
      ],
      allocations: [
        allocation('a', ago(HOUR), { deploymentId: 'old' }),
        allocation('b', ago(HOUR), { deploymentId: 'used', clientStatus: 'running' }),
      ],
    }));
    expect(deleted).toEqual(['old']);
  });
});
