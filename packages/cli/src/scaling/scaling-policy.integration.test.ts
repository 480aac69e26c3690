import { afterEach, expect, test } from '@jest/globals';
import { startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';

const ID = '5ca1ab1e-6666-4666-8666-000000000006';
const STUB = {
  ID,
  Enabled: true,
  Type: 'horizontal',
  Target: { Group: 'web', Job: 'elastic', Namespace: 'default' },
};

let agent: ScriptedAgent | undefined;
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

test('scaling policy list', async () => {
  agent = await startScriptedAgent({
    'GET /v1/scaling/policies': ({ query }) => ({ body: query['job'] === 'other' ? [] : [STUB] }),
  });
  const { run, seen } = agent;
  expect((await run('scaling policy list')).out).toBe(
    [
      'ID        Enabled  Type        Target',
      '5ca1ab1e  true     horizontal  Namespace:default,Job:elastic,Group:web',
      '',
    ].join('\n'),
  );
  expect((await run('scaling policy list', ['-verbose', '-type=horizontal'])).out).toContain(`\n${ID}  true`);
  expect(seen().at(-1)).toBe('GET /v1/scaling/policies?type=horizontal');
  expect((await run('scaling policy list', ['-job=other'])).out).toBe('No policies found\n');
  expect(JSON.parse((await run('scaling policy list', ['-json'])).out)).toEqual([STUB]);
});

test('scaling policy info', async () => {
  agent = await startScriptedAgent({
    'GET /v1/scaling/policies': [STUB],
    [`GET /v1/scaling/policy/${ID}`]: { ...STUB, Min: 1, Max: 3, Policy: { cooldown: '1m' } },
  });
  const { run } = agent;
  expect((await run('scaling policy info', ['5ca'])).out).toBe(
    [
      'ID      = 5ca1ab1e',
      'Enabled = true',
      'Target  = Namespace:default,Job:elastic,Group:web',
      'Min     = 1',
      'Max     = 3',
      '',
      'Policy:',
      '{',
      '    "cooldown": "1m"',
      '}',
      '',
    ].join('\n'),
  );
  expect((await run('scaling policy info', ['ffff'])).error).toBe(
    'Error querying scaling policy: no scaling policies with prefix or ID "ffff" found\n',
  );
});
