import { expect, test } from '@jest/globals';
import type { ApiRequest, ApiResponse } from '@steppe/api';
import { StaleReads } from './stale-reads.js';

const request = (method: string, path: string): ApiRequest => ({ method, path, headers: {} });

/** A server without a leader: reads wait unless they may be stale. */
function withoutLeader(headers: Readonly<Record<string, string>> = {}) {
  const sent: string[] = [];
  const clock = { now: 100_000 };
  const send = ({ method, path, signal }: ApiRequest): Promise<ApiResponse> =>
    new Promise((resolve, reject) => {
      sent.push(`${method} ${path}`);
      signal?.addEventListener('abort', () => reject(new Error('aborted')));
      if (method === 'GET' && !path.includes('stale')) return;
      resolve({ status: 200, header: (name) => headers[name] ?? null, body: (async function* () {})() });
    });
  return { sent, clock, reads: new StaleReads(send, () => clock.now) };
}

test("sends a waiting read again, to the server's copy, and notes the age of that", async () => {
  const { reads, sent } = withoutLeader({ 'x-nomad-lastcontact': '17000' });
  const response = reads.send(request('GET', '/v1/jobs?namespace=a'));
  reads.setEnabled(true);
  await response;
  expect(sent).toEqual(['GET /v1/jobs?namespace=a', 'GET /v1/jobs?namespace=a&stale=true']);
  expect(reads.copiedAt).toBe(83_000);
});

test('does not repeat a read that its caller has aborted', async () => {
  const { reads, sent } = withoutLeader();
  const leave = new AbortController();
  const response = reads.send({ ...request('GET', '/v1/jobs'), signal: leave.signal });
  leave.abort();
  reads.setEnabled(true);
  await expect(response).rejects.toThrow('aborted');
  expect(sent).toHaveLength(1);
});

test('leaves writes alone', async () => {
  const { reads, sent } = withoutLeader();
  reads.setEnabled(true);
  await reads.send(request('PUT', '/v1/jobs'));
  await reads.send(request('PUT', '/v1/search/fuzzy'));
  expect(sent).toEqual(['PUT /v1/jobs', 'PUT /v1/search/fuzzy?stale=true']);
});

test('fails at once for a while on a route that needs the leader', async () => {
  const { reads, sent, clock } = withoutLeader({ 'x-steppe-error': 'NO_LEADER' });
  const health = request('GET', '/v1/operator/autopilot/health');
  reads.setEnabled(true);
  await reads.send(health);
  expect((await reads.send(health)).status).toBe(500);
  expect(sent).toHaveLength(1);
  clock.now += 30_000;
  await reads.send(health);
  expect(sent).toHaveLength(2);
});
