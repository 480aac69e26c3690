import { expect, test } from '@jest/globals';
import { VERSION_HEADER } from '@steppe/domain/internal';
import { startScriptedAgent, type Script } from '../testing/scripted-agent.js';

const STEP = 'The agent runs Steppe 0.5.0, which is too old: upgrade it to 0.6.0 first.';
const HEALTH = 'GET /v1/agent/health';

/** @param version - `undefined` for Nomad */
async function run(command: string, version: string | undefined, script: Script) {
  const headers = version === undefined ? {} : { [VERSION_HEADER]: version };
  const agent = await startScriptedAgent({ [HEALTH]: () => ({ headers }), ...script });
  const result = await agent.run(command);
  await agent.stop();
  return { ...result, seen: agent.requests.map(({ method, path }) => `${method} ${path}`) };
}

test('a command of Steppe sends nothing else to an agent that is too old', async () => {
  const result = await run('join-token list', '0.5.0', {});
  expect(result).toMatchObject({ code: 1, error: expect.stringContaining(STEP), seen: [HEALTH] });
});

test.each(['0.6.0', undefined])('it goes on with the version %s', async (version) => {
  expect(await run('join-token list', version, { 'GET /v1/join-tokens': [] })).toMatchObject({ code: 0 });
});

test("a command of Nomad's API asks for the version only after Steppe has refused a request", async () => {
  const refusing = (headers: Record<string, string>): Script => ({ '*': () => ({ status: 400, headers, body: 'no' }) });
  expect((await run('namespace list', '0.5.0', { 'GET /v1/namespaces': [] })).seen).not.toContain(HEALTH);
  expect((await run('namespace list', undefined, refusing({}))).seen).not.toContain(HEALTH);
  expect((await run('namespace list', '0.5.0', refusing({ 'X-Steppe-Error': 'ANY' }))).error).toContain(STEP);
  expect((await run('namespace list', '0.6.0', refusing({ 'X-Steppe-Error': 'ANY' }))).error).not.toContain('too old');
});
