import { expect, test } from '@jest/globals';
import { sleep } from '../clock/clock.js';
import { RecordingLogger } from '../simulation/recording-logger.js';
import { SimClock } from '../simulation/sim-clock.js';
import { Duty, type DutyOptions } from './duty.js';

function create(options: Omit<DutyOptions, 'task'>, clock = new SimClock()) {
  const logger = new RecordingLogger();
  const duty = new Duty({ task: 'work', ...options }, { clock, logger });
  duty.start();
  return { clock, duty, logger };
}

function createLeadership() {
  const listeners = new Set<(isLeader: boolean) => void>();
  const leadership = {
    isLeader: false,
    onDidChange: (listener: (isLeader: boolean) => void) => (listeners.add(listener), () => listeners.delete(listener)),
  };
  const lead = (isLeader: boolean) => {
    leadership.isLeader = isLeader;
    for (const listener of listeners) listener(isLeader);
  };
  return { lead, leadership, listeners };
}

test('pauses for the interval after each round, or as long as the round says, unless it is woken', async () => {
  const times: number[] = [];
  const clock = new SimClock();
  const round = () => (times.push(clock.monotonic()) === 2 ? 5 : undefined);
  const { duty } = create({ intervalMs: 100, delayMs: 10, round }, clock);
  await clock.advance(150);
  duty.wake();
  await clock.advance(0);
  await duty.stop();
  expect([times, clock.pending]).toEqual([[10, 110, 115, 150], 0]);
});

test('repeats a failed round for ever, logs once a minute, and warns in health only while failures last', async () => {
  let isBroken = true;
  const { clock, duty, logger } = create({ round: () => (isBroken ? Promise.reject(new Error('no')) : undefined) });
  await clock.advance(20_000);
  expect(logger.faults.messages).toEqual([]);
  await clock.advance(30_000);
  expect(logger.faults.messages).toEqual(['the agent fails to work']);
  expect(logger.lines.filter(({ level }) => level === 'warn')).toMatchObject([{ message: 'failed to work' }]);
  await clock.advance(3_600_000);
  isBroken = false;
  await clock.advance(60_000);
  expect(logger.faults.messages).toEqual([]);
  await duty.stop();
});

test('the rounds of two terms do not overlap, and a stop waits for the last one', async () => {
  const { lead, leadership } = createLeadership();
  const clock = new SimClock();
  const events: string[] = [];
  const round = async (signal: AbortSignal) => {
    events.push(`begin ${clock.monotonic()}`);
    await sleep(clock, 10);
    events.push(signal.aborted ? 'aborted' : 'end');
  };
  const { duty } = create({ whileLeading: leadership, round }, clock);
  await clock.advance(5);
  for (const isLeader of [true, false, true, false, true]) lead(isLeader);
  await clock.advance(15);
  const stopped = duty.stop().then(() => events.push('stopped'));
  await clock.advance(100);
  await stopped;
  expect(events).toEqual(['begin 5', 'aborted', 'begin 15', 'aborted', 'stopped']);
});

test('keeps no timer, listener or fault after its term or its stop', async () => {
  const { lead, leadership, listeners } = createLeadership();
  const round = () => Promise.reject(new Error('no'));
  const { clock, duty, logger } = create({ whileLeading: leadership, fault: 'broken', round });
  for (let term = 0; term < 3; term += 1) {
    lead(true);
    await clock.advance(0);
    expect([clock.pending, logger.faults.messages]).toEqual([1, ['broken']]);
    lead(false);
    await clock.advance(0);
    expect([clock.pending, logger.faults.messages]).toEqual([0, []]);
  }
  await duty.stop();
  expect(listeners.size).toBe(0);
});

test('logs a new cause at once, but no more than three in a minute', async () => {
  const causes = ['a', 'a', 'b', 'a', 'c', 'd', 'e'];
  const round = () => (causes.length > 0 ? Promise.reject(new Error(causes.shift())) : undefined);
  const { clock, duty, logger } = create({ retry: { baseMs: 1, maxMs: 1 }, round });
  await clock.advance(1_000);
  await duty.stop();
  expect(logger.lines.filter(({ level }) => level === 'warn')).toMatchObject(
    ['a', 'b', 'c'].map((error) => ({ fields: { error } })),
  );
});
