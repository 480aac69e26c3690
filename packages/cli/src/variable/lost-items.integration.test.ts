import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';

const Path = 'nomad/jobs/shop/web/app';
const CRON_PATH = 'nomad/jobs/shop/cron-mail';
const task = { Secrets: [{ Name: 'env', Provider: 'nomad', Path }], Env: { KEY: '${secret.env.KEY-1798591038730}' } };
const exposure = (Name: string) => ({ Kind: 'variable', Namespace: 'default', Name });
const NodeID = '64c0ed24-51a8-4a5c-8d0e-3f6f8d4b2a71';

let agent: ScriptedAgent;
beforeAll(async () => {
  agent = await startScriptedAgent({
    'GET /v1/job/shop': {
      ID: 'shop',
      Type: 'service',
      Meta: { steppe_deploy: 'true' },
      TaskGroups: [{ Tasks: [task] }],
    },
    'GET /v1/job/shop/cron-mail': {
      ID: 'shop/cron-mail',
      Meta: { steppe_deploy_app: 'shop' },
      TaskGroups: [{ Tasks: [{ ...task, Secrets: [{ Name: 'env', Provider: 'nomad', Path: CRON_PATH }] }] }],
    },
    [`PUT /v1/var/${Path}`]: ({ body }) => ({ body }),
    [`DELETE /v1/var/${Path}`]: {},
    [`PUT /v1/node/${NodeID}/evict`]: {
      NodeID,
      Name: 'birch',
      EvictTime: '2026-01-01T00:00:00Z',
      RevokedJoinTokens: [],
      Exposures: [exposure(Path), exposure('nomad/jobs/other')],
      HiddenExposures: 0,
      OmittedExposures: 0,
    },
  });
});
afterAll(() => agent.stop());

test('removing an item that a deployed app names is refused, or gets a warning with the right command', async () => {
  const warning = expect.stringMatching(/"shop" names items .*: KEY-1798591038730\..*steppe deploy -env-file/);
  expect(await agent.run('var put', ['-force', Path, 'KEY=new'])).toMatchObject({ code: 1 });
  expect(await agent.run('var purge', [Path])).toMatchObject({ code: 0, error: warning });
  expect((await agent.run('var put', ['-force', Path, 'KEY-1798591038730=new'])).error).not.toContain('names items');
});

test('removing an item that a cron task names is refused', async () => {
  const { error } = await agent.run('var put', ['-force', CRON_PATH, 'KEY=new']);
  expect(error).toContain('the app "shop" could not start');
});

test('an eviction gives that command at once, and only for a deployed app', async () => {
  const { out } = await agent.run('node evict', [NodeID]);
  expect(out).toMatch(
    /shop\/web\/app +deploy new values with `steppe deploy -env-file=FILE`\n.*other +change its values/,
  );
});
