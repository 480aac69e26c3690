import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createServerAgent } from '@steppe/server';
import { eventually } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { curlSamples } from './curl-samples.js';
import { sampleMismatch } from './sample-mismatch.js';

const samples = curlSamples(readFileSync(join(root, 'README.md'), 'utf8'));
const agent = createServerAgent({
  dev: true,
  settings: {
    // Silent, but with a history for the log stream.
    logLevel: 'off',
    logRing: { level: 'INFO' },
    ports: { http: 0, rpc: 0, serf: 0 },
    client: { options: { 'driver.allowlist': 'raw_exec' } },
  },
});

beforeAll(() => agent.start());
afterAll(() => agent.stop());

test.each(samples)('a development agent answers $command', async ({ command, url, response: shown }) => {
  const { pathname, search } = new URL(url);
  await eventually(async () => {
    const response = await fetch(`http://127.0.0.1:${agent.httpAddresses[0]?.port}${pathname}${search}`);
    const text = await response.text();
    expect(response.status).toBe(shown.status);
    expect(sampleMismatch(command.includes('.html ') ? '<!doctype html>' : shown.body, text)).toBeUndefined();
  });
});
