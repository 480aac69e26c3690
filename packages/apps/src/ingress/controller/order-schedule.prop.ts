import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { OrderSchedule } from './order-schedule.js';

const MINUTE_MS = 60_000;

test('no sequence of deployments, restarts and changes of DNS orders a name five times in an hour', () => {
  const step = fc.tuple(fc.constantFrom('deploy', 'remove', 'restart', 'point'), fc.nat(10));
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      let [schedule, minute] = [new OrderSchedule([]), 0];
      const ordered = steps.flatMap(([action, minutes], at) => {
        minute += minutes;
        if (action === 'restart') schedule = new OrderSchedule(schedule.recent);
        if (action === 'point') schedule.noticeAddresses('a', [`${at}`]);
        return schedule.take(action === 'remove' ? [] : ['a'], minute * MINUTE_MS).map(() => minute);
      });
      expect(ordered.slice(4).filter((each, at) => each - (ordered[at] ?? 0) <= 60)).toEqual([]);
    }),
  );
});

test('a name that keeps failing is ordered once a day, and at once when it leads elsewhere', () => {
  const schedule = new OrderSchedule([]);
  const minutes = Array.from({ length: 4_300 }, (_, minute) => minute).filter(
    (minute) => schedule.take(['a'], minute * MINUTE_MS).length > 0,
  );
  expect(minutes).toEqual([0, 1, 5, 21, 85, 341, 1_365, 2_805, 4_245]);
  const after = (addresses: string[]) => (
    schedule.noticeAddresses('a', addresses), schedule.take(['a'], 4_300 * MINUTE_MS)
  );
  expect([[], [], ['192.0.2.1']].map(after)).toEqual([[], [], ['a']]);
});
