import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { NODE_POOL_WIRE } from '@steppe/domain';
import type { Commit } from '@steppe/state';
import { NODE_POOLS } from '@steppe/state/internal';
import { deleteJob } from '../scheduling/job-rows.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { summarizeEvents } from '../testing/summarize-events.js';
import type { StateEvent } from './state-event.js';
import { StateEvents } from './state-events.js';

let region: RegionFixture;
let events: StateEvents;
let commits: Commit[];
beforeEach(async () => {
  region = new RegionFixture();
  events = new StateEvents(region.state);
  commits = [];
  await events.start();
  region.state.onDidCommit((commit) => void (commit === undefined || commits.push(commit)));
  await region.start();
});
afterEach(async () => {
  await region.stop();
  await events.stop();
});

/** The events since the last call. */
const told = () => summarizeEvents(events, commits.splice(0));

const of = (topic: string, from: readonly Commit[]): readonly StateEvent[] =>
  from.flatMap((commit) => events.of(commit).filter(({ Topic }) => Topic === topic));

describe('events', () => {
  test('have the names of the writes that changed a job and its work', async () => {
    await region.addNode('n1');
    await region.addNode('n2');
    expect(told()).toEqual([
      'NodeRegistration: Node',
      'NodeStreamEvent: Node',
      'NodeRegistration: Node',
      'NodeStreamEvent: Node',
    ]);
    await region.run();
    await region.settle();
    expect(told()).toEqual([
      'JobRegistered: Job Evaluation',
      'PlanResult: Job Evaluation Allocation Deployment',
      'EvaluationUpdated: Evaluation',
    ]);
    await region.startAll();
    expect(told()).toEqual(['AllocationUpdated: Allocation']);
    const [allocation] = region.live();
    await region.availability.setDrain(allocation?.nodeId ?? '', {
      spec: { deadlineMs: 0, ignoreSystemJobs: false },
      markEligible: false,
      meta: {},
    });
    await region.settle();
    expect(told()).toEqual([
      'NodeDrain: Node',
      'AllocationUpdateDesiredStatus: Evaluation Allocation',
      'PlanResult: Evaluation Allocation Deployment',
      'EvaluationUpdated: Evaluation',
    ]);
  });

  test('have the name of the plan for everything that an eviction changes', async () => {
    const Tasks = [{ Name: 'main', Driver: 'raw_exec', Resources: { CPU: 3_000, MemoryMB: 10 } }];
    await region.addNode('n1');
    await region.run({ ID: 'low', Priority: 10 }, { Tasks });
    await region.settle();
    commits.length = 0;
    await region.run({ ID: 'high', Priority: 50, Type: 'system' }, { Tasks });
    await region.settle(100);
    const plan = commits.find((commit) => of('Allocation', [commit]).length > 0) as Commit;
    const planned = events.of(plan).map(({ Type, Topic, FilterKeys }) => `${Type} ${Topic} ${FilterKeys?.[0] ?? ''}`);
    expect(planned.every((event) => event.startsWith('PlanResult '))).toBe(true);
    for (const job of ['low', 'high']) {
      expect(planned).toEqual(expect.arrayContaining([`PlanResult Evaluation ${job}`, `PlanResult Allocation ${job}`]));
    }
  });

  test('contain the whole job when its status changes and when it is deleted', async () => {
    await region.addNode('n1');
    const job = await region.run();
    await region.settle();
    await region.startAll();
    await region.run({ ...job, Stop: true, ID: 'web' });
    await region.settle();
    await region.state.transact((tx) => deleteJob(tx, job));
    const shown = of('Job', commits).map(({ Type, Payload }) => [Type, Payload]);
    const group = expect.objectContaining({ Name: 'front' });
    const web = (changes: object) => ({ Job: expect.objectContaining({ ID: 'web', TaskGroups: [group], ...changes }) });
    expect(shown).toEqual([
      ['JobRegistered', web({ Status: 'pending', Version: 0 })],
      ['PlanResult', web({ Status: 'running', Version: 0 })],
      ['JobDeregistered', web({ Status: 'running', Version: 1 })],
      ['PlanResult', web({ Status: 'pending', Version: 1 })],
      ['EvaluationUpdated', web({ Status: 'dead', Version: 1 })],
      ['JobBatchDeregistered', { ...web({ Status: 'dead', Version: 1 }), Deleted: true }],
    ]);
  });

  test('of commits from before the start contain what the state still has', async () => {
    await region.addNode('n1');
    const job = await region.run();
    await region.settle();
    const late = new StateEvents(region.state);
    const shown = () => commits.flatMap((commit) => late.of(commit)).filter(({ Topic }) => Topic === 'Job');
    expect(shown()).toEqual(of('Job', commits));
    await region.run({ ...job, Priority: 70 });
    expect(shown().map(({ Payload }) => Payload)).toMatchObject([
      { Job: { Status: 'pending', Priority: 50 } },
      { Job: { Status: 'running', Priority: 50 } },
      { Job: { Status: 'running', Priority: 70 } },
    ]);
  });

  test('tell that node pools were written and deleted', async () => {
    await region.state.transact((tx) => tx.put(NODE_POOLS, { ...NODE_POOL_WIRE.empty, name: 'edge' }));
    await region.state.transact((tx) => tx.delete(NODE_POOLS, 'edge'));
    const pool = { NodePool: expect.objectContaining({ Name: 'edge' }) };
    expect(of('NodePool', commits)).toEqual([
      expect.objectContaining({ Type: 'NodePoolUpserted', Key: 'edge', Payload: pool }),
      expect.objectContaining({ Type: 'NodePoolDeleted', Key: 'edge', Payload: pool }),
    ]);
  });
});
