import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { bytes, defineRoute, empty, json, type Reply } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { ContainerModule } from 'inversify';
import { startServerAgent } from '../kit/test-agent.js';
import { sampleJob, startSchedulingAgent, type SchedulingAgent } from './scheduling-agent.js';

const INVALID = { 'X-Name': 'задача' };
const UNWRITABLE: Readonly<Record<string, Reply>> = {
  json: json('text', INVALID),
  compressed: bytes('a'.repeat(1_000_000), INVALID),
  stream: { kind: 'stream', headers: INVALID, run: () => Promise.resolve() },
  status: empty(0),
};
const routes = Object.entries(UNWRITABLE).map(([name, reply]) =>
  defineRoute({ path: `/v1/acme/${name}`, methods: ['GET'], summary: 'Fails.', acl: undefined, handle: () => reply }),
);

let agent: SchedulingAgent;
beforeAll(async () => {
  const modules = [new ContainerModule(({ bind }) => void bind(HttpRouteContribution).toConstantValue({ routes }))];
  agent = await startSchedulingAgent({ modules });
});
afterAll(() => agent.stop());

test.each(['/v1/jobs', '/v1/jobs/statuses'])('the pages of %s lead through jobs with any names', async (path) => {
  const ids = ['a', 'a%41', 'b64.x', 'café', 'line\nbreak', 'tab\t', 'x\u001b[2J', 'задача', '🙂'];
  for (const id of ids) expect((await agent.put('/v1/jobs', { Job: sampleJob(id) })).status).toBe(200);
  const seen: string[] = [];
  for (let token: string | null = ''; token !== null && seen.length <= ids.length; ) {
    const page = await agent.request(`${path}?per_page=1&next_token=${encodeURIComponent(token)}`);
    seen.push(...(page.json() as { ID: string }[]).map(({ ID }) => ID));
    token = page.headers.get('x-nomad-nexttoken');
  }
  expect(seen.toSorted()).toEqual(ids.toSorted());
});

test.each(Object.keys(UNWRITABLE))('a reply that cannot be written becomes an error: %s', async (name) => {
  const reply = await agent.request(`/v1/acme/${name}`, { headers: { 'Accept-Encoding': 'gzip' } });
  expect([reply.status, reply.text]).toEqual([500, expect.stringContaining('failed to send the response: Invalid')]);
});

test('an invalid configured header fails the start', async () => {
  await expect(startServerAgent({ settings: { httpApiResponseHeaders: INVALID } })).rejects.toThrow(
    'http_api_response_headers',
  );
});

describe('a page of another origin, without ACLs', () => {
  const headers = { Origin: 'https://elsewhere.example', 'Sec-Fetch-Site': 'cross-site', 'X-Nomad-Token': 'x' };

  test('cannot use any route that changes something', async () => {
    const writes = agent.agent.routes.flatMap(({ path, methods, mutates }) =>
      (methods === 'any' ? ['POST'] : methods)
        .filter((method) => mutates === true || !['GET', 'HEAD'].includes(method))
        .map((method) => ({ method, path: path.replace(/:\w+\+?|\*/g, 'none') })),
    );
    const accepted: string[] = [];
    for (const { method, path } of writes) {
      const reply = await agent.request(path, { method, headers });
      if (reply.headers.get('x-steppe-error') !== 'ORIGIN_REFUSED') accepted.push(`${method} ${path}`);
    }
    expect(writes.length).toBeGreaterThan(100);
    expect(accepted).toEqual([]);
  });

  test.each(['/v1/vars', '/v1/var/key', '/v1/client/fs/cat/none?path=local/key'])('cannot read %s', async (path) => {
    const reply = await agent.request(path, { headers });
    expect([reply.status, reply.headers.get('access-control-allow-origin')]).toEqual([403, null]);
  });

  test('can link to the console', async () => {
    expect((await agent.request('/ui/', { headers })).status).toBe(200);
  });
});
