import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { BuiltAgent } from '../kit/built-agent.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { JOB, ROUTE_ROWS, type Row } from './route-rows.js';

let agent: BuiltAgent;
beforeAll(async () => {
  agent = await startBuiltAgent();
});
afterAll(() => agent.stop());

async function request({ method = 'GET', path, body, live }: Row) {
  const leave = new AbortController();
  const init = body === undefined ? {} : { body };
  const response = await fetch(agent.url + path, { method, ...init, redirect: 'manual', signal: leave.signal });
  if (live !== true) return { response, text: await response.text() };
  // Causes log lines and a change for the streams.
  await fetch(`${agent.url}/v1/agent/health`);
  await fetch(`${agent.url}/v1/jobs`, { method: 'PUT', body: JSON.stringify({ Job: JOB }) });
  const reader = response.body?.getReader();
  const { value } = (await reader?.read()) ?? {};
  leave.abort();
  return { response, text: new TextDecoder().decode(value) };
}

test.each(ROUTE_ROWS)('$method $path', async (row) => {
  const { response, text } = await request(row);
  expect(response.status).toBe(row.status ?? 200);
  if (row.type !== undefined) expect(response.headers.get('content-type')).toBe(row.type);
  if (row.shows instanceof RegExp) expect(text).toMatch(row.shows);
  else if (typeof row.shows === 'string') expect(text).toContain(row.shows);
  else expect(JSON.parse(text)).toMatchObject(row.shows);
});

test('the banner shows the agent, its addresses, and working commands', async () => {
  const { stdout } = agent.program;
  expect(stdout).toContain(`HTTP: ${agent.url}\n`);
  expect(stdout).toContain(`RPC: ${agent.host}:4647\n`);
  expect(stdout).toContain(`Gossip: ${agent.host}:4648\n`);
  const urls = [...stdout.matchAll(/curl '?([^'\s]+)'?/g)].map((match) => match[1] ?? '');
  expect(urls).toHaveLength(3);
  for (const url of urls) {
    const leave = new AbortController();
    const { status } = await fetch(url, { signal: leave.signal });
    leave.abort();
    expect(status).toBe(200);
  }
});
