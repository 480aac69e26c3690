// @needs real-time
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { decodePprof } from '@steppe/profiling';
import { eventually } from '@steppe/testing';
import { build, stop } from 'esbuild';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLIENT_KEY, CLUSTER_KEY } from '../kit/agent-config.js';
import { Cluster } from '../kit/cluster.js';

const SOURCE = readFileSync(new URL('faults-extension.ts', import.meta.url), 'utf8');
const MEBIBYTE = 2 ** 20;

// The agents have the default settings for logs and profiles.
const cluster = new Cluster({ hasAcl: true });
const server = cluster.add({
  name: 'server',
  config: `server { enabled = true bootstrap_expect = 1 encrypt = "${CLUSTER_KEY}" }`,
});
const worker = cluster.add({
  name: 'worker',
  app: 'worker',
  config: `client { key = "${CLIENT_KEY}" servers = ["${server.host}:4647"] }
    extension "faults" { module = "./dist/faults.mjs" }`,
});
let nodeId = '';

beforeAll(async () => {
  const entryPoints = [cluster.write('src/faults.ts', SOURCE)];
  await build({ entryPoints, outfile: cluster.write('dist/faults.mjs', ''), format: 'esm', sourcemap: true });
  await cluster.start();
  nodeId = (await server.json<[{ ID: string }]>('/v1/nodes'))[0].ID;
});
afterAll(() => Promise.all([cluster.stop(), stop()]));

/** The only request that goes to the worker itself. */
const commit = (fault: string) => worker.json(`/v1/faults/${fault}`);

const lineOf = (marker: string) => SOURCE.split('\n').findIndex((line) => line.endsWith(`// ${marker}`)) + 1;

/** Matches a function with its marked line, in a log record or a text profile. */
const mention = (name: string, marker = name) => new RegExp(`\\b${name}\\b.*\\s*\\S*faults\\.ts:${lineOf(marker)}\\b`);

/** The sum of the samples of a profile whose stack has the function at its marked line. */
async function weightOf(kind: string, name: string, marker = name) {
  const isGuilty = ({ functionName = '', file = '', line = 0 }) =>
    functionName === name && file.endsWith('src/faults.ts') && line === lineOf(marker);
  const { samples, sampleTypes, defaultSampleType } = await profile(kind);
  const column = sampleTypes.findLastIndex(({ type }) => !defaultSampleType || type === defaultSampleType);
  const sum = (some: typeof samples) => some.reduce((total, { values }) => total + values[column]!, 0);
  return { guilty: sum(samples.filter(({ stack }) => stack.some(isGuilty))), total: sum(samples) };
}

async function profile(kind: string) {
  const headers = { 'X-Nomad-Token': server.token };
  const response = await fetch(`${server.url}/v1/agent/pprof/${kind}?seconds=2&node_id=${nodeId}`, { headers });
  if (!response.ok) throw new Error(`${kind}: ${response.status} ${await response.text()}`);
  return decodePprof(Buffer.from(await response.arrayBuffer()));
}

const warnings = async () =>
  (await server.request(`/v1/agent/monitor?node_id=${nodeId}&log_level=warn&since=1h&follow=false&plain=true`)).text;

test('a CPU hog is in the CPU profile', async () => {
  await commit('cpu-hog');
  const { guilty, total } = await weightOf('profile', 'hogCpu');
  await commit('end-cpu-hog');
  expect(guilty / total).toBeGreaterThan(0.5);
});

test('a long synchronous call is in the log and in the block profile', async () => {
  await commit('long-call');
  await eventually(async () => expect(await warnings()).toMatch(mention('callSlowProgram')));
  expect((await weightOf('block', 'callSlowProgram')).guilty).toBeGreaterThan(1e9);
});

test('leaked timers are in the goroutine profile', async () => {
  await commit('timers');
  await eventually(async () => {
    expect((await weightOf('goroutine', 'leakTimers')).guilty).toBeGreaterThan(1_500);
  });
});

test('leaked sockets are in the goroutine profile', async () => {
  await commit('sockets');
  await eventually(async () => expect((await weightOf('goroutine', 'openSockets')).guilty).toBeGreaterThan(100));
});

test('leaked objects and buffers are in the heap profile, and a snapshot shows what retains them', async () => {
  await commit('objects');
  await commit('buffers');
  await eventually(async () => {
    expect((await weightOf('heap', 'leakObjects')).guilty).toBeGreaterThan(10 * MEBIBYTE);
    const buffers = (await profile('heap')).samples.find(({ stack }) => stack[0]?.functionName === '(buffers)');
    expect(buffers?.values.at(-1)).toBeGreaterThan(150 * MEBIBYTE);
  });
  const file = join(cluster.directory, 'worker.heapsnapshot');
  const { code, text } = await server.command('profile snapshot', `-node-id=${nodeId}`, `-o=${file}`, '-top=3');
  expect([code, text]).toEqual([0, expect.stringMatching(/store\.uploads[^]*store\.sessions/)]);
  expect(await server.json('/v1/nodes')).toMatchObject([{ Status: 'ready' }]);
});

test('an endless loop is in the goroutine profile while it lasts, and in the log after a restart', async () => {
  await commit('endless-loop');
  await eventually(async () => expect((await weightOf('goroutine', 'loopForever')).guilty).toBeGreaterThan(0));
  expect(worker.program.stderr).toMatch(mention('loopForever'));
  const metrics = await server.request(`/v1/metrics?node_id=${nodeId}`);
  expect(metrics).toMatchObject({ status: 503, text: expect.stringContaining('stalled') });

  await worker.stop('SIGKILL');
  await worker.start();
  await eventually(async () => expect(await warnings()).toMatch(mention('loopForever')));
});

test('a stop that never settles is in the log after the restart', async () => {
  await worker.stop();
  await worker.start({ environment: { FAULT: 'hanging-stop' } });
  await worker.restart();
  await eventually(async () => expect(await warnings()).toMatch(mention('flushQueue')));
});

test('a start that never settles is in the goroutine profile and in the log', async () => {
  await worker.stop();
  worker.spawn({ environment: { FAULT: 'hanging-start' } });
  await eventually(async () => expect((await weightOf('goroutine', 'openQueue')).guilty).toBe(1));
  await eventually(async () => expect(await warnings()).toMatch(mention('openQueue')));
});
