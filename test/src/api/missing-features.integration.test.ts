import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { startServerAgent, type TestAgent } from '../kit/test-agent.js';

const TOKENS = {
  reader: 'namespace "default" { policy = "read" } plugin { policy = "read" }',
  nothing: 'agent { policy = "deny" }',
} as const;

let agent: TestAgent;
beforeAll(async () => {
  agent = await startServerAgent({ tokens: TOKENS });
});
afterAll(() => agent.stop());

/** Status, index and text of a reply. */
async function read(path: string, token: string): Promise<readonly unknown[]> {
  const { status, headers, text } = await agent.request(path, { token });
  return [status, headers.get('x-nomad-index'), text];
}

describe('lists of a new region', () => {
  test.each([
    ['/v1/services', '1'],
    ['/v1/service/web', '1'],
    ['/v1/volumes', null],
    ['/v1/volumes?type=csi', '1'],
    ['/v1/volumes?type=host', '1'],
    ['/v1/plugins', null],
    ['/v1/plugins?type=csi', '1'],
    ['/v1/acl/auth-methods', '1'],
  ])('%s is empty, with index %s', async (path, index) => {
    expect(await read(path, 'reader')).toEqual([200, index, '[]']);
  });

  test('/v1/acl/binding-rules is empty for management tokens', async () => {
    expect(await read('/v1/acl/binding-rules', 'root')).toEqual([200, '1', '[]']);
    expect(await read('/v1/acl/binding-rules', 'reader')).toEqual([403, null, 'Permission denied']);
  });

  test.each(['/v1/services', '/v1/volumes?type=csi', '/v1/plugins'])(
    '%s requires the same rights as Nomad',
    async (path) => expect(await read(path, 'nothing')).toEqual([403, null, 'Permission denied']),
  );
});

test.each([
  ['/v1/volume/csi/x', 'volume not found'],
  ['/v1/plugin/csi/x', 'plugin not found'],
  ['/v1/volumes?type=x', 'resource not found'],
])('%s is 404: %s', async (path, text) => expect(await read(path, 'root')).toEqual([404, null, text]));

test('pausing tasks is only in Nomad Enterprise', async () => {
  expect(await read('/v1/client/allocation/x/pause', 'nothing')).toEqual([500, null, 'Enterprise only']);
});

test.each([
  '/v1/operator/utilization',
  '/v1/quotas',
  '/v1/quota/x',
  '/v1/quota-usages',
  '/v1/sentinel/policies',
  '/v1/sentinel/policy/x',
  '/v1/recommendations',
  '/v1/recommendation/x',
])('%s is only in Nomad Enterprise', async (path) => {
  expect(await read(path, 'nothing')).toEqual([501, null, 'Nomad Enterprise only endpoint']);
});

test('there is no license', async () => expect(await read('/v1/operator/license', 'nothing')).toEqual([204, null, '']));

describe('the index of a read', () => {
  test.each([
    ['/v1/jobs', '0'],
    ['/v1/allocations', '0'],
    ['/v1/evaluations', '0'],
    ['/v1/deployments', '0'],
    ['/v1/nodes', '0'],
    ['/v1/scaling/policies', '1'],
    ['/v1/namespaces', '1'],
    ['/v1/node/pools', '1'],
  ])('of %s is %s before the first write', async (path, index) => {
    expect((await agent.request(path, { token: 'root' })).headers.get('x-nomad-index')).toBe(index);
  });

  test('of the caller’s token is that of the token, with the state of the leader', async () => {
    const { headers, json } = await agent.request('/v1/acl/token/self', { token: 'reader' });
    const { ModifyIndex } = json() as { readonly ModifyIndex: number };
    const names = ['x-nomad-index', 'x-nomad-knownleader', 'x-nomad-lastcontact'];
    expect(names.map((name) => headers.get(name))).toEqual([`${ModifyIndex}`, 'true', '0']);
  });
});
