import { afterEach, expect, test } from '@jest/globals';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const ALLOC = { ID: '5b1c0d9a-3333-4333-8333-000000000003', Namespace: 'default', JobID: 'shop', Name: 'shop.web[0]' };
const INSTANCE = {
  ID: '_nomad-task-1',
  ServiceName: 'web',
  JobID: 'shop',
  Address: '10.0.0.5',
  Port: 24010,
  Tags: ['a', 'b'],
  NodeID: 'fb2170a8-4444-4444-8444-000000000004',
  AllocID: ALLOC.ID,
};

let agent: ScriptedAgent | undefined;
const start = async (script: Script): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent(script);
  return agent;
};
afterEach(() => agent?.stop());

test('lists services and their instances, and deletes one', async () => {
  const { run, requests } = await start({
    'GET /v1/services': [{ Namespace: 'default', Services: [{ ServiceName: 'web', Tags: ['a', 'b'] }] }],
    'GET /v1/service/web': [INSTANCE],
    'GET /v1/service/none': [],
    'DELETE /v1/service/web/_nomad-task-1': null,
  });
  expect((await run('service list')).out).toBe('Service Name  Tags\nweb           [a,b]\n');
  expect((await run('service list', ['-namespace=*'])).out).toContain('web           default    [a,b]');
  expect((await run('service info', ['web'])).out).toBe(
    'Job ID  Address         Tags   Node ID   Alloc ID\nshop    10.0.0.5:24010  [a,b]  fb2170a8  5b1c0d9a\n',
  );
  expect(await run('service info', ['none'])).toEqual({
    code: 1,
    out: '',
    error: 'Error listing service registrations: No service registrations of "none" found\n',
  });
  expect((await run('service info', ['-filter=x', 'none'])).out).toBe('No service registrations found\n');
  expect((await run('service info')).code).toBe(1);
  expect((await run('service delete', ['web', '_nomad-task-1'])).out).toBe(
    'Successfully deleted service registration\n',
  );
  expect(requests.at(-1)?.method).toBe('DELETE');
});

test('shows the health of instances if one is not passing', async () => {
  const { run } = await start({
    'GET /v1/service/web': [{ ...INSTANCE, Health: 'critical' }],
    'GET /v1/service/none': [],
  });
  expect((await run('service info', ['web'])).out).toMatch(/Alloc ID {2}Health\n.* {2}critical\n$/);
  expect((await run('service info', ['-healthy', 'none'])).error).toContain('No healthy service registrations');
});

test('shows the checks of an allocation', async () => {
  const check = {
    ID: '74c1',
    Check: 'up',
    Group: 'shop.web[0]',
    Service: 'web',
    Status: 'success',
    StatusCode: 200,
    Mode: 'healthiness',
    Timestamp: 1_797_569_959,
    Output: 'nomad: http ok',
  };
  const { run } = await start({
    'GET /v1/allocations': [ALLOC],
    [`GET /v1/allocation/${ALLOC.ID}`]: ALLOC,
    [`GET /v1/client/allocation/${ALLOC.ID}/checks`]: { '74c1': check },
  });
  const { out } = await run('alloc checks', [ALLOC.ID.slice(0, 8)]);
  expect(out).toMatch(/^Status of 1 Nomad Service Checks\n\nID\s+= 74c1\nName\s+= up\n[^]*Task\s+= \(group\)\n/);
  expect(out).toMatch(/Output\s+= nomad: http ok\n$/);
});
