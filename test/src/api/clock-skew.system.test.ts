import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Clock as ClockType } from '@steppe/runtime';
import { Clock } from '@steppe/runtime/di';
import { eventually } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { runInMemory } from '../../../packages/cli/src/testing/scripted-agent.js';
import { startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';

const HOUR = 3_600_000;
/** The same, give or take a slow round trip. */
const ABOUT_AN_HOUR = '(1h0m\\d+s|59m\\d+s)';
let offsetMs = -HOUR;
let server: TestAgent;
let worker: TestAgent;

const skewedClock = new ContainerModule(({ onActivation }) => {
  onActivation(
    Clock,
    (_, clock): ClockType => ({
      now: () => clock.now() + offsetMs,
      monotonic: () => clock.monotonic(),
      setTimer: (ms, callback) => clock.setTimer(ms, callback),
      setTicker: (ms, callback) => clock.setTicker(ms, callback),
    }),
  );
});

beforeAll(async () => {
  server = await startServerAgent({ settings: { name: 'alder' } });
  const { Servers } = (await server.request('/v1/operator/autopilot/health')).json() as {
    Servers: { Address: string }[];
  };
  const client = { enabled: true, servers: Servers.map(({ Address }) => Address) };
  worker = await startWorkerAgent({ settings: { name: 'late', client }, modules: [skewedClock] });
});
afterAll(async () => {
  await worker.stop();
  await server.stop();
});

test('a node whose clock is off says so, stays healthy, and is found by steppe doctor', async () => {
  const warning = new RegExp(`the clock of node late is ${ABOUT_AN_HOUR} behind the majority of the servers`);
  await eventually(async () => {
    expect(await worker.request('/v1/agent/health')).toMatchObject({
      status: 200,
      text: expect.stringMatching(warning),
    });
    const { Gauges } = (await worker.request('/v1/metrics')).json() as { Gauges: { Name: string; Value: number }[] };
    expect(Gauges.find(({ Name }) => Name.endsWith('clock_offset_seconds'))?.Value).toBeLessThan(-3_500);
    const { out } = await runInMemory(['doctor', `-address=${server.url}`, '-timeout=3m', '-skip=machine']);
    expect(out).toMatch(/\[critical\] agents.clock: node late \(\w{8}\)\n/);
  });
  expect(worker.log.filter((line) => warning.test(line))).toHaveLength(1);
  expect((await server.request('/v1/operator/autopilot/health')).json()).toMatchObject({
    Healthy: true,
    Servers: [{ ClockOffset: '0s' }],
  });

  offsetMs = 0;
  expect((await worker.request('/v1/agent/health')).text).not.toMatch(warning);
});
