import { describe, expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { once } from 'node:events';
import { HEALTHY, type HealthCheck } from './health-check.js';
import { HEALTH_DEADLINE_MS, HealthMonitor } from './health-monitor.js';

const check = (name: string, role: 'server' | 'client', run: HealthCheck['check'], order = 0): HealthCheck => ({
  name,
  role,
  order,
  check: run,
});
const bad = (message: string) => () => ({ ok: false, message });

function monitor(checks: readonly HealthCheck[], roles = { server: true, client: true }) {
  const clock = new SimClock();
  return { clock, monitor: new HealthMonitor(roles, { checks, clock }) };
}

describe('HealthMonitor', () => {
  test('reports enabled roles and requested ones, and is healthy without checks', async () => {
    const { monitor: health } = monitor([], { server: true, client: false });
    expect(await health.report({ roles: undefined, stale: false })).toEqual({ server: HEALTHY });
    expect(await health.report({ roles: ['client'], stale: false })).toEqual({
      client: { ok: false, message: 'client not enabled' },
    });
    expect(await health.report({ roles: [], stale: false })).toEqual({});
  });

  test('uses the message of the first failing check by order', async () => {
    const { monitor: health } = monitor([
      check('late', 'server', bad('second'), 2),
      check('early', 'server', bad('first'), 1),
      check('other', 'client', () => HEALTHY),
    ]);
    expect(await health.report({ roles: undefined, stale: false })).toEqual({
      client: HEALTHY,
      server: { ok: false, message: 'first' },
    });
  });

  test('reports warnings of passing checks, but failures first', async () => {
    const warning = { ok: true, message: 'etcd is nearly full' };
    const checks = [check('fine', 'server', () => HEALTHY), check('space', 'server', () => warning)];
    expect(await monitor(checks).monitor.report({ roles: ['server'], stale: false })).toEqual({ server: warning });
    const { monitor: health } = monitor([...checks, check('leader', 'server', bad('no leader'))]);
    expect(await health.report({ roles: ['server'], stale: false })).toEqual({
      server: { ok: false, message: 'no leader' },
    });
  });

  test('a check that throws, rejects or hangs fails, and the report still arrives in time', async () => {
    const broken = (run: HealthCheck['check']) => monitor([check('db', 'server', run)]);
    const throwing = broken(() => {
      throw new Error('boom');
    });
    expect((await throwing.monitor.report({ roles: ['server'], stale: false })).server).toEqual({
      ok: false,
      message: 'boom',
    });
    const rejecting = broken(() => Promise.reject(new Error('gone')));
    expect((await rejecting.monitor.report({ roles: ['server'], stale: false })).server).toEqual({
      ok: false,
      message: 'gone',
    });
    const hanging = broken(() => new Promise(() => undefined));
    const report = hanging.monitor.report({ roles: ['server'], stale: false });
    await hanging.clock.advance(HEALTH_DEADLINE_MS);
    expect((await report).server).toEqual({ ok: false, message: 'db: timed out after 250 ms' });
    expect(hanging.clock.pending).toBe(0);
  });

  test.each([
    ['answers', () => HEALTHY, HEALTHY],
    ['throws', () => Promise.reject(new Error('aborted')), { ok: false, message: 'db: timed out after 250 ms' }],
  ])('hears a check that %s when its signal aborts', async (_, react, expected) => {
    const { clock, monitor: health } = monitor([
      check('db', 'server', ({ signal }) => once(signal(), 'abort').then(react)),
    ]);
    const report = health.report({ roles: ['server'], stale: false });
    await clock.advance(HEALTH_DEADLINE_MS);
    expect((await report).server).toEqual(expected);
  });

  test('refuses two checks with the same name', () => {
    expect(() => monitor([check('a', 'server', () => HEALTHY), check('a', 'client', () => HEALTHY)])).toThrow('"a"');
  });
});
