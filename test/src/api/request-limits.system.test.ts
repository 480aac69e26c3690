import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { request, type ClientRequest } from 'node:http';
import { text } from 'node:stream/consumers';
import type { TestAgent } from '../kit/test-agent.js';
import { startTwoRegions, type TwoRegions } from './forwarding-cluster.js';

const PART = Buffer.alloc(1_000_000, ' ');
const open: ClientRequest[] = [];
let cluster: TwoRegions;

beforeAll(async () => {
  cluster = await startTwoRegions({ tokens: {}, settings: { acl: { policyTtlMs: 1 } } });
  const body = JSON.stringify({ Name: 'anonymous', Rules: 'namespace "default" { capabilities = ["read-job"] }' });
  await cluster.north.request('/v1/acl/policy/anonymous', { method: 'PUT', token: 'root', body });
});
const disconnect = (): void => {
  for (const each of open.splice(0)) each.destroy();
};
afterEach(disconnect);
afterAll(() => cluster.stop());

/** Sends a body that never ends, without a token. */
const sendUnfinished = ({ url }: TestAgent, path: string): Promise<string> =>
  new Promise((resolve) => {
    const outgoing = request(
      url + path,
      { method: 'PUT', agent: false, headers: { Connection: 'keep-alive' } },
      (response) => resolve(text(response).then((body) => `${response.statusCode} ${body}`, String)),
    );
    open.push(outgoing.on('error', (error) => resolve(error.message)));
    outgoing.write(PART);
  });

describe.each([
  ['a server', () => cluster.north],
  ['a client agent', () => cluster.workers[0]],
])('%s', (_, agent) => {
  test('refuses a body before its end', async () => {
    expect(await sendUnfinished(agent(), '/v1/jobs')).toBe('403 Permission denied');
    expect(await sendUnfinished(agent(), '/v1/search')).toBe('413 request body too large: the limit is 65536 bytes');
  });

  test('serves tokens while anonymous bodies fill their budget, and frees it after a disconnect', async () => {
    const path = '/v1/validate/job';
    const replies = Array.from({ length: 40 }, () => sendUnfinished(agent(), path));
    expect(await Promise.race(replies)).toMatch(/^429 .* without a token is 32 MiB/);
    const init = { method: 'PUT', body: `{"Job":{"ID":"a"}}${' '.repeat(8_000_000)}` };
    expect(await agent().request(path, { ...init, token: 'root' })).toMatchObject({ status: 200 });
    disconnect();
    await eventually(async () => expect(await agent().request(path, init)).toMatchObject({ status: 200 }));
  });
});
