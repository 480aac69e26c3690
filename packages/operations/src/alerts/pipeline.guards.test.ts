import { expect, test } from '@jest/globals';
import { MAX_TRACKED_ALERTS } from './alert-state.js';
import type { Alert, TrackedAlert } from './alert.js';
import { damp } from './stages/damp.js';
import { deliver } from './stages/deliver.js';
import { group } from './stages/group.js';
import { hold } from './stages/hold.js';
import { HOLD_MS, POLL_MS } from './timings.js';

const HOUR_MS = 3_600_000;
const ALERT = { id: 'a', check: 'node.disk', owner: 'team', severity: 'warning', holdMs: HOLD_MS } as Alert;
const NOTHING = { alerts: [], isUnknown: () => false };
const tracked = (fields: Partial<TrackedAlert>): TrackedAlert =>
  ({ id: 'a', check: 'node.disk', resolutions: 0, ...fields }) as TrackedAlert;

test('an alert that has not fired is dropped after a long absence, even while its state is unknown', () => {
  const pending = tracked({ pending: { alert: ALERT, progress: 0.5 }, absentMs: 0 });
  const progressAfter = (ms: number) =>
    hold([pending], { ...NOTHING, isUnknown: () => true }, ms).alerts[0]?.pending?.progress;
  expect([progressAfter(POLL_MS), progressAfter(HOLD_MS)]).toEqual([0.5, undefined]);
});

test('an event that is over keeps its pace, and stays pending until it is delivered', () => {
  const event = tracked({ pending: { alert: { ...ALERT, isEvent: true }, progress: 0 }, absentMs: 0 });
  expect(hold([event], NOTHING, HOLD_MS / 2).transitions).toMatchObject([{ type: 'fire', dueInMs: HOLD_MS / 2 }]);
  expect(hold([event], NOTHING, HOUR_MS).transitions).toMatchObject([{ type: 'fire' }]);
});

test('an alert that is still present has no resolution', () => {
  expect(hold([tracked({ notified: 'warning' })], { ...NOTHING, alerts: [ALERT] }, POLL_MS).transitions).toEqual([]);
});

test('only the alerts that have resolved in the last two hours are remembered', () => {
  const recent = tracked({ resolutions: 1, absentMs: HOUR_MS });
  const alerts = [tracked({ absentMs: 0 }), recent, tracked({ resolutions: 1, absentMs: 2 * HOUR_MS })];
  expect(damp({ alerts, transitions: [] }).alerts).toEqual([recent]);
});

test('a full state drops its history before a firing alert, and announces nothing that it cannot remember', () => {
  const history = tracked({ resolutions: 1 });
  const firing = Array.from({ length: MAX_TRACKED_ALERTS + 1 }, (_, index) =>
    tracked({ id: `${index}`, notified: 'warning' }),
  );
  const transitions = [{ type: 'fire', tracked: firing.at(-1)!, alert: ALERT, dueInMs: 0 }] as const;
  expect(damp({ alerts: [history, ...firing], transitions })).toEqual({ alerts: firing.slice(0, -1), transitions: [] });
});

test('an alert does not fire and resolve in one notification', () => {
  const fire = { type: 'fire', tracked: tracked({}), alert: ALERT, dueInMs: 0 } as const;
  expect(group([fire, { type: 'resolve', tracked: fire.tracked, dueInMs: 0 }])).toEqual([fire]);
});

test('the first two resolutions of an alert are prompt, and later ones wait up to an hour', async () => {
  const delays: number[] = [];
  let alerts: readonly TrackedAlert[] = [tracked({})];
  for (let round = 0; round < 6; round += 1) {
    const firing = { ...alerts[0]!, notified: 'warning' as const };
    const { transitions } = damp({ alerts: [firing], transitions: [{ type: 'resolve', tracked: firing, dueInMs: 0 }] });
    delays.push(...transitions.map(({ dueInMs }) => dueInMs));
    ({ alerts } = await deliver({ alerts: [firing] }, transitions, async () => true));
  }
  expect(delays).toEqual([HOLD_MS, HOLD_MS, HOUR_MS / 4, HOUR_MS, HOUR_MS, HOUR_MS]);
});
