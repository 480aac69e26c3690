import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { OrderSchedule, type CertificateNeed } from './order-schedule.js';

const MINUTE_MS = 60_000;
const DAY_MS = 1_440 * MINUTE_MS;

const needsOf = (
  namespace: string,
  count: number,
  changes: Partial<CertificateNeed> = {},
  label = '',
): CertificateNeed[] =>
  Array.from({ length: count }, (_, at) => ({
    host: `${label}${at}.${namespace}`,
    namespace,
    isRenewal: false,
    untilMs: 0,
    ...changes,
  }));
const RENEWAL = { isRenewal: true, untilMs: 30 * DAY_MS };
const quotasOf = (names: readonly string[], quota = 20) => new Map(names.map((name) => [name, quota]));

/** Orders until it is nobody's turn. Each order fails at once, unless its host begins with `good`. */
function drain(
  schedule: OrderSchedule,
  needs: readonly CertificateNeed[],
  minute: number,
  quotas = quotasOf(['a', 'b']),
): string[] {
  const nowMs = minute * MINUTE_MS;
  const ordered: string[] = [];
  for (;;) {
    const open = needs.filter(({ host }) => !host.startsWith('good') || !ordered.includes(host));
    const { next } = schedule.plan(open, quotas, nowMs);
    if (next.length === 0) return ordered;
    for (const need of next) {
      schedule.begin(need, nowMs);
      if (need.host.startsWith('good')) schedule.succeed(need.host);
      else schedule.fail(need.host);
      ordered.push(need.host);
    }
  }
}

const minutesOf = (count: number, isOrdered: (minute: number) => boolean): number[] =>
  Array.from({ length: count }, (_, minute) => minute).filter(isOrdered);

test('no sequence of deployments, restarts and changes of DNS orders a name five times in an hour', () => {
  const step = fc.tuple(fc.constantFrom('deploy', 'remove', 'restart', 'point'), fc.nat(10));
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), fc.constantFrom({}, RENEWAL), (steps, kind) => {
      let [schedule, minute] = [new OrderSchedule([]), 0];
      const ordered = steps.flatMap(([action, minutes], at) => {
        minute += minutes;
        if (action === 'restart') schedule = new OrderSchedule(schedule.recent);
        if (action === 'point') schedule.noticeAddresses('0.a', [`${at}`]);
        return drain(schedule, needsOf('a', action === 'remove' ? 0 : 1, kind), minute).map(() => minute);
      });
      expect(ordered.slice(4).filter((each, at) => each - (ordered[at] ?? 0) <= 60)).toEqual([]);
    }),
  );
});

test('a name that keeps failing is ordered once a day, and at once when it leads elsewhere', () => {
  const schedule = new OrderSchedule([]);
  const minutes = minutesOf(4_300, (minute) => drain(schedule, needsOf('a', 1), minute).length > 0);
  expect(minutes).toEqual([0, 1, 5, 21, 85, 341, 1_365, 2_805, 4_245]);
  const after = (addresses: string[]) => {
    schedule.noticeAddresses('0.a', addresses);
    return drain(schedule, needsOf('a', 1), 4_300);
  };
  expect([[], [], ['192.0.2.1']].map(after)).toEqual([[], [], ['0.a']]);
});

test('a failed renewal is repeated before its certificate expires, but not before the authority allows it', () => {
  const [need] = needsOf('a', 1, { isRenewal: true, untilMs: 0.75 * MINUTE_MS }) as [CertificateNeed];
  const after = (pauseMs: number) => {
    const schedule = new OrderSchedule([]);
    schedule.begin(need, 0);
    schedule.fail(need.host, pauseMs);
    return drain(schedule, [need], 0.25);
  };
  expect([after(0), after(MINUTE_MS)]).toEqual([['0.a'], []]);
});

test('within an hour, new names and restarts get no namespace beyond its quota, and leave each its first order', () => {
  const names = Array.from({ length: 25 }, (_, at) => `team${at}`);
  const step = fc.tuple(fc.constantFrom(...names), fc.integer({ min: 1, max: 30 }), fc.boolean());
  fc.assert(
    fc.property(fc.array(step, { maxLength: 50, size: 'max' }), (steps) => {
      let schedule = new OrderSchedule([]);
      const ordered = steps.flatMap(([name, count, restarts], at) => {
        if (restarts) schedule = new OrderSchedule(schedule.recent);
        return drain(schedule, needsOf(name, count, {}, `good${at}-`), at, quotasOf(names)).map(() => name);
      });
      const counts = steps.map(([name]) => ordered.filter((each) => each === name).length);
      expect([ordered.length <= 100, counts.filter((count) => count < 1 || count > 20)]).toEqual([true, []]);
    }),
    { numRuns: 20 },
  );
});

test.each([20, 500])('a namespace gets its quota of %d, and the rest waits for the next hour', (quota) => {
  const [schedule, needs, quotas] = [new OrderSchedule([]), needsOf('a', quota + 5), quotasOf(['a', 'b'], quota)];
  expect(drain(schedule, needs, 0, quotas)).toHaveLength(quota);
  expect(schedule.plan(needs, quotas, 0).waiting).toHaveLength(5);
  expect(drain(schedule, needs.slice(-5), 61, quotas)).toHaveLength(5);
});

test('renewals need no quota, and failing orders of any kind leave them their turn', () => {
  const schedule = new OrderSchedule([]);
  const failing = [...needsOf('a', 50), ...needsOf('b', 50), ...needsOf('b', 150, RENEWAL, 'old')];
  expect(drain(schedule, failing, 0)).toHaveLength(190);
  const good = ['a', 'b'].flatMap((name) => needsOf(name, 30, RENEWAL, 'good'));
  for (const minute of [1, 2, 3, 4, 5]) expect(drain(schedule, [...failing, ...good], minute)).toHaveLength(60);
});

test('orders that hang keep neither another namespace waiting, nor a renewal', () => {
  const [schedule, quotas] = [new OrderSchedule([]), quotasOf(['a', 'b'])];
  for (const need of schedule.plan(needsOf('a', 50), quotas, 0).next) schedule.begin(need, 0);
  const needs = [...needsOf('a', 50), ...needsOf('b', 1), ...needsOf('a', 1, RENEWAL, 'old')];
  expect(schedule.plan(needs, quotas, 0).next.map(({ host }) => host)).toEqual(['old0.a', '0.b']);
});

test('a host of two namespaces is ordered once', () => {
  const needs = [...needsOf('a', 1), ...needsOf('b', 1, { host: '0.a' })];
  expect(drain(new OrderSchedule([]), needs, 0)).toEqual(['0.a']);
});
