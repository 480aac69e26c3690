import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { runInMemory, startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';

let agent: ScriptedAgent;
beforeAll(async () => {
  agent = await startScriptedAgent({
    'GET /v1/jobs': [{ ID: 'web' }],
    'PUT /v1/jobs': ({ body }) => ({ body: body as object }),
    'POST /v1/jobs/parse': ({ body }) => ({ body: body as object }),
    'GET /v1/refused': () => ({ status: 403, body: 'Permission denied' }),
  });
});
afterAll(() => agent.stop());

describe('operator api', () => {
  test('prints any response as it is', async () => {
    expect(await agent.run('operator api', ['/v1/jobs'])).toEqual({ code: 0, out: '[{"ID":"web"}]', error: '' });
    expect(await agent.run('operator api', ['/v1/refused'])).toEqual({ code: 0, out: 'Permission denied', error: '' });
  });

  test('accepts a whole address, too', async () => {
    const result = await runInMemory(['operator', 'api', `${agent.address}/v1/jobs`]);
    expect(result).toEqual({ code: 0, out: '[{"ID":"web"}]', error: '' });
    const withoutScheme = await runInMemory(['operator', 'api', `${agent.address.replace('http://', '')}/v1/jobs`]);
    expect(withoutScheme).toEqual(result);
  });

  test('sends standard input with POST or another method', async () => {
    expect((await agent.run('operator api', ['/v1/jobs/parse'], '{"JobHCL":""}')).out).toBe('{"JobHCL":""}');
    expect((await agent.run('operator api', ['-X', 'PUT', '/v1/jobs'], '{"Job":1}')).out).toBe('{"Job":1}');
  });

  test('adds region, namespace, filter and headers', async () => {
    const flags = ['-namespace=team', '-region=eu', '-filter=ID == "web"', '-verbose', '-token=x', '-H', 'A: b'];
    const { error } = await agent.run('operator api', [...flags, '/v1/jobs?per_page=1']);
    expect(agent.requests.at(-1)?.query).toEqual({
      per_page: '1',
      region: 'eu',
      namespace: 'team',
      filter: 'ID == "web"',
    });
    expect(error).toMatch(/^> GET \/v1\/jobs\?.*\n> X-Nomad-Token: x\n> A: b\n< 200\n(< .*\n)*< x-nomad-index: 7\n/);
  });

  test.each([
    [['/v1/jobs'], 'curl \\\n  http://agent:1/v1/jobs\n'],
    [
      ['-X=DELETE', '-token=it’s', '-namespace=n', '/v1/job/web?purge=true'],
      "curl \\\n  -X DELETE \\\n  -H 'X-Nomad-Token: it’s' \\\n  'http://agent:1/v1/job/web?purge=true&namespace=n'\n",
    ],
    [
      ['-X=PUT', '-H=A: b', '-ca-cert=ca.pem', '-tls-skip-verify', '/v1/jobs'],
      "curl \\\n  -X PUT \\\n  --data-binary @- \\\n  --insecure \\\n  --cacert ca.pem \\\n  -H 'A: b' \\\n  http://agent:1/v1/jobs\n",
    ],
  ])('with -dryrun, %j only prints a command for curl', async (args, out) => {
    const words = ['operator', 'api', '-dryrun', '-address=http://agent:1', ...args];
    expect(await runInMemory(words, '', { isTerminal: true })).toEqual({ code: 0, out, error: '' });
  });

  test.each([
    ['', 'curl \\\n  http://agent:1/v1/jobs\n'],
    ['{}', 'curl \\\n  -X POST \\\n  --data-binary @- \\\n  http://agent:1/v1/jobs\n'],
  ])('with -dryrun and the input %j, prints the method that would be used', async (input, out) => {
    const words = ['operator', 'api', '-dryrun', '-address=http://agent:1', '/v1/jobs'];
    expect(await runInMemory(words, input)).toEqual({ code: 0, out, error: '' });
  });

  test('leaves the token of the environment there', async () => {
    const words = ['operator', 'api', '-dryrun', '/v1/jobs'];
    const environment = { NOMAD_TOKEN: 'secret', NOMAD_ADDR: 'unix:///run/agent.sock' };
    expect((await runInMemory(words, '', { isTerminal: true, environment })).out).toBe(
      'curl \\\n  --unix-socket /run/agent.sock \\\n  -H "X-Nomad-Token: ${NOMAD_TOKEN}" \\\n  http://localhost/v1/jobs\n',
    );
  });

  test.each([
    [[], 'A path or URL is required'],
    [['-H=nonsense', '/v1/jobs'], 'Headers must be in the form \'Key: Value\' but found: "nonsense"'],
    [['http://', '/v1/jobs'], 'Unexpected argument: /v1/jobs. This command takes <path or url>'],
    [['http://'], 'Invalid URL: http://'],
  ])('refuses %j', async (args, error) => {
    const result = await agent.run('operator api', args);
    expect(result).toMatchObject({ code: 1, out: '' });
    expect(result.error.split('\n')[0]).toBe(error);
  });
});
