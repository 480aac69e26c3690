import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';

const ID = '64c0ed24-51a8-4a5c-8d0e-3f6f8d4b2a71';
let agent: ScriptedAgent;
let sent: unknown;

const replyWith =
  (reply: object) =>
  ({ body }: { readonly body: unknown }) => {
    sent = body;
    return { body: reply };
  };

beforeAll(async () => {
  agent = await startScriptedAgent({
    'GET /v1/nodes': [{ ID }],
    'GET /v1/client/identity': { Claims: { nomad_node_class: '', sub: 'node', exp: 60, aud: 'nomadproject.io' } },
    'PUT /v1/client/identity/renew': replyWith({}),
    'POST /v1/client/metadata': replyWith({}),
    'PUT /v1/acl/identity/client-introduction-token': replyWith({ JWT: 'a.b.c' }),
  });
});
afterAll(() => agent.stop());

test.each([
  ['node meta apply', ['-unset=a,b', 'k=v=w', 'empty'], '', { Meta: { a: null, b: null, k: 'v=w', empty: '' } }],
  ['node identity renew', ['64c0'], '', { NodeID: ID }],
  [
    'node intro create',
    ['-node-name=birch', '-ttl=1m'],
    'Successfully generated client introduction token:\n\na.b.c\n',
    { NodeName: 'birch', NodePool: '', TTL: '1m' },
  ],
])('%s %j', async (words, args, out, body) => {
  expect([await agent.run(words, args), sent]).toEqual([{ code: 0, out, error: '' }, body]);
});

test('node identity get shows the standard claims first, and times as dates', async () => {
  expect((await agent.run('node identity get', ['64c0'])).out.split('\n')).toEqual([
    'Claim Key         Claim Value',
    'aud               nomadproject.io',
    'exp               1970-01-01T00:01:00Z',
    'sub               node',
    'nomad_node_class  <none>',
    '',
  ]);
});

test.each([
  ['node meta apply', 'Must specify -unset or at least 1 key=value pair'],
  ['node identity get', 'This command takes one argument: <node_id>'],
])('%s needs an argument', async (words, error) => {
  expect(await agent.run(words)).toEqual({ code: 1, out: '', error: expect.stringContaining(error) });
});
