import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { jobStubOf } from '../testing/job-shapes.js';
import { startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';

const ALLOCATION = '5b1f9c7e-0000-4000-8000-000000000001';
const EVALUATION = {
  ID: '7c1f9c7e-0000-4000-8000-000000000001',
  JobID: 'shop',
  Namespace: 'apps',
  Priority: 50,
  Status: 'complete',
  TriggeredBy: 'job-register',
  Type: 'service',
};
const DEPLOYMENT = { ID: '8d1f9c7e-0000-4000-8000-000000000001', JobID: 'shop', Namespace: 'apps', TaskGroups: {} };
const VARIABLE = { Namespace: 'apps', Path: 'shop/db', ModifyIndex: 5, Items: { user: 'ann' } };
let agent: ScriptedAgent;
beforeAll(async () => {
  agent = await startScriptedAgent({
    'GET /v1/jobs': ({ query }) => ({
      body: [jobStubOf('a/b'), jobStubOf('shop', { Namespace: 'apps' })].filter(({ ID }) =>
        ID.startsWith(query['prefix'] ?? ''),
      ),
    }),
    'GET /v1/allocations': [{ ID: ALLOCATION }],
    [`GET /v1/allocation/${ALLOCATION}`]: { ID: ALLOCATION },
    'GET /v1/nodes': [],
    'GET /v1/evaluations': [EVALUATION],
    [`GET /v1/evaluation/${EVALUATION.ID}`]: EVALUATION,
    [`GET /v1/evaluation/${EVALUATION.ID}/allocations`]: [],
    'GET /v1/deployments': [DEPLOYMENT],
    [`GET /v1/deployment/${DEPLOYMENT.ID}`]: DEPLOYMENT,
    'GET /v1/vars': [],
    'GET /v1/var/shop/db': VARIABLE,
    'PUT /v1/var/shop/db': VARIABLE,
    'POST /v1/acl/token/onetime': { OneTimeToken: { OneTimeSecretID: 'once' } },
  });
});
afterAll(() => agent.stop());

test.each([
  [[], ''],
  [['a'], '/ui/jobs/a%2Fb'],
  [['shop'], '/ui/jobs/shop%40apps'],
  [['5b1'], `/ui/allocations/${ALLOCATION}`],
])('ui %j opens the page', async (args, path) => {
  const url = `${agent.address}${path}`;
  expect(await agent.run('ui', args)).toEqual({
    code: 0,
    out: `Opening URL "${url}"\n`,
    error: '',
    pages: [path === '' ? `${url}/` : url],
  });
  const shown = await agent.run('ui', ['-show-url', ...args]);
  expect(shown).toEqual({ code: 0, out: `URL for web UI: ${url}\n`, error: '' });
});

test('ui opens the first page of another region', async () => {
  const { pages } = await agent.run('ui', ['-region=eu']);
  expect(pages).toEqual([`${agent.address}/?region=eu`]);
});

test('a login with the own token does not print the new one', async () => {
  expect(await agent.run('ui', ['-authenticate', 'a/b'])).toEqual({
    code: 0,
    out: `Opening URL "${agent.address}/ui/jobs/a%2Fb" with one-time token\n`,
    error: '',
    pages: [`${agent.address}/ui/jobs/a%2Fb?ott=once`],
  });
});

test.each([
  ['job status', [], 'jobs'],
  ['alloc status', ['-json', '5b1'], `allocations/${ALLOCATION}`],
  ['node status', [], 'clients'],
  ['status', [], 'jobs'],
  ['eval list', [], 'evaluations'],
  ['eval status', ['7c1'], `evaluations/${EVALUATION.ID}`],
  ['deployment status', ['8d1'], 'jobs/shop%40apps'],
  ['var list', [], 'variables'],
  ['var list', ['shop/'], 'variables/path/shop'],
  ['var get', ['shop/db'], 'variables/var/shop/db%40apps'],
  ['var put', ['-force', 'shop/db', 'user=ann'], 'variables/var/shop/db%40apps'],
  ['var get', ['-region=eu', 'shop/db'], 'variables/var/shop/db%40apps?region=eu'],
])('%s -ui %j opens the page, too', async (words, args, page) => {
  const result = await agent.run(words, ['-ui', ...args]);
  expect(result).toMatchObject({ code: 0, pages: [`${agent.address}/ui/${page}`] });
});

test('an unknown id opens nothing', async () => {
  const error = 'Error querying: nothing has the id or prefix "zz"\n';
  expect(await agent.run('ui', ['zz'])).toEqual({ code: 1, out: '', error });
});
