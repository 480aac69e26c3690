import { expect, test } from '@jest/globals';
import { TASK_STATE_WIRE, type Allocation, type Evaluation, type Job, type Node } from '@steppe/domain';
import { DEFAULT_SCHEDULER_CONFIGURATION, EVALUATION_WIRE } from '@steppe/domain/internal';
import { SeededRandom, SimClock } from '@steppe/runtime/simulation';
import {
  builtInScheduler,
  type BuiltInScheduler,
  type DraftPlan,
  type Planner,
  type SchedulerContribution,
} from '@steppe/scheduler';
import { ALLOCATIONS, SCHEDULER_CONFIGURATION } from '@steppe/state/internal';
import { InProcessThread } from '../../testing/in-process-thread.js';
import { NODE_SECRET, RegionFixture } from '../../testing/region-fixture.js';
import { SchedulingStateView } from '../scheduling-state-view.js';
import { SchedulerThreads } from './scheduler-threads.js';

const NODES = ['n1', 'n2', 'n3', 'n4'];
const JOBS = [
  { ID: 'many', Type: 'service', Priority: 10 },
  { ID: 'low', Type: 'service', Priority: 20 },
  { ID: 'high', Type: 'service', Priority: 80 },
  { ID: 'batch', Type: 'batch', Priority: 50 },
  { ID: 'system', Type: 'system', Priority: 60 },
] as const;
const ADDRESS = { family: 'ipv4', alias: 'default', address: '10.0.0.1', reservedPorts: '' } as const;
const STEPS = 30;

/** Makes a random change to jobs, allocations or nodes. */
async function change(region: RegionFixture, random: SeededRandom): Promise<void> {
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random.next() * items.length)] as T;
  const job = pick(JOBS);
  const allocation: Allocation | undefined = pick(region.live(job.ID));
  const kind = allocation === undefined ? 'register' : pick(['register', 'register', 'report', 'report', 'node']);
  if (kind === 'node') await region.nodes.updateStatus(pick(NODES), NODE_SECRET, pick(['down', 'ready']));
  else if (kind === 'report' && allocation !== undefined) {
    await region.report(allocation, pick(['running', 'failed', 'complete'] as const));
    const main = TASK_STATE_WIRE.decode({ State: 'running', Events: [{ Type: 'Started' }] }, 'TaskState');
    await region.state.transact((tx) => {
      tx.put(ALLOCATIONS, { ...(tx.get(ALLOCATIONS, allocation.id) as Allocation), taskStates: { main } });
    });
  } else {
    const isMany = job.ID === 'many';
    const Resources = { CPU: isMany ? 20 : pick([900, 900, 1_900]), MemoryMB: 20 };
    const ports = pick([{}, { DynamicPorts: [{ Label: 'a' }] }, { ReservedPorts: [{ Label: 'a', Value: 80 }] }]);
    await region.run(
      { ...job, Stop: random.next() < 0.1 },
      {
        Count: job.Type === 'system' ? 1 : pick(isMany ? [55, 60] : [1, 3, 6]),
        Networks: isMany ? [] : [ports],
        Disconnect: pick([undefined, { LostAfter: 60e9 }]),
        Tasks: [{ Name: 'main', Driver: 'raw_exec', Resources, KillTimeout: pick([5e9, 6e9]) }],
      },
    );
  }
}

/** What a scheduler asks of the leader, which rejects its first plan. Nothing is written. */
async function requests(region: RegionFixture, scheduler: SchedulerContribution, job: Job): Promise<unknown[]> {
  const asked: unknown[] = [];
  const state = new SchedulingStateView(region.state.snapshot());
  const record = async (evaluation: Evaluation): Promise<void> => void asked.push(evaluation);
  let plans = 0;
  const submitPlan: Planner['submitPlan'] = async (plan: DraftPlan) => {
    asked.push(plan);
    plans += 1;
    const result = { ...plan, rejectedNodes: [], refreshIndex: 0, allocIndex: 0 };
    if (plans > 1) return { result, newState: undefined };
    return { result: { ...result, nodeAllocation: {}, refreshIndex: state.index }, newState: state };
  };
  const { namespace, id: jobId, type, priority } = job;
  const fields = { id: 'e1', namespace, jobId, type, priority, triggeredBy: 'job-register', status: 'pending' };
  const planner = { state, submitPlan, updateEval: record, createEval: record, reblockEval: record };
  await scheduler.process({ ...EVALUATION_WIRE.empty, ...fields }, planner, { signal: new AbortController().signal });
  return asked;
}

async function addNodes(region: RegionFixture): Promise<void> {
  for (const id of NODES) {
    await region.addNode(id);
    const { resources } = region.node(id) as Node;
    const networks = [{ device: 'eth0', cidr: '10.0.0.1/32', ip: '10.0.0.1', mbits: 1_000 }];
    const interfaces = [{ mode: 'host', device: 'eth0', macAddress: '', speedMbits: 1_000, addresses: [ADDRESS] }];
    await region.addNode(id, { resources: { ...resources, networks, interfaces } });
  }
}

const SEEDS = [1, 2, 3, 4, 5, 6].map((at) => Number(process.env['FUZZ_SEED'] ?? 0) * 100 + at);

test.each(SEEDS)('a thread makes the same plans as the main thread (seed %d)', async (seed) => {
  const region = new RegionFixture();
  const { state, clock, logger, pool } = region;
  const threads = new SchedulerThreads({ state, clock, logger, spawn: () => new InProcessThread() });
  // The same as in the thread.
  const deps = { clock: new SimClock(), random: new SeededRandom(3) };
  const random = new SeededRandom(seed);
  await region.start();
  await threads.start();
  await addNodes(region);
  const preemption = { service: true, batch: true, system: true, sysbatch: false };
  await state.transact((tx) => tx.put(SCHEDULER_CONFIGURATION, { ...DEFAULT_SCHEDULER_CONFIGURATION, preemption }));
  const working = pool.configuration();
  for (let step = 0; step < STEPS; step += 1) {
    pool.reconfigure({ ...working, numSchedulers: 0 });
    await region.settle(10);
    await change(region, random);
    await region.settle(10);
    for (const job of JOBS.flatMap(({ ID }) => region.job(ID) ?? [])) {
      const expected = await requests(region, builtInScheduler(job.type as BuiltInScheduler, deps), job);
      const inThread = requests(region, threads.schedulerOf(job.type), job);
      // Pieces of the state wait for the clock.
      await region.settle(0);
      expect(await inThread).toEqual(expected);
    }
    pool.reconfigure(working);
    await region.settle(100);
  }
  await threads.stop();
  await region.stop();
});
