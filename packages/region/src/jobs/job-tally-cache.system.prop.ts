import { expect, test } from '@jest/globals';
import { JOB_WIRE, STORED_ALLOCATION_WIRE, type Job } from '@steppe/domain';
import { EVALUATION_WIRE } from '@steppe/domain/internal';
import { noMetrics, silentLogger } from '@steppe/runtime';
import {
  BUILT_IN_TABLES,
  EngineStateStore,
  EVALUATIONS,
  JOBS,
  MemoryEngine,
  type StateReader,
  type StateSnapshot,
  type StateTransaction,
} from '@steppe/state';
import { ALLOCATIONS, imageOf, imagePieces } from '@steppe/state/internal';
import { SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { groupSummaries } from './job-summary.js';
import { JobTallyCache } from './job-tally-cache.js';

const FIELDS = { pending: 'Starting', running: 'Running', failed: 'Failed' } as const;
const SPEC = JOB_WIRE.decode({ Namespace: 'default', TaskGroups: [{ Name: 'front' }] }, 'Job');

const change = fc.record({
  table: fc.constantFrom('jobs', 'allocations', 'allocations', 'evaluations', 'evaluations'),
  isDelete: fc.constantFrom(false, false, false, true),
  id: fc.constantFrom('1', '2', '3'),
  jobId: fc.constantFrom('a', 'a', 'b'),
  taskGroup: fc.constantFrom('front', 'removed'),
  clientStatus: fc.constantFrom('pending', 'running', 'failed'),
  status: fc.constantFrom('blocked', 'complete', 'canceled'),
  queued: fc.constantFrom(undefined, 0, 1, 2, 3),
});
type Change = ReturnType<typeof change.generate>['value'];

/** After each commit, one of the last snapshots is read; sometimes, an earlier state is restored first. */
const step = fc.record({
  changes: fc.array(change, { maxLength: 5 }),
  age: fc.constantFrom(0, 0, 0, 1, 2, 3),
  restores: fc.integer({ min: 0, max: 15 }).map((n) => n === 7),
});

function write(tx: StateTransaction, { table, isDelete, id, jobId, queued, ...rest }: Change): void {
  const { taskGroup, clientStatus, status } = rest;
  const own = { id, namespace: 'default', jobId };
  if (table === 'jobs') {
    if (isDelete) tx.delete(JOBS, `default/${jobId}`);
    else tx.put(JOBS, { namespace: 'default', id: jobId, version: 0, status: 'running' });
  } else if (isDelete) {
    tx.delete(table === 'allocations' ? ALLOCATIONS : EVALUATIONS, id);
  } else if (table === 'allocations') {
    const placed = { nodeId: 'n', desiredStatus: 'run', taskGroup, clientStatus } as const;
    tx.put(ALLOCATIONS, { ...STORED_ALLOCATION_WIRE.empty, ...own, ...placed });
  } else {
    const queuedAllocations = queued === undefined ? {} : { front: queued };
    tx.put(EVALUATIONS, { ...EVALUATION_WIRE.empty, ...own, status, queuedAllocations });
  }
}

function plainSummary(reader: StateReader, job: Job) {
  const zero = { Queued: 0, Complete: 0, Failed: 0, Running: 0, Starting: 0, Lost: 0, Unknown: 0 };
  const [newest] = reader
    .rows(EVALUATIONS)
    .filter(({ jobId, createIndex }) => jobId === job.id && createIndex >= job.createIndex)
    .filter(({ status, queuedAllocations }) => status !== 'canceled' && 'front' in queuedAllocations)
    .toSorted((a, b) => b.modifyIndex - a.modifyIndex);
  const groups: Record<string, typeof zero> = { front: { ...zero, Queued: newest?.queuedAllocations['front'] ?? 0 } };
  for (const { jobId, taskGroup, clientStatus } of reader.rows(ALLOCATIONS)) {
    if (jobId === job.id) (groups[taskGroup] ??= { ...zero })[FIELDS[clientStatus as keyof typeof FIELDS]] += 1;
  }
  return groups;
}

test('cached summaries equal those counted from all rows, in current and earlier snapshots', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 40, size: 'max' }), async (steps) => {
      const deps = { engine: new MemoryEngine(), clock: new SimClock(), logger: silentLogger, metrics: noMetrics };
      const state = new EngineStateStore({ tables: BUILT_IN_TABLES }, deps);
      await state.start();
      await new JobTallyCache({ state }).start();
      const snapshots: StateSnapshot[] = [];
      for (const { changes, age, restores } of steps) {
        const earlier = snapshots.at(-3);
        if (restores && earlier !== undefined) await state.replace(imageOf(earlier.index, imagePieces(earlier)));
        await state.transact((tx) => {
          for (const each of changes) write(tx, each);
        });
        snapshots.push(state.snapshot());
        const reader = snapshots.at(-1 - age) ?? state.snapshot();
        for (const { id, createIndex } of reader.rows(JOBS)) {
          const job = { ...SPEC, id, createIndex };
          expect(groupSummaries(reader, job)).toEqual(plainSummary(reader, job));
        }
      }
      await state.stop();
    }),
    { numRuns: 300 },
  );
});
