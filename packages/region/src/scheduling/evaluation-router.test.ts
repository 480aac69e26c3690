import { afterEach, describe, expect, test } from '@jest/globals';
import type { Plan } from '@steppe/domain';
import { DEFAULT_SCHEDULER_CONFIGURATION } from '@steppe/domain/internal';
import { noMetrics, sleep } from '@steppe/runtime';
import { WorkerPoolImpl } from '@steppe/scheduler';
import { MemoryEngine, type Mutation } from '@steppe/state';
import { ALLOCATIONS, SCHEDULER_CONFIGURATION } from '@steppe/state/internal';
import { InProcessThread } from '../testing/in-process-thread.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { EvaluationRouter, type EvaluationRouterDeps } from './evaluation-router.js';

let region: RegionFixture;
let thread: InProcessThread;
afterEach(() => region.stop());

class SlowEngine extends MemoryEngine {
  isSlow = false;

  override async append(mutations: readonly Mutation[]): Promise<number> {
    if (this.isSlow) await sleep(region.clock, 10);
    return super.append(mutations);
  }
}

/** A region whose nodes have 4,000 MHz each. Its evaluations pile up until `schedule` is called. */
async function setUp(nodes: number, deps: Partial<EvaluationRouterDeps> = {}, numSchedulers = 1) {
  const engine = new SlowEngine();
  thread = new InProcessThread();
  region = new RegionFixture({ engine, threads: () => thread });
  await region.start();
  await region.pool.stop();
  for (let at = 0; at < nodes; at += 1) await region.addNode(`n${at}`);
  const { clock, random, logger, state, threads, leadership, store } = region;
  const { entrance } = region.scheduling;
  const router = new EvaluationRouter({ clock, random, state, threads, leadership, ...deps });
  return async (willSubmit: (plan: Plan) => Promise<void> = async () => undefined) => {
    const counts = { commits: 0, rejections: 0 };
    const link = {
      stateAt: store.stateAt.bind(store),
      updateEval: entrance.updateEval.bind(entrance),
      createEval: entrance.createEval.bind(entrance),
      reblockEval: entrance.reblockEval.bind(entrance),
      submitPlan: async (plan: Plan) => {
        await willSubmit(plan);
        const result = await entrance.submitPlan(plan);
        counts.rejections += result.rejectedNodes.length;
        return result;
      },
    };
    const schedulers = [router.schedulerOf('batch')];
    const pool = new WorkerPoolImpl(
      { numSchedulers, enabledSchedulers: ['batch'], cpuCount: numSchedulers },
      { source: entrance, link, schedulers, clock, random, logger, metrics: noMetrics },
    );
    state.onDidCommit(() => (counts.commits += 1));
    engine.isSlow = true;
    await pool.start();
    await region.settle(900);
    await pool.stop();
    engine.isSlow = false;
    return counts;
  };
}

const run = (ID: string, CPU: number, job = {}, group = {}) =>
  region.run(
    { ID, Type: 'batch', ...job },
    { Tasks: [{ Name: 'main', Driver: 'raw_exec', Resources: { CPU, MemoryMB: 10 } }], ...group },
  );
const allocations = () => region.state.snapshot().rows(ALLOCATIONS);
const countOf = (wanted: string) => region.evaluations().filter(({ status }) => status === wanted).length;

describe.each<[string, Partial<EvaluationRouterDeps>]>([
  ['on the main thread', {}],
  ['in the thread', { isQuick: () => false }],
  ['with placement rules', { rules: [{ name: 'any', isFeasible: () => true }] }],
])('small jobs %s', (where, deps) => {
  test('share commits, and fill the nodes without conflicts', async () => {
    const schedule = await setUp(4, deps);
    for (let at = 0; at < 50; at += 1) await run(`job-${at}`, 400);
    const { commits, rejections } = await schedule();
    expect([allocations().length, countOf('blocked'), countOf('complete'), rejections]).toEqual([40, 10, 50, 0]);
    expect(commits).toBeLessThanOrEqual(10);
    expect(thread.received.includes('process')).toBe(where !== 'on the main thread');
  });

  test.each([
    ['fails', () => sleep(region.clock, 50).then(() => Promise.reject(new Error('the disk has failed')))],
    ['is dropped, because its job has stopped', async () => void (await run('first', 3_000, { Stop: true }))],
  ])('take the room of a plan that %s', async (_name, mishap) => {
    const schedule = await setUp(1, deps);
    for (const id of ['first', 'second']) await run(id, 3_000);
    await schedule(async ({ job }) => (job.id === 'first' ? mishap() : undefined));
    expect([allocations().map(({ jobId }) => jobId), countOf('blocked')]).toEqual([['second'], 0]);
  });

  test('evict nothing for the sake of a plan that fails', async () => {
    const schedule = await setUp(1, deps);
    const preemption = { batch: true, service: false, sysbatch: false, system: false };
    const configuration = { ...DEFAULT_SCHEDULER_CONFIGURATION, preemption };
    await region.state.transact((tx) => tx.put(SCHEDULER_CONFIGURATION, configuration));
    await run('minor', 2_000, { Priority: 10 });
    await schedule();
    for (const id of ['first', 'second']) await run(id, 2_000);
    await schedule(async ({ job }) => {
      if (job.id === 'first') await sleep(region.clock, 50).then(() => Promise.reject(new Error('failed')));
    });
    expect(['minor', 'second'].map((id) => region.live(id).length)).toEqual([1, 1]);
  });
});

test('small jobs of both threads do not choose the same room', async () => {
  const schedule = await setUp(4, { isQuick: (job) => Number(job?.id) % 3 === 0 });
  for (let at = 0; at < 8; at += 1) await run(`${at}`, 2_000);
  expect([(await schedule()).rejections, allocations().length]).toEqual([0, 8]);
});

test('plans of one commit that do not know of each other cannot overbook a node', async () => {
  const schedule = await setUp(1, {}, 6);
  // Too large for their schedulers to see each other, but their plans are small.
  for (let at = 0; at < 6; at += 1) await run(`job-${at}`, 120, {}, { Count: 11 });
  const { rejections } = await schedule();
  expect([allocations().length, rejections]).toEqual([33, 3]);
  expect(new Set(allocations().map(({ createIndex }) => createIndex)).size).toBeLessThan(3);
});

test('a worker of a follower waits for each plan', async () => {
  const schedule = await setUp(1, { leadership: { isLeader: false } });
  for (let at = 0; at < 5; at += 1) await run(`job-${at}`, 100);
  await schedule();
  expect(new Set(allocations().map(({ createIndex }) => createIndex)).size).toBe(5);
});

test.each([
  ['many allocations', 1, {}, { Count: 11 }],
  [
    'a regular expression',
    1,
    { Constraints: [{ LTarget: '${attr.kernel.name}', Operand: 'regexp', RTarget: 'l.*' }] },
    {},
  ],
  ['many datacenters', 1, { Datacenters: Array.from({ length: 50 }, (_, at) => `dc${at}*`) }, {}],
  ['many nodes', 201, {}, {}],
])('a search with %s stays off the main thread', async (_name, nodes, job, group) => {
  const schedule = await setUp(nodes);
  await run('web', 100, job, group);
  await schedule();
  expect([thread.received.includes('process'), countOf('complete')]).toEqual([true, 1]);
});
