import { createClient } from '@steppe/api/node';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startScriptedAgent, type ScriptedAgent } from '../../testing/scripted-agent.js';
import { DebugBundle } from './debug-bundle.js';
import { DebugSession } from './debug-session.js';
import { Redactor } from './redactor.js';

let directory: string;
beforeEach(() => {
  directory = createTempDirectory();
});
let agent: ScriptedAgent | undefined;
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

test('a report about something unhealthy is kept as it is, and an error as a text', async () => {
  agent = await startScriptedAgent({
    'GET /v1/operator/autopilot/health': () => ({ status: 429, body: { Healthy: false } }),
    'GET /v1/jobs': () => ({ status: 500, body: 'No cluster leader' }),
  });
  const bundle = new DebugBundle(directory, new Redactor([]));
  const client = createClient({ address: agent.address, retries: 0 }, {});
  const signal = new AbortController().signal;
  const session = new DebugSession({ client, bundle, signal, query: {}, show: () => undefined });
  await session.json('/v1/operator/autopilot/health', {}, 'health.json');
  await session.json('/v1/jobs', {}, 'jobs.json');
  const read = (name: string): unknown => JSON.parse(readFileSync(join(directory, name), 'utf8'));
  expect(read('health.json')).toEqual({ Healthy: false });
  expect(read('jobs.json')).toEqual({ Error: 'Unexpected response code: 500 (No cluster leader)' });
  expect(bundle.failures.map(({ what }) => what)).toEqual(['jobs.json']);
});

test('numbers its rounds, and repeats them until the capture ends', async () => {
  const end = new AbortController();
  const session = new DebugSession({
    client: createClient({}, {}),
    bundle: new DebugBundle(directory, new Redactor([])),
    signal: end.signal,
    query: {},
    show: () => undefined,
  });
  const rounds: string[] = [];
  await session.repeat(0, async (round) => {
    if (rounds.push(round) === 3) end.abort();
  });
  expect(rounds).toEqual(['0000', '0001', '0002']);
});
