import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { secretOf } from '../kit/test-agent.js';
import { sampleJob, startSchedulingAgent, type SchedulingAgent } from './scheduling-agent.js';

const rule = (name: string): string => `namespace "${name}" {
  policy = "write"
  variables { path "*" { capabilities = ["read", "write", "destroy"] } }
}`;
const NAMES = ['steppe-ingress', 'steppe-notifications'];

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({ tokens: { pattern: rule('*'), exact: NAMES.map(rule).join('\n') } });
  for (const Name of NAMES) {
    await agent.put('/v1/namespace', { Name }, 'root');
    await agent.put(`/v1/var/hidden?namespace=${Name}`, { Items: { key: 'value' } }, 'root');
    await agent.put('/v1/jobs', { Job: { ...sampleJob('own'), Namespace: Name } }, 'root');
  }
});
afterAll(() => agent.stop());

describe.each(NAMES)('in %s', (Namespace) => {
  test('a pattern shows jobs, and only an exact rule grants more', async () => {
    const tryAll = (token: string) =>
      Promise.all([
        agent.request(`/v1/job/own?namespace=${Namespace}`, { token }),
        agent.request(`/v1/var/hidden?namespace=${Namespace}`, { token }),
        agent.put(`/v1/var/new?namespace=${Namespace}`, { Items: { key: 'value' } }, token),
        agent.put('/v1/jobs', { Job: { ...sampleJob('own'), Namespace } }, token),
        agent.request(`/v1/volumes?type=host&namespace=${Namespace}`, { token }),
      ]);
    const refused = await tryAll('pattern');
    expect(refused.map(({ status }) => status)).toEqual([200, 403, 403, 403, 403]);
    expect([...(refused[1]?.headers.values() ?? [])].join()).toContain('from a rule with exactly that name');
    expect((await tryAll('exact')).map(({ status }) => status)).toEqual([200, 200, 200, 200, 200]);
    expect((await agent.put('/v1/namespace', { Name: Namespace }, 'exact')).status).toBe(403);
  });
});

test.each([
  ['pattern', false],
  ['exact', true],
])('lists and searches of all namespaces with the %s rule have the variables: %s', async (token, isShown) => {
  const replies = await Promise.all([
    agent.request('/v1/vars?namespace=*', { token }),
    agent.put('/v1/search?namespace=*', { Prefix: 'hid', Context: 'vars' }, token),
    agent.put('/v1/search/fuzzy?namespace=*', { Text: 'hid', Context: 'vars' }, token),
  ]);
  expect(replies.map(({ status, text }) => [status, text.includes('hidden')])).toEqual(
    replies.map(() => [200, isShown]),
  );
});

test('a pattern still streams the volume events of all namespaces', async () => {
  const reply = await fetch(
    `${agent.url}/v1/event/stream?namespace=*&topic=HostVolume&topic=CSIVolume&topic=Job&index=1`,
    {
      headers: { 'X-Nomad-Token': secretOf('pattern') },
    },
  );
  await reply.body?.cancel();
  expect(reply.status).toBe(200);
});
