import { afterEach, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { sampleJob } from '../api/scheduling-agent.js';
import { Cluster } from '../kit/cluster.js';
import { embedServer, type ConfiguredAgent } from '../kit/configured-agent.js';
import { HOUR_MS } from '../kit/observed-clock.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

const history = async ({ ask }: ConfiguredAgent): Promise<string> =>
  (await ask('/v1/agent/monitor?tail=10000&follow=false&plain=true&log_level=trace')).text;

test('log_level, log_json and log_include_location shape the lines of the log', async () => {
  const { log, logger } = await embedServer(cluster, 'log_level = "warn" log_json = true log_include_location = true');
  logger.info('too quiet');
  logger.warn('loud enough');
  await eventually(() => expect(log.join()).toContain('loud enough'));
  expect(log.join()).not.toContain('too quiet');
  const line: unknown = JSON.parse(log.find((each) => each.includes('loud enough')) ?? '');
  expect(line).toMatchObject({ '@message': 'loud enough', '@caller': expect.stringMatching(/:\d+$/) });
});

test.each(['log_rotate_bytes = 1', 'log_rotate_duration = "1h"'])(
  '%s rotates log_file, and log_rotate_max_files limits the old files',
  async (limit) => {
    const directory = join(cluster.directory, limit.slice(0, 14));
    mkdirSync(directory);
    const { agent, clock, logger } = await embedServer(
      cluster,
      `log_file = "${directory}/a.log" log_rotate_max_files = 2 ${limit}`,
    );
    const seen = new Set<string>();
    await eventually(() => {
      if (limit.includes('duration')) clock.shift(HOUR_MS + 1);
      logger.info('another line');
      for (const name of readdirSync(directory)) seen.add(name);
      expect(seen.size).toBeGreaterThan(4);
    });
    await agent.stop();
    expect(readdirSync(directory)).toHaveLength(3);
  },
);

test('log_ring keeps records at its path and level, until they are too old', async () => {
  const path = join(cluster.directory, 'ring');
  const server = await embedServer(cluster, `log_ring { path = "${path}" level = "trace" max_age = "1h" }`);
  server.logger.trace('the first record');
  await eventually(async () => expect(await history(server)).toContain('the first record'));
  expect(readdirSync(path)).not.toEqual([]);
  await eventually(async () => {
    server.clock.shift(HOUR_MS / 2);
    server.logger.info('a later record');
    expect(await history(server)).not.toContain('the first record');
    expect(server.clock.now() - Date.now()).toBeLessThan(72 * HOUR_MS);
  });
});

test('log_ring drops the oldest records above max_bytes, and keeps none if it is disabled', async () => {
  const server = await embedServer(cluster, 'log_ring { max_bytes = 524288 }');
  server.logger.info('the first record');
  await eventually(async () => expect(await history(server)).toContain('the first record'));
  for (let round = 0; round < 8; round += 1) {
    for (let i = 0; i < 100; i += 1) server.logger.info(`round ${round}`, { filler: 'x'.repeat(1_000) });
    await eventually(async () => expect(await history(server)).toContain(`round ${round}`));
  }
  await eventually(async () => expect(await history(server)).not.toContain('the first record'));
  const without = await embedServer(cluster, 'log_ring { enabled = false }');
  expect((await without.ask('/v1/agent/monitor?tail=1&follow=false')).status).toBe(400);
  expect(existsSync(join(without.dataDir, 'logs'))).toBe(false);
});

interface Metrics {
  readonly Timestamp: string;
  readonly Gauges: readonly { readonly Name: string; readonly Labels: object }[];
}

const gauges = async (text: string): Promise<Metrics['Gauges']> => {
  const { json } = await embedServer(cluster, text);
  return eventually(async () => {
    const { Gauges } = await json<Metrics>('/v1/metrics');
    expect(Gauges.filter(({ Name }) => Name.includes('runtime'))).not.toEqual([]);
    return Gauges;
  });
};

test.each([
  ['', { host: hostname() }],
  ['use_node_name = true', { host: 'own' }],
  ['disable_hostname = true', {}],
])('telemetry { %s } chooses the label of the host', async (text, labels) => {
  const runtime = (await gauges(`name = "own" telemetry { ${text} }`)).find(({ Name }) => Name.includes('runtime'));
  expect(runtime?.Labels).toEqual(labels);
});

test('filter_default and prefix_filter select the metrics', async () => {
  const found = await gauges('telemetry { filter_default = false prefix_filter = ["+nomad.runtime"] }');
  expect(found.filter(({ Name }) => !Name.startsWith('nomad.runtime.'))).toEqual([]);
});

test('collection_interval fills the intervals of in_memory_collection_interval', async () => {
  const { clock, json } = await embedServer(
    cluster,
    'telemetry { collection_interval = "7h" in_memory_collection_interval = "1000h" }',
  );
  await clock.fireHours(7);
  clock.shift(1_000 * HOUR_MS);
  const { Gauges, Timestamp } = await json<Metrics>('/v1/metrics');
  expect(Gauges.filter(({ Name }) => Name.startsWith('nomad.runtime.'))).not.toEqual([]);
  expect(Timestamp).toMatch(/:00:00 \+0000 UTC$/);
});

test.each([false, true])('disable_dispatched_job_summary_metrics = %s decides about dispatched jobs', async (isOff) => {
  const { ask, json } = await embedServer(
    cluster,
    `telemetry { prometheus_metrics = true disable_dispatched_job_summary_metrics = ${isOff} }`,
  );
  await json('/v1/jobs', { Job: sampleJob('parent', { Type: 'batch', ParameterizedJob: {} }) });
  await json('/v1/job/parent/dispatch', {});
  await json('/v1/jobs', { Job: sampleJob('plain') });
  await eventually(async () => {
    const { text } = await ask('/v1/metrics?format=prometheus');
    expect([/job_summary.*job="plain"/.test(text), /job_summary.*dispatch-/.test(text)]).toEqual([true, !isOff]);
  });
});

test.each([true, false])('ui { enabled = %s } decides whether the console is served', async (isOn) => {
  const consoleDirectory = join(cluster.directory, 'console');
  mkdirSync(consoleDirectory, { recursive: true });
  writeFileSync(join(consoleDirectory, 'index.html'), '<head></head>the console');
  const { ask } = await embedServer(cluster, `ui { enabled = ${isOn} }`, {
    machine: { consoleFolder: consoleDirectory },
  });
  expect((await ask('/ui/')).text.includes('the console')).toBe(isOn);
});

test.each([
  ['', true],
  ['ui { enabled = true show_cli_hints = false }', false],
])('the nomad CLI learns from "%s" whether to print links to the console', async (text, isOn) => {
  const { ask } = await embedServer(cluster, text);
  expect(JSON.parse((await ask('/v1/agent/self')).text)).toMatchObject({ config: { UI: { ShowCLIHints: isOn } } });
});

test('the console links to the ui_url of Consul and Vault', async () => {
  const links = 'consul { ui_url = "https://consul.example/ui" } vault { ui_url = "https://vault.example/ui" }';
  const { ask } = await embedServer(cluster, `ui { enabled = true ${links} }`, {
    machine: { consoleFolder: cluster.directory },
  });
  expect(JSON.parse((await ask('/v1/agent/console')).text)).toMatchObject([
    { Title: 'Consul', URL: 'https://consul.example/ui' },
    { Title: 'Vault', URL: 'https://vault.example/ui' },
  ]);
});

test('profiling limits captures to max_duration, and logs stalls above stall_threshold', async () => {
  const { ask, log } = await embedServer(
    cluster,
    'enable_debug = true log_level = "debug" profiling { max_duration = "1s" stall_threshold = "20ms" }',
  );
  // Longer than the test may take.
  expect(await ask('/v1/agent/pprof/profile?seconds=500')).toMatchObject({ status: 200 });
  await eventually(() => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    expect(log.join()).toContain('event loop stalled');
  });
});

test('audit_log records a change in its file', async () => {
  const path = join(cluster.directory, 'audit.log');
  const { json } = await embedServer(cluster, `audit_log { enabled = true path = "${path}" }`);
  await json('/v1/namespace', { Name: 'team' });
  await eventually(() => expect(readFileSync(path, 'utf8')).toContain('/v1/namespace'));
});
