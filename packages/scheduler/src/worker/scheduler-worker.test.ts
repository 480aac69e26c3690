import { describe, expect, test } from '@jest/globals';
import type { Evaluation } from '@steppe/domain';
import { Deferred, noMetrics, sleep } from '@steppe/runtime';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { EvalBroker } from '../broker/eval-broker.js';
import type { EvalSource } from '../broker/eval-source.js';
import { schedulerError, versionMismatch } from '../errors.js';
import { evaluationOf } from '../testing/evaluation-of.js';
import { MemoryRegion } from '../testing/memory-region.js';
import type { Planner, PlannerBackend } from './planner.js';
import type { SchedulerContribution } from './scheduler-contribution.js';
import { SchedulerWorker } from './scheduler-worker.js';

const NO_RESULT = { nodeUpdate: {}, nodeAllocation: {}, rejectedNodes: [], refreshIndex: 0, allocIndex: 0 };
const DRAFT = {
  priority: 50,
  allAtOnce: false,
  job: { namespace: 'default', id: 'web' },
  nodeUpdate: {},
  nodeAllocation: {},
};

const NEVER = new AbortController().signal;

interface Options {
  readonly source?: Partial<EvalSource>;
  readonly link?: Partial<PlannerBackend>;
  readonly process?: SchedulerContribution['process'];
}

function setUp({ source = {}, link = {}, process = () => Promise.resolve() }: Options = {}) {
  const clock = new SimClock();
  const logger = new RecordingLogger();
  const region = new MemoryRegion(clock);
  const broker = new EvalBroker({}, { clock, random: new SeededRandom(1) });
  broker.setEnabled(true);
  const shutdown = new AbortController();
  const sent: [string, Evaluation, string][] = [];
  const send = (kind: string) => async (evaluation: Evaluation, token: string) =>
    void sent.push([kind, evaluation, token]);
  const worker = new SchedulerWorker(
    { id: 'w', enabledSchedulers: ['service'] },
    {
      source: {
        dequeue: (types, options) => broker.dequeue(types, options),
        ack: (id, token) => broker.ack(id, token),
        nack: (id, token) => broker.nack(id, token),
        ...source,
      },
      link: {
        stateAt: (index, options) => region.stateAt(index, options),
        submitPlan: async () => NO_RESULT,
        updateEval: async (evaluation, token) => {
          await send('update')(evaluation, token);
          await region.writeEvaluations([evaluation]);
        },
        createEval: send('create'),
        reblockEval: send('reblock'),
        ...link,
      },
      shutdown: shutdown.signal,
      schedulers: new Map([['service', { type: 'service', process }]]),
      clock,
      logger,
      metrics: noMetrics,
    },
  );
  return { clock, logger, region, broker, worker, shutdown, sent };
}
const shown = ({ status, workloadStatus }: SchedulerWorker) => `${status} ${workloadStatus}`;

