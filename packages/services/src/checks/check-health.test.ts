import { expect, test } from '@jest/globals';
import type { AllocHookContext } from '@steppe/client';
import { CheckHealth } from './check-health.js';
import type { CheckState } from './check-state.js';

function create() {
  const main = { state: 'running', startedAtMs: 1 };
  const sidecar = { state: 'running', startedAtMs: 1 };
  let stored: unknown;
  const allocation = {
    isRestored: true,
    recall: () => stored,
    remember: async (value: unknown) => void (stored = value),
    tasks: () => [
      { name: 'web', state: () => main, task: () => ({}) },
      { name: 'logs', state: () => sidecar, task: () => ({ lifecycle: { hook: 'poststart', sidecar: true } }) },
    ],
  } as unknown as AllocHookContext;
  const fresh = { id: 'c', serviceId: 's', task: undefined, state: 'pending' as CheckState, hasResult: false };
  const check = { ...fresh };
  const health = new CheckHealth(allocation);
  const result = (state: CheckState, run = health.currentRun(check)): CheckState => {
    health.record(Object.assign(check, { state, hasResult: true }), state === 'passing' ? run : undefined);
    return health.effectiveState(check);
  };
  return {
    check,
    health,
    main,
    sidecar,
    result,
    afterRestart: () => new CheckHealth(allocation).effectiveState(fresh),
  };
}

test('a pass counts for the run of the main task that was probed', () => {
  const { check, health, main, result, sidecar } = create();
  expect([health.effectiveState(check), result('passing')]).toEqual(['pending', 'passing']);
  sidecar.startedAtMs = 2;
  expect(health.effectiveState(check)).toBe('passing');
  const earlier = health.currentRun(check);
  main.state = 'pending';
  expect(health.effectiveState(check)).toBe('pending');
  Object.assign(main, { state: 'running', startedAtMs: 2 });
  expect([result('passing', earlier), result('passing'), result('critical')]).toEqual([
    'pending',
    'passing',
    'critical',
  ]);
});

test('failures below the threshold are a warning only after a pass', () => {
  const { result } = create();
  expect([result('warning'), result('passing'), result('warning')]).toEqual(['pending', 'passing', 'warning']);
});

test('a pass outlasts a restart of the agent, if the task does', () => {
  const { afterRestart, main, result } = create();
  result('passing');
  expect(afterRestart()).toBe('passing');
  result('critical');
  expect(afterRestart()).toBe('pending');
  result('passing');
  main.startedAtMs = 2;
  expect(afterRestart()).toBe('pending');
});
