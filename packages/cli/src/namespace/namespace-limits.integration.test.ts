import { expect, test } from '@jest/globals';
import { jsonField } from '../shared/json-field.js';
import { startScriptedAgent } from '../testing/scripted-agent.js';

const Limits = { MaxPriority: 50, StaticPorts: 'none' };

async function run(command: string, args: string, input = '', stored: object = { Limits }) {
  const agent = await startScriptedAgent({
    'GET /v1/namespace/shop': { Name: 'shop', ...stored },
    'PUT /v1/namespace': {},
  });
  const result = await agent.run(`namespace ${command}`, args.split(' '), input);
  await agent.stop();
  return { ...result, sent: jsonField(agent.requests.find(({ method }) => method === 'PUT')?.body, 'Limits') };
}

test.each([
  ['shop', '', Limits],
  ['-max-priority=0 shop', '', { ...Limits, MaxPriority: 0 }],
  ['-static-ports=80 -', 'name = "shop"', { ...Limits, StaticPorts: '80' }],
  ['-', 'name = "shop"', undefined],
  ['-max-priority=9 -', 'name = "shop"\nlimits {}', { MaxPriority: 9, StaticPorts: 'all' }],
])('namespace apply %s with %j sends the limits %j', async (args, input, sent) => {
  expect(await run('apply', args, input)).toMatchObject({ code: 0, sent });
});

test('namespace apply fails if a limit would have no effect', async () => {
  expect(await run('apply', '-', '{"Name":"shop","Limits":{"max_priority":5}}')).toMatchObject({
    code: 1,
    error: expect.stringContaining('unknown key "max_priority"'),
    sent: undefined,
  });
  expect(await run('apply', '-max-priority=5 shop', '', {})).toMatchObject({
    code: 1,
    error: expect.stringContaining('shows no limits'),
  });
});

test('namespace status shows the limits', async () => {
  expect((await run('status', 'shop')).out).toContain('Limits\nMax Priority = 50\nStatic Ports = none\n');
});