describe('lifecycle', () => {
  test('passes through its states', async () => {
    const { worker, clock } = setUp();
    expect(shown(worker)).toBe('Starting UnknownStatus');
    const running = worker.run();
    expect(shown(worker)).toBe('Started WaitingToDequeue');
    worker.pause();
    expect(shown(worker)).toBe('Pausing WaitingToDequeue');
    await clock.advance(500);
    expect(shown(worker)).toBe('Paused Paused');
    worker.resume();
    expect(worker.status).toBe('Resuming');
    await clock.advance(0);
    expect(shown(worker)).toBe('Started WaitingToDequeue');
    worker.stop();
    expect(worker.status).toBe('Stopping');
    await running;
    expect(shown(worker)).toBe('Stopped Stopped');
  });

  test('pauses within one dequeue timeout when idle, and takes nothing until resumed', async () => {
    const { worker, clock, broker } = setUp();
    void worker.run();
    worker.pause();
    await clock.advance(550);
    expect(shown(worker)).toBe('Paused Paused');
    broker.enqueue(evaluationOf('a', { modifyIndex: 0 }));
    await clock.advance(100);
    expect(broker.stats().ready).toBe(1);
    worker.resume();
    await clock.advance(1);
    expect(broker.stats()).toMatchObject({ ready: 0, unacked: 0 });
    worker.stop();
  });

  test('pauses at once while waiting for a leader or for its state', async () => {
    const failing = setUp({ source: { dequeue: () => Promise.reject(new Error('No cluster leader')) } });
    void failing.worker.run();
    await failing.clock.advance(11_000);
    expect(failing.worker.workloadStatus).toBe('Backoff');
    const behind = setUp();
    void behind.worker.run();
    behind.broker.enqueue(evaluationOf('a', { modifyIndex: 9 }));
    await behind.clock.advance(5_001);
    for (const { worker, clock } of [failing, behind]) {
      worker.pause();
      await clock.advance(0);
      expect(shown(worker)).toBe('Paused Paused');
      worker.stop();
      await clock.advance(0);
      expect(worker.status).toBe('Stopped');
    }
    expect(failing.clock.pending).toBe(0);
  });

  test('pauses without further waiting if told to while a dequeue is refused', async () => {
    let refuse = (): void => undefined;
    const dequeue = () => new Promise<never>((_, reject) => (refuse = () => reject(new Error('No cluster leader'))));
    const { worker, clock } = setUp({ source: { dequeue } });
    void worker.run();
    worker.pause();
    refuse();
    await clock.advance(0);
    expect(shown(worker)).toBe('Paused Paused');
    worker.stop();
  });

  test('never appears as started when stopped while paused', async () => {
    const { worker, clock } = setUp();
    const running = worker.run();
    worker.pause();
    await clock.advance(500);
    worker.stop();
    expect(worker.status).toBe('Stopping');
    await running;
    expect(shown(worker)).toBe('Stopped Stopped');
    expect(clock.pending).toBe(0);
  });

  test('stays stopped', async () => {
    const { worker } = setUp();
    const running = worker.run();
    worker.stop();
    await running;
    worker.pause();
    worker.resume();
    expect(shown(worker)).toBe('Stopped Stopped');
  });

  test('cancels a pause that has not taken effect yet on resume', async () => {
    const { worker, clock, broker } = setUp();
    void worker.run();
    worker.pause();
    expect(worker.status).toBe('Pausing');
    worker.resume();
    await clock.advance(1_000);
    expect(worker.status).toBe('Started');
    broker.enqueue(evaluationOf('a', { modifyIndex: 0 }));
    await clock.advance(1);
    expect(broker.stats()).toMatchObject({ ready: 0, unacked: 0, waiting: 0 });
    worker.stop();
  });

  test('pauses again if told to while resuming', async () => {
    const { worker, clock } = setUp();
    void worker.run();
    worker.pause();
    await clock.advance(500);
    worker.resume();
    worker.pause();
    await clock.advance(500);
    expect(shown(worker)).toBe('Paused Paused');
    worker.stop();
  });
});

