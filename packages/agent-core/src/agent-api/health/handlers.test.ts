import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { HealthMonitor } from '../../health/health-monitor.js';
import { HealthHandlers } from './handlers.js';

test.each(['client', 'server'] as const)('the reply is reused until the health of the %s changes', (role) => {
  const result = { ok: true, message: 'slow' };
  const checks = [{ name: 'own', role, check: () => result }];
  const monitor = new HealthMonitor({ client: true, server: true }, { checks, clock: new SimClock() });
  const handlers = new HealthHandlers({ region: 'one', monitor, diagnostics: { read: async () => ({}) } });
  const ask = (roles?: readonly string[]) =>
    handlers.health({ parameters: { roles }, common: { region: '' } } as never);
  for (const change of [{ message: 'slower' }, { ok: false }, { ok: true, message: 'ok' }]) {
    const before = ask();
    expect(ask()).toBe(before);
    Object.assign(result, change);
    expect(ask()).not.toBe(before);
  }
  expect(ask([role])).not.toEqual(ask());
});
