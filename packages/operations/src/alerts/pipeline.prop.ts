import { expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import assert from 'node:assert/strict';
import { decodeState, encodeState } from './alert-state.js';
import { digest, type Alert } from './alert.js';
import type { Notification } from './notification.js';
import { runPipeline, type PipelineState } from './pipeline.js';
import type { Send } from './stages/deliver.js';
import { HOLD_MS, POLL_MS } from './timings.js';

/** Durations are counted in polls. An alert is promised within two minutes. */
const MINUTE = 3;
const PROMISED = (2 * 60_000) / POLL_MS - 1;

const fault = (subject: string, more: Partial<Alert> = {}): Alert => ({
  id: digest(subject),
  owner: 'namespace default',
  check: 'jobs.failing',
  severity: 'warning',
  subject,
  cause: '',
  remedy: '',
  holdMs: HOLD_MS,
  ...more,
});
const many = (count: number, owner: string, name = owner): readonly Alert[] =>
  Array.from({ length: count }, (_, n) => fault(`${n} ${name}`, { owner }));

class Run {
  state: PipelineState = { alerts: [] };
  notifications: Omit<Notification, 'region'>[] = [];
  #nowMs = 0;

  /** Returns the subjects of each delivered notification. A minus marks the resolved alerts. */
  async poll(
    alerts: readonly Alert[],
    times = 1,
    { isOutage = false, isDown = false } = {},
  ): Promise<readonly string[]> {
    const send: Send = async (changes) => {
      if (!isDown) this.notifications.push(changes);
      return !isDown;
    };
    const from = this.notifications.length;
    for (let n = 0; n < times; n += 1) {
      this.#nowMs += POLL_MS;
      this.state = await runPipeline(this.state, { alerts, isUnknown: () => isOutage }, { nowMs: this.#nowMs, send });
    }
    return this.notifications
      .slice(from)
      .map(({ began, ended }) =>
        [...began.map((each) => each.subject), ...ended.map((each) => `-${each.subject}`)].join(),
      );
  }

  restart(): void {
    this.state = decodeState(encodeState(this.state)) ?? { alerts: [] };
  }
}

test('whatever fails meanwhile, the receiver gets no repeated or false alert, and ends up with exactly the open ones', async () => {
  const first = Number(process.env['FUZZ_SEED'] ?? 1);
  for (let seed = first; seed < first + 40; seed += 1) {
    const random = new SeededRandom(seed);
    const run = new Run();
    const notified = new Map<string, string>();
    const present = new Map<string, Alert>();
    const mode = { isOutage: false, isDown: false };
    const poll = async (): Promise<void> => {
      const wasUndelivered = run.state.isUndelivered === true;
      await run.poll(mode.isOutage ? [] : [...present.values()], 1, mode);
      for (const { began, ended } of run.notifications.splice(0)) {
        assert.ok(began.length + ended.length > 0 ? !mode.isOutage : wasUndelivered, `seed ${seed}`);
        for (const { subject, severity } of began) {
          assert.ok(
            present.has(subject) && ![severity, 'critical'].includes(notified.get(subject) ?? ''),
            `seed ${seed}`,
          );
          notified.set(subject, severity);
        }
        for (const { subject } of ended) assert.ok(!present.has(subject) && notified.delete(subject), `seed ${seed}`);
      }
    };
    for (let n = 0; n < 300; n += 1) {
      const [subject, dice] = [`${Math.floor(random.next() * 6)}`, random.next()];
      const severity = random.next() < 0.3 ? 'critical' : 'warning';
      if (dice < 0.15) present.set(subject, fault(subject, { severity, cause: `${n}` }));
      else if (dice < 0.3) present.delete(subject);
      else if (dice < 0.34) mode.isOutage = !mode.isOutage;
      else if (dice < 0.38) mode.isDown = !mode.isDown;
      else if (dice < 0.4) run.restart();
      await poll();
    }
    Object.assign(mode, { isOutage: false, isDown: false });
    for (let n = 0; n < PROMISED; n += 1) await poll();
    expect({ seed, unreported: [...present.keys()].filter((each) => !notified.has(each)) }).toEqual({
      seed,
      unreported: [],
    });
    for (let n = 0; n < 61 * MINUTE; n += 1) await poll();
    expect([seed, ...[...notified.keys()].toSorted()]).toEqual([seed, ...[...present.keys()].toSorted()]);
  }
});

test('a fault and its end are reported once each, in time, and what is brief is not', async () => {
  const run = new Run();
  expect([...(await run.poll([fault('a')], PROMISED - 1)), ...(await run.poll([], 2 * MINUTE))]).toEqual([]);
  expect(await run.poll([fault('a')], PROMISED)).toEqual(['a']);
  expect(await run.poll([fault('a', { cause: 'other', check: 'jobs.blocked' })], 60 * MINUTE)).toEqual([]);
  expect(await run.poll([fault('a', { severity: 'critical' })], 60 * MINUTE)).toEqual(['a']);
  expect(await run.poll([], 60 * MINUTE, { isOutage: true })).toEqual([]);
  expect(await run.poll([], PROMISED)).toEqual(['-a']);
});

test('a failed run that one poll has seen is reported, and then its end', async () => {
  const run = new Run();
  expect([...(await run.poll([fault('a', { isEvent: true })])), ...(await run.poll([], PROMISED))]).toEqual([
    'a',
    '-a',
  ]);
});

test('findings that appear over a minute are one notification, and so are their ends', async () => {
  const run = new Run();
  const all = ['a', 'b', 'c', 'd'].map((name) => fault(name));
  const began: string[] = [];
  for (const count of [1, 2, 3, 4]) began.push(...(await run.poll(all.slice(0, count))));
  expect([...began, ...(await run.poll(all, 5 * MINUTE))]).toEqual(['a,b,c,d']);
  const ended: string[] = [];
  for (const count of [1, 2, 3]) ended.push(...(await run.poll(all.slice(count))));
  expect([...ended, ...(await run.poll([], 5 * MINUTE))]).toEqual(['-a,-b,-c,-d']);
});

test('a brief restart is not reported with a fault of another kind that is due meanwhile', async () => {
  const run = new Run();
  await run.poll([fault('a')], 2);
  expect(await run.poll([fault('a'), fault('node', { check: 'nodes.down' })], 3)).toEqual(['a']);
  expect(await run.poll([fault('a')], 10 * MINUTE)).toEqual([]);
});

test.each([1, 2, 5, 10, 30, 100])(
  'a fault that comes and goes every %i polls for a day is reported a few times',
  async (polls) => {
    const run = new Run();
    for (let n = 0; n < 24 * 60 * MINUTE; n += 2 * polls) {
      await run.poll([fault('a')], polls);
      await run.poll([], polls);
    }
    expect(run.notifications.length).toBeGreaterThan(0);
    expect(run.notifications.length).toBeLessThanOrEqual(7);
  },
);

test('thousands of findings of one team are one notification, and hide none of another', async () => {
  const run = new Run();
  const flood = many(5_000, 'rival');
  expect(await run.poll([...flood, ...many(1, 'shop')], 2 * PROMISED)).toEqual([
    expect.stringMatching(/^0 rival,0 shop,1 rival.*more findings of rival$/),
  ]);
  run.restart();
  expect(await run.poll([...flood, ...many(2, 'shop')], 2 * PROMISED)).toEqual(['1 shop']);
  expect(await run.poll([], 2 * PROMISED)).toHaveLength(1);
});

test.each(['"', '😀', 'a'])('the state of any number of teams fits in its store, with names of %s', async (letter) => {
  const run = new Run();
  const all = Array.from({ length: 400 }, (_, n) => many(3, `${n}`, `${n}${letter.repeat(300)}`)).flat();
  const longest = all.map((each) => ({ ...each, check: 'security.state-secret' }));
  const crashing = new Run();
  const series = (lastMs: number): readonly Alert[] =>
    longest.map((each) => ({ ...each, series: { lastMs, ageMs: 0 } }));
  await crashing.poll(series(2e12), PROMISED);
  await crashing.poll(series(2e12 + 1), PROMISED);
  await crashing.poll([], 2);
  expect(Buffer.byteLength(encodeState(crashing.state))).toBeLessThan(60 * 1_024);
  expect(await run.poll(longest, 2 * PROMISED)).toEqual([expect.stringContaining('more findings of the region')]);
  expect(Buffer.byteLength(encodeState(run.state))).toBeLessThan(60 * 1_024);
  run.restart();
  expect(await run.poll(longest, 2 * PROMISED)).toEqual([]);
});

test('a watcher that restarts after every second poll still reports a fault, a failed run, and their ends', async () => {
  const run = new Run();
  const told = [...(await run.poll([fault('a'), fault('run', { isEvent: true })]))];
  for (const alerts of [[fault('a')], []])
    for (let n = 0; n < PROMISED; n += 1) {
      run.restart();
      told.push(...(await run.poll(alerts, 2)));
    }
  expect(told.join().split(',').toSorted()).toEqual(['-a', '-run', 'a', 'run']);
});

/** Polls a job that crashes at these minutes, with restarts of the watcher. Returns the minutes of the notifications. */
async function toldOfCrashes(
  minutes: readonly number[],
  hours: number,
  others: readonly Alert[] = [],
): Promise<readonly number[]> {
  const run = new Run();
  const told: number[] = [];
  for (let poll = 0; poll < hours * 60 * MINUTE; poll += 1) {
    const last = minutes.findLast((minute) => minute * MINUTE <= poll);
    const series = {
      lastMs: (last ?? 0) * 60_000,
      ageMs: poll * POLL_MS - (last ?? 0) * 60_000,
      coveredBy: digest('loop'),
    };
    const found = last === undefined ? [] : [fault('crash', { check: 'jobs.crashes', isEvent: true, series })];
    if ((await run.poll([...found, ...others])).join().includes('crash')) told.push(Math.round(poll / MINUTE));
    if (poll % 50 === 49) run.restart();
  }
  return told;
}

test('a single crash is told once, without an end, and so is each rare one', async () => {
  expect(await toldOfCrashes([0], 3)).toEqual([1]);
  expect(await toldOfCrashes([0, 120, 600], 12)).toEqual([1, 121, 601]);
});

test('a crash every 16 minutes is told at once, and summarized after an hour, six hours, and then daily', async () => {
  const minutes = Array.from({ length: 200 }, (_, n) => 16 * n);
  expect(await toldOfCrashes(minutes, 32)).toEqual([1, 60, 408, 1_840]);
});

test('the last repeat of a crash is told although no other follows', async () => {
  expect(await toldOfCrashes([0, 10], 3)).toEqual([1, 60]);
});

test('a summary is sent although its job is stopped meanwhile', async () => {
  const run = new Run();
  const crashAt = (lastMs: number): readonly Alert[] => [
    fault('crash', { isEvent: true, series: { lastMs, ageMs: 0 } }),
  ];
  expect([...(await run.poll(crashAt(0), PROMISED)), ...(await run.poll(crashAt(600_000)))]).toEqual(['crash']);
  expect(await run.poll([], 60 * MINUTE)).toEqual(['crash']);
});

test('crashes are not told beside the alert about their loop', async () => {
  expect(await toldOfCrashes([0, 1, 2, 70], 2, [fault('loop')])).toEqual([]);
});

test('the crashes of many jobs are one notification, and a later one beyond the quota is told too', async () => {
  const run = new Run();
  const crashed =
    (lastMs: number) =>
    (alert: Alert): Alert => ({ ...alert, series: { lastMs, ageMs: 0 } });
  const first = many(50, 'rival').map(crashed(1));
  expect((await run.poll(first, 2 * PROMISED)).map((each) => each.split(',').length)).toEqual([11]);
  const later = many(1, 'rival', 'late').map(crashed(7_200_000));
  expect(await run.poll([...first, ...later], 2 * PROMISED)).toEqual(['more findings of rival']);
});