describe('processing an evaluation', () => {
  test('acks when the scheduler is done, and nacks when it fails', async () => {
    const outcomes = [Promise.resolve(), Promise.reject(new Error('no idea'))];
    outcomes[1]?.catch(() => undefined);
    const { worker, clock, broker, logger } = setUp({ process: () => outcomes.shift() ?? Promise.resolve() });
    void worker.run();
    broker.enqueue(evaluationOf('a', { modifyIndex: 0 }));
    await clock.advance(0);
    expect(broker.stats()).toMatchObject({ unacked: 0, waiting: 0 });
    broker.enqueue(evaluationOf('b', { modifyIndex: 0 }));
    await clock.advance(0);
    expect(broker.stats()).toMatchObject({ unacked: 0, waiting: 1 });
    expect(logger.lines.at(-1)?.fields).toMatchObject({ eval_id: 'b', error: 'no idea' });
    worker.stop();
  });

  test('returns an evaluation untouched that arrives while the server stops, and ends', async () => {
    const processed: string[] = [];
    const { worker, broker, shutdown, clock } = setUp({
      // An evaluation in flight arrives even if the caller has aborted.
      source: { dequeue: (types, { timeoutMs }) => broker.dequeue(types, { timeoutMs, signal: NEVER }) },
      process: async ({ id }) => void processed.push(id),
    });
    const running = worker.run();
    shutdown.abort();
    worker.stop();
    broker.enqueue(evaluationOf('a', { modifyIndex: 0 }));
    await running;
    expect(processed).toEqual([]);
    expect(shown(worker)).toBe('Stopped Stopped');
    expect(broker.stats()).toMatchObject({ unacked: 0, waiting: 1 });
    broker.setEnabled(false);
    expect(clock.pending).toBe(0);
  });

  test('returns an evaluation after five seconds if the state lags behind, and waits for the state', async () => {
    const { worker, clock, broker, logger, region } = setUp();
    void worker.run();
    broker.enqueue(evaluationOf('a', { modifyIndex: 1 }));
    await clock.advance(4_999);
    expect(worker.workloadStatus).toBe('WaitingForRaft');
    expect(broker.stats().unacked).toBe(1);
    await clock.advance(1);
    expect(broker.stats()).toMatchObject({ unacked: 0, waiting: 1 });
    expect(logger.lines[0]?.fields).toMatchObject({ error: 'timed out after 5s waiting for index=1' });
    await clock.advance(30_000);
    expect(broker.stats()).toMatchObject({ unacked: 0, ready: 1 });
    await region.writeEvaluations([]);
    await clock.advance(1_000);
    expect(broker.stats()).toMatchObject({ unacked: 0, ready: 0 });
    worker.stop();
  });

  test('takes evaluations again after fifty seconds, even if the state still lags', async () => {
    const { worker, clock, broker } = setUp();
    void worker.run();
    broker.enqueue(evaluationOf('a', { modifyIndex: 1 }));
    await clock.advance(54_900);
    expect(broker.stats()).toMatchObject({ ready: 1, unacked: 0 });
    await clock.advance(200);
    expect(broker.stats()).toMatchObject({ unacked: 1 });
    worker.stop();
    await clock.advance(0);
    expect(broker.stats()).toMatchObject({ unacked: 0, waiting: 1 });
  });

  test('returns the evaluation on any other failure to get the state', async () => {
    const stateAt = () => Promise.reject(new Error('disk on fire'));
    const { worker, clock, broker } = setUp({ link: { stateAt } });
    void worker.run();
    broker.enqueue(evaluationOf('a', { modifyIndex: 1 }));
    await clock.advance(0);
    expect(broker.stats()).toMatchObject({ unacked: 0, waiting: 1 });
    expect(worker.workloadStatus).toBe('WaitingToDequeue');
    worker.stop();
  });

  test('uses a state that is already available, even with an aborted signal', async () => {
    const { region } = setUp();
    await expect(region.stateAt(0, { timeoutMs: 0, signal: AbortSignal.abort() })).resolves.toMatchObject({ index: 0 });
  });
});

