import { expect, test } from '@jest/globals';
import { STORED_ALLOCATION_WIRE, TASK_EVENT_WIRE, TASK_STATE_WIRE } from '@steppe/domain';
import { DESCRIPTIONS } from './descriptions.js';
import { hasOutrunDrain } from './succeeded-work.js';

/** A number stands for an exit with that code. */
const taskOf = (history: string) => ({
  ...TASK_STATE_WIRE.empty,
  events: history.split(', ').map((type) => ({
    ...TASK_EVENT_WIRE.empty,
    ...(/^\d/.test(type) ? { type: 'Terminated', details: { exit_code: type } } : { type }),
  })),
});

test.each([
  [true, ['Started, 0']],
  [true, ['Started, 1, Restarting, Started, 0']],
  [true, ['Started, 0', 'Started, Main Tasks Dead, Killing, 130, Killed']],
  [false, ['Started, Killing, 0, Killed']],
  [false, ['Started, 1, Restarting']],
  [false, ['Started, 0', 'Received']],
  [false, []],
])('it is %s that drained work has succeeded with the events %j', (expected, histories) => {
  const taskStates = Object.fromEntries(histories.map((history, at) => [at, taskOf(history)]));
  const drained = { clientStatus: 'complete', desiredDescription: DESCRIPTIONS.tainted, taskStates };
  expect(hasOutrunDrain({ ...STORED_ALLOCATION_WIRE.empty, ...drained })).toBe(expected);
});
