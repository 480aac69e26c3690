import { expect, test } from '@jest/globals';
import { SCHEDULER_TYPES } from '@steppe/domain';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { SchedulingMonitor } from './scheduling-monitor.js';

const OLD = ['_core', 'service', 'batch', 'system'];
type Answers = Record<string, readonly string[] | undefined>;

/** @param answers - of the other servers; `undefined` for one that does not answer */
async function start(numSchedulers: number, enabledSchedulers: readonly string[], answers: Answers) {
  const [clock, logger] = [new SimClock(), new RecordingLogger()];
  const asked: string[] = [];
  const monitor = new SchedulingMonitor({
    pool: { configuration: () => ({ numSchedulers, enabledSchedulers }) },
    others: () => Object.keys(answers),
    ask: async (address) => {
      asked.push(address);
      return answers[address] ?? Promise.reject(new Error('unknown method'));
    },
    isBrokerPaused: () => false,
    clock,
    logger,
  });
  await monitor.start();
  await clock.advance(10_000);
  return { monitor, clock, logger, asked };
}

test.each<[string, number, readonly string[], Answers, string | undefined]>([
  ['no server has workers', 0, SCHEDULER_TYPES, { b: [] }, 'num_schedulers is 0 on every running server'],
  ['the only server omits a type', 1, OLD, {}, 'type sysbatch are not scheduled: enabled_schedulers'],
  ['only a server without workers lists a type', 0, SCHEDULER_TYPES, { b: OLD }, 'type sysbatch are not'],
  ['another server has the workers', 0, SCHEDULER_TYPES, { b: [], c: SCHEDULER_TYPES }, undefined],
  ['the servers divide the types', 1, OLD, { b: ['_core', 'sysbatch'] }, undefined],
  ['a server does not answer', 0, SCHEDULER_TYPES, { b: undefined }, undefined],
])('warns once or not at all if %s', async (_, count, types, answers, text) => {
  const { monitor, logger } = await start(count, types, answers);
  expect(logger.messages('warn')).toEqual(text === undefined ? [] : [expect.stringContaining(text)]);
  expect(monitor.workerWarning).toBe(logger.messages('warn')[0]);
});

test('follows changes on other servers, and their loss', async () => {
  const answers: Answers = { b: [] };
  const { monitor, clock } = await start(1, OLD, answers);
  answers['b'] = SCHEDULER_TYPES;
  await clock.advance(10_000);
  expect(monitor.workerWarning).toBeUndefined();
  delete answers['b'];
  expect(monitor.workerWarning).toContain('sysbatch');
});

test('a server that schedules everything asks no other', async () => {
  expect((await start(1, SCHEDULER_TYPES, { b: [] })).asked).toEqual([]);
});