describe('dequeuing', () => {
  test('retries failures with increasing delays, and logs them only after ten seconds', async () => {
    const calls: number[] = [];
    const { worker, clock, logger } = setUp({
      source: {
        dequeue: () => {
          calls.push(clock.monotonic());
          return Promise.reject(new Error('no leader'));
        },
      },
    });
    const running = worker.run();
    await clock.advance(9_999);
    expect(calls.slice(0, 5)).toEqual([0, 20, 60, 140, 300]);
    expect(worker.workloadStatus).toBe('Backoff');
    expect(logger.lines).toEqual([]);
    await clock.advance(40_000);
    expect(logger.messages('error').length).toBeGreaterThan(2);
    expect((calls.at(-1) ?? 0) - (calls.at(-2) ?? 0)).toBe(10_000);
    worker.stop();
    await running;
    expect(clock.pending).toBe(0);
  });

  test('does not log failures while the region elects another leader, however long the worker has run', async () => {
    let hasLeader = true;
    const { worker, clock, logger } = setUp({
      source: {
        dequeue: async () => {
          if (!hasLeader) throw new Error('no leader');
          await sleep(clock, 100);
          return undefined;
        },
      },
    });
    const running = worker.run();
    for (let election = 1; election <= 3; election += 1) {
      await clock.advance(60_000);
      hasLeader = false;
      await clock.advance(5_000);
      hasLeader = true;
    }
    expect(logger.lines).toEqual([]);
    worker.stop();
    await clock.advance(1_000);
    await running;
  });

  test('warns once, after a minute, that the region has no leader', async () => {
    const { worker, clock, logger } = setUp({
      source: { dequeue: () => Promise.reject(new Error('No cluster leader')) },
    });
    const running = worker.run();
    await clock.advance(59_000);
    expect(logger.lines).toEqual([]);
    await clock.advance(600_000);
    expect(logger.lines).toHaveLength(1);
    expect(logger.messages('warn')).toEqual(['scheduling is paused until the region has a leader']);
    worker.stop();
    await running;
  });

  test('does not log a disabled broker while stopping', async () => {
    let refuse: (error: Error) => void = () => undefined;
    const { worker, clock, logger } = setUp({
      source: {
        dequeue: () =>
          new Promise((_, reject) => {
            refuse = reject;
          }),
      },
    });
    const running = worker.run();
    await clock.advance(20_000);
    worker.stop();
    refuse(new Error('eval broker disabled'));
    await running;
    expect(logger.lines).toEqual([]);
    expect(worker.status).toBe('Stopped');
  });

  test('waits thirty seconds before asking a leader of another version again', async () => {
    let calls = 0;
    const dequeue = () => {
      calls += 1;
      return Promise.reject(versionMismatch(1, 2));
    };
    const { worker, clock } = setUp({ source: { dequeue } });
    void worker.run();
    await clock.advance(29_999);
    expect(calls).toBe(1);
    await clock.advance(1);
    expect(calls).toBe(2);
    worker.stop();
  });
});

describe('planner', () => {
  const acting = async (
    act: (planner: Planner, evaluation: Evaluation, region: MemoryRegion) => Promise<unknown>,
    options: Options = {},
  ) => {
    const errors: unknown[] = [];
    const set = setUp({
      ...options,
      process: async (evaluation, planner) => {
        await act(planner, evaluation, set.region).catch((error: unknown) => errors.push(error));
      },
    });
    void set.worker.run();
    await set.region.writeEvaluations([]);
    set.broker.enqueue(evaluationOf('a', { modifyIndex: 1, queuedAllocations: { front: 2 } }));
    await set.clock.advance(0);
    return { ...set, errors };
  };

  test('stamps writes with the time and the index of the initial state', async () => {
    const { sent, clock, worker, region } = await acting(async (planner, evaluation, state) => {
      await state.writeEvaluations([]);
      await planner.updateEval({ ...evaluation, status: 'complete' });
    });
    const written = { id: 'a', status: 'complete', snapshotIndex: 1, modifyTimeMs: clock.now() };
    expect(sent).toMatchObject([['update', written, expect.any(String)]]);
    expect(region.evaluation('a')).toMatchObject({ ...written, modifyIndex: region.index });
    worker.stop();
  });

  test('writes a blocked evaluation first only if its queued allocations have changed', async () => {
    const { sent, worker } = await acting(async (planner, evaluation) => {
      await planner.reblockEval({ ...evaluation, status: 'blocked' });
      await planner.reblockEval({ ...evaluation, status: 'blocked', queuedAllocations: { front: 1 } });
    });
    expect(
      sent.map(([kind, { status, queuedAllocations, snapshotIndex }]) => [
        kind,
        status,
        queuedAllocations['front'],
        snapshotIndex,
      ]),
    ).toEqual([
      ['reblock', 'blocked', 2, 1],
      ['update', 'blocked', 1, 1],
      ['reblock', 'blocked', 1, 1],
    ]);
    worker.stop();
  });

  test('retries while a new leader starts, and shows it in the worker status', async () => {
    const errors = [new Error('No cluster leader'), new Error('plan queue is disabled')];
    const { clock, worker, broker } = await acting((planner) => planner.submitPlan(DRAFT), {
      link: { submitPlan: () => (errors.length > 0 ? Promise.reject(errors.shift()) : Promise.resolve(NO_RESULT)) },
    });
    expect(worker.workloadStatus).toBe('Backoff');
    await clock.advance(500);
    expect(worker.workloadStatus).toBe('Backoff');
    await clock.advance(1_000);
    expect(broker.stats().unacked).toBe(0);
    expect(worker.workloadStatus).toBe('WaitingToDequeue');
    worker.stop();
  });

  test('treats all other errors as final', async () => {
    const { errors, worker } = await acting((planner) => planner.submitPlan(DRAFT), {
      link: { submitPlan: () => Promise.reject(new Error('evaluation token does not match')) },
    });
    expect(errors).toMatchObject([{ message: 'evaluation token does not match' }]);
    worker.stop();
  });

  test('returns a newer state when the leader names one', async () => {
    for (const refreshIndex of [0, 1]) {
      let newIndex: number | undefined;
      const { worker } = await acting(
        async (planner) => {
          newIndex = (await planner.submitPlan(DRAFT)).newState?.index;
        },
        { link: { submitPlan: async () => ({ ...NO_RESULT, refreshIndex }) } },
      );
      expect(newIndex).toBe(refreshIndex === 0 ? undefined : 1);
      worker.stop();
    }
  });
});

