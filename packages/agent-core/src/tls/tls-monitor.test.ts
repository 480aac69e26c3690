import { expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings, type AgentConfig } from '@steppe/config';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { TlsMonitor } from './tls-monitor.js';

const DAY_MS = 86_400_000;
const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${name}.pem`, import.meta.url));
const { validFrom, validTo } = new X509Certificate(readFileSync(fixture('server-global')));
const [START_MS, END_MS] = [Date.parse(validFrom), Date.parse(validTo)];

const configOf = (tls: Partial<AgentConfig['tls']>, name = 'server-global'): AgentConfig =>
  withSettings(defaultAgentConfig(), {
    server: { enabled: true },
    tls: { http: true, certFile: fixture(name), keyFile: fixture(`${name}-key`), ...tls },
  });

function monitorAt(startMs: number, config: AgentConfig) {
  const deps = { clock: new SimClock(startMs), logger: new RecordingLogger() };
  return { ...deps, monitor: new TlsMonitor(config, deps) };
}

test('warns daily from 30 days before the expiry, until a reload replaces the certificate', async () => {
  const { monitor, clock, logger } = monitorAt(END_MS - 30.5 * DAY_MS, configOf({}));
  await monitor.start();
  expect([monitor.health, logger.messages('warn')]).toEqual([{ ok: true, message: 'ok' }, []]);
  await clock.advance(2 * DAY_MS);
  expect(logger.messages('warn')).toEqual([
    expect.stringContaining('in 30 days'),
    expect.stringContaining('in 29 days'),
  ]);
  expect(monitor.health).toEqual({
    ok: true,
    message: expect.stringMatching(/^the certificate in tls.cert_file expires/),
  });
  await monitor.reload(configOf({ http: false }));
  expect([monitor.health.message, monitor.stats()]).toEqual(['ok', {}]);
  await monitor.stop();
});

test('reports the expiry as metrics and stats', () => {
  const { monitor } = monitorAt(END_MS - 5_000, configOf({ caFile: fixture('ca') }));
  const gauges = new Map<string, number>();
  monitor.collect({ setGauge: (name, value) => void gauges.set(name, value) });
  expect(gauges.get('agent.tls.cert.expiration_seconds')).toBe(5);
  expect(gauges.has('agent.tls.ca.expiration_seconds')).toBe(true);
  expect(Date.parse(monitor.stats()['cert_expires'] ?? '')).toBe(END_MS);
});

test.each([
  [0.7, /^ok$/],
  [0.8, /expires on .* renewal is overdue/],
  [1.1, /expired on .* renewal is overdue/],
])('a certificate that renews itself, after %d of its lifetime', (share, message) => {
  const { monitor } = monitorAt(START_MS + share * (END_MS - START_MS), configOf({ autoRenew: true }));
  monitor.assertUsable();
  expect(monitor.health.message).toMatch(message);
});

test('a reload may keep an expired certificate that renews itself, but not bring one', async () => {
  const { monitor } = monitorAt(END_MS + 100 * DAY_MS, configOf({ autoRenew: true }));
  await expect(monitor.check(configOf({ autoRenew: true }))).resolves.toBeUndefined();
  await expect(monitor.check(configOf({ autoRenew: true }, 'server-wrong-region'))).rejects.toThrow('expired on');
  await expect(monitor.check(configOf({}))).rejects.toThrow('expired on');
});

test('a client agent does not reload from a certificate of its CA to that of another', async () => {
  const ofClient = (name: string): AgentConfig =>
    withSettings(defaultAgentConfig(), { tls: configOf({ rpc: true, caFile: fixture('ca') }, name).tls });
  const from = (name: string): Promise<void> =>
    monitorAt(START_MS + 100 * DAY_MS, ofClient(name)).monitor.check(ofClient('stranger'));
  await expect(from('client')).rejects.toThrow('is not signed by a CA');
  await expect(from('stranger')).resolves.toBeUndefined();
});

test.each([
  ['is not valid before', START_MS - DAY_MS],
  ['expired on', END_MS + DAY_MS],
])('health fails with a certificate that %s its date', (words, nowMs) => {
  const { health } = monitorAt(nowMs, configOf({ autoRenew: true })).monitor;
  expect(health).toEqual({ ok: false, code: 'CERTIFICATE_INVALID', message: expect.stringContaining(words) });
});
