import { expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import assert from 'node:assert/strict';
import { advance, HOLD_MS, POLL_MS } from './advance.js';
import type { Notice } from './notice.js';
import { decodeEntries, digest, encodeState, type Sighted, type WatchState } from './watch-state.js';

const MINUTE = 3;
const PROMISED = (2 * 60_000) / POLL_MS - 1;

const fault = (subject: string, more: Partial<Sighted> = {}): Sighted => ({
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
const many = (count: number, owner: string, name = owner): readonly Sighted[] =>
  Array.from({ length: count }, (_, n) => fault(`${n} ${name}`, { owner }));

class Run {
  state: WatchState = { entries: [] };
  notices: Omit<Notice, 'region'>[] = [];
  #nowMs = 0;

  /** @returns the subjects of each delivered notice, those that have ended with a minus */
  look(findings: readonly Sighted[], times = 1, { isBlind = false, isDown = false } = {}): readonly string[] {
    const from = this.notices.length;
    for (let n = 0; n < times; n += 1) {
      const { state, due } = advance(this.state, { findings, hides: () => isBlind }, (this.#nowMs += POLL_MS));
      this.state = due === undefined || isDown ? state : due.delivered;
      if (due !== undefined && !isDown) this.notices.push(due.notice);
    }
    return this.notices
      .slice(from)
      .map(({ began, ended }) =>
        [...began.map((each) => each.subject), ...ended.map((each) => `-${each.subject}`)].join(),
      );
  }

  restart(): void {
    this.state = { entries: decodeEntries(encodeState(this.state)) ?? [] };
  }
}

test('whatever fails meanwhile, the receiver hears nothing twice or untrue, and in the end knows what holds', () => {
  const first = Number(process.env['FUZZ_SEED'] ?? 1);
  for (let seed = first; seed < first + 40; seed += 1) {
    const random = new SeededRandom(seed);
    const run = new Run();
    const believed = new Map<string, string>();
    const holding = new Map<string, Sighted>();
    const mode = { isBlind: false, isDown: false };
    const look = (): void => {
      run.look(mode.isBlind ? [] : [...holding.values()], 1, mode);
      for (const { began, ended } of run.notices.splice(0)) {
        assert.ok(began.length + ended.length > 0 && !mode.isBlind, `seed ${seed}`);
        for (const { subject, severity } of began) {
          assert.ok(
            holding.has(subject) && ![severity, 'critical'].includes(believed.get(subject) ?? ''),
            `seed ${seed}`,
          );
          believed.set(subject, severity);
        }
        for (const { subject } of ended) assert.ok(!holding.has(subject) && believed.delete(subject), `seed ${seed}`);
      }
    };
    for (let n = 0; n < 300; n += 1) {
      const [subject, dice] = [`${Math.floor(random.next() * 6)}`, random.next()];
      const severity = random.next() < 0.3 ? 'critical' : 'warning';
      if (dice < 0.15) holding.set(subject, fault(subject, { severity, cause: `${n}` }));
      else if (dice < 0.3) holding.delete(subject);
      else if (dice < 0.34) mode.isBlind = !mode.isBlind;
      else if (dice < 0.38) mode.isDown = !mode.isDown;
      else if (dice < 0.4) run.restart();
      look();
    }
    Object.assign(mode, { isBlind: false, isDown: false });
    for (let n = 0; n < PROMISED; n += 1) look();
    expect({ seed, untold: [...holding.keys()].filter((each) => !believed.has(each)) }).toEqual({ seed, untold: [] });
    for (let n = 0; n < 61 * MINUTE; n += 1) look();
    expect([seed, ...[...believed.keys()].toSorted()]).toEqual([seed, ...[...holding.keys()].toSorted()]);
  }
});

test('a fault and its end are told once each, in time, and what is brief is not', () => {
  const run = new Run();
  expect([...run.look([fault('a')], PROMISED - 1), ...run.look([], 2 * MINUTE)]).toEqual([]);
  expect(run.look([fault('a')], PROMISED)).toEqual(['a']);
  expect(run.look([fault('a', { cause: 'other', check: 'jobs.blocked' })], 60 * MINUTE)).toEqual([]);
  expect(run.look([fault('a', { severity: 'critical' })], 60 * MINUTE)).toEqual(['a']);
  expect(run.look([], 60 * MINUTE, { isBlind: true })).toEqual([]);
  expect(run.look([], PROMISED)).toEqual(['-a']);
});

test('a failed run that one look has seen is told, and then its end', () => {
  const run = new Run();
  expect([...run.look([fault('a', { isEvent: true })]), ...run.look([], PROMISED)]).toEqual(['a', '-a']);
});

test('findings that appear over a minute are one notice, and so are their ends', () => {
  const run = new Run();
  const all = ['a', 'b', 'c', 'd'].map((name) => fault(name));
  const told = [1, 2, 3, 4].flatMap((count) => run.look(all.slice(0, count)));
  expect([...told, ...run.look(all, 5 * MINUTE)]).toEqual(['a,b,c,d']);
  const ended = [1, 2, 3].flatMap((count) => run.look(all.slice(count)));
  expect([...ended, ...run.look([], 5 * MINUTE)]).toEqual(['-a,-b,-c,-d']);
});

test('a brief restart is not told with a fault of another kind that is due meanwhile', () => {
  const run = new Run();
  run.look([fault('a')], 2);
  expect(run.look([fault('a'), fault('node', { check: 'nodes.down' })], 3)).toEqual(['a']);
  expect(run.look([fault('a')], 10 * MINUTE)).toEqual([]);
});

test.each([1, 2, 5, 10, 30, 100])(
  'a fault that comes and goes every %i looks for a day is told a few times',
  (looks) => {
    const run = new Run();
    for (let n = 0; n < 24 * 60 * MINUTE; n += 2 * looks) {
      run.look([fault('a')], looks);
      run.look([], looks);
    }
    expect(run.notices.length).toBeGreaterThan(0);
    expect(run.notices.length).toBeLessThanOrEqual(7);
  },
);

test('thousands of findings of one team are one notice, and hide none of another', () => {
  const run = new Run();
  const flood = many(5_000, 'rival');
  expect(run.look([...flood, ...many(1, 'shop')], 2 * PROMISED)).toEqual([
    expect.stringMatching(/^0 rival,0 shop,1 rival.*more findings of rival$/),
  ]);
  run.restart();
  expect(run.look([...flood, ...many(2, 'shop')], 2 * PROMISED)).toEqual(['1 shop']);
  expect(run.look([], 2 * PROMISED)).toHaveLength(1);
});

test.each(['"', '😀', 'a'])('the state of any number of teams fits in its store, with names of %s', (letter) => {
  const run = new Run();
  const all = Array.from({ length: 400 }, (_, n) => many(3, `${n}`, `${n}${letter.repeat(300)}`)).flat();
  const longest = all.map((each) => ({ ...each, check: 'security.state-secret' }));
  expect(run.look(longest, 2 * PROMISED)).toEqual([expect.stringContaining('more findings of the region')]);
  expect(Buffer.byteLength(encodeState(run.state))).toBeLessThan(48 * 1_024);
  run.restart();
  expect(run.look(longest, 2 * PROMISED)).toEqual([]);
});