describe('while results are being stored', () => {
  async function withSlowStorage(jobIds: readonly string[]) {
    const stored = new Deferred<void>();
    const processed: string[] = [];
    const parts = setUp({
      link: { updateEval: () => stored.promise },
      process: (evaluation, planner) => {
        processed.push(evaluation.id);
        return planner.updateEval({ ...evaluation, status: 'complete' });
      },
    });
    for (const [at, jobId] of jobIds.entries())
      parts.broker.enqueue(evaluationOf(`e${at}`, { jobId, createIndex: at, modifyIndex: 0 }));
    const running = parts.worker.run();
    await parts.clock.advance(1);
    return { ...parts, stored, processed, running };
  }

  test('goes on with other jobs, but not with the same one', async () => {
    const { clock, stored, processed } = await withSlowStorage(['a', 'a', 'b']);
    expect(processed).toEqual(['e0', 'e2']);
    stored.resolve();
    await clock.advance(1);
    expect(processed).toEqual(['e0', 'e2', 'e1']);
  });

  test('holds a limited number of evaluations', async () => {
    const { processed } = await withSlowStorage(Array.from({ length: 100 }, (_, at) => `job-${at}`));
    expect(processed).toHaveLength(65);
  });

  test('ends its run only after it has acked them', async () => {
    const { worker, broker, clock, stored, running } = await withSlowStorage(['a', 'b']);
    const unacked = running.then(() => broker.stats().unacked);
    worker.stop();
    await clock.advance(1);
    stored.resolve();
    expect(await unacked).toBe(0);
  });
});

describe('a worker that an evaluation has freed', () => {
  test('takes a limited number of further ones, and is shown as busy until they have ended', async () => {
    const written = new Deferred<void>();
    const { worker, clock, broker } = setUp({
      process: (_evaluation, planner) => {
        planner.freeWorker?.();
        return written.promise;
      },
    });
    void worker.run();
    broker.enqueue(evaluationOf('first', { modifyIndex: 0 }));
    await clock.advance(0);
    expect(shown(worker)).toBe('Started Scheduling');
    worker.pause();
    await clock.advance(0);
    expect(shown(worker)).toBe('Pausing Scheduling');
    worker.resume();
    for (let at = 0; at < 100; at += 1) broker.enqueue(evaluationOf(`${at}`, { jobId: `${at}`, modifyIndex: 0 }));
    await clock.advance(0);
    expect(broker.stats().unacked).toBe(65);
    written.resolve();
    await clock.advance(0);
    expect([shown(worker), broker.stats().ready]).toEqual(['Started WaitingToDequeue', 0]);
  });
});

test('a pause of the broker during an evaluation is no error', async () => {
  const { worker, clock, broker, logger } = setUp({
    link: { submitPlan: () => Promise.reject(schedulerError('EVAL_NOT_OUTSTANDING')) },
    process: async (_evaluation, planner) => {
      broker.setEnabled(false);
      await planner.submitPlan(DRAFT);
    },
  });
  void worker.run();
  broker.enqueue(evaluationOf('first', { modifyIndex: 0 }));
  await clock.advance(0);
  expect((['info', 'warn', 'error'] as const).map((level) => logger.messages(level).length)).toEqual([1, 0, 0]);
});
