import { expect, test } from '@jest/globals';
import { startScriptedAgent } from '../testing/scripted-agent.js';

function version(namespaces: readonly string[], state: object = { Stable: true }) {
  const settings = { namespaces, driver: 'exec', source: 'traefik', email: '', server: '', ca: '' };
  return { Stop: false, Meta: { steppe_ingress: JSON.stringify(settings) }, ...state };
}

async function run(command: string, flags: readonly string[], Versions = [version(['default'])]) {
  const agent = await startScriptedAgent({
    'GET /v1/job/steppe-ingress': () => ({ body: Versions[0] }),
    'GET /v1/job/steppe-ingress/versions': { Versions },
    'GET /v1/namespace/default': {},
    'GET /v1/namespace/steppe-ingress': {},
    'GET /v1/volumes': [{ Name: 'certificates', NodeID: 'n' }],
    'GET /v1/node/n': { Name: 'n' },
    'PUT /v1/job/steppe-ingress/plan': {},
    'PUT /v1/acl/policy/steppe-ingress': {},
    'PUT /v1/jobs': { EvalID: 'e' },
    'GET /v1/evaluation/e': { ID: 'e', JobID: 'steppe-ingress', Status: 'complete', FailedTGAllocs: { proxy: {} } },
    'GET /v1/evaluation/e/allocations': [],
  });
  const result = await agent.run(`ingress ${command}`, flags);
  await agent.stop();
  return { ...result, registered: agent.requests.find(({ path }) => path === '/v1/jobs')?.body };
}

const BOTH = ['default', 'other'];
const UNSTABLE = { Stable: false };

// Each command is for the namespace `default`, and the newest version comes first.
test.each([
  ['enable', 'beside another namespace', true, [version(['other'])]],
  ['enable', 'after a finished removal', true, [version(['default']), version(BOTH)]],
  ['enable', 'after a failed removal', false, [version(['default'], UNSTABLE), version(BOTH)]],
  ['enable', 'after the removal of the last one', false, [version(['other'], { Stop: true }), version(['other'])]],
  ['disable', 'beside another namespace', false, [version(BOTH)]],
  ['disable', 'during the addition', false, [version(BOTH, UNSTABLE), version(['other'])]],
])('ingress %s %s may be rolled back: %s', async (command, _, AutoRevert, Versions) => {
  expect(await run(command, ['-detach'], Versions)).toMatchObject({
    code: 0,
    registered: { Job: { TaskGroups: [{ Update: { AutoRevert } }] } },
  });
});

test('ingress enable claims no success that it has not seen', async () => {
  expect((await run('enable', ['-detach'])).out).toContain('will serve');
  expect((await run('enable', [])).error).toMatch(/has not succeeded\.\n$/);
});
