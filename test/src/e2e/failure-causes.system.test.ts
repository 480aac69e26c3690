import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { fileURLToPath } from 'node:url';
import { runJob, shellTask } from '../api/running-job.js';
import { finished, steppe } from '../kit/programs.js';
import { realTasksModule } from '../kit/real-tasks.js';
import { secretOf, startDevAgent, startServerAgent, type TestAgent } from '../kit/test-agent.js';

describe('a denied request', () => {
  let agent: TestAgent;
  let allocId = '';
  beforeAll(async () => {
    const tokens = { reader: 'namespace "default" { policy = "read" }', nodes: 'node { policy = "read" }' };
    agent = await startDevAgent({ tokens, modules: [realTasksModule] });
    ({ ID: allocId } = await runJob(agent, 'web', [shellTask('main', 'sleep 1000')]));
  });
  afterAll(() => agent.stop());

  const run = (command: string, token: string, ...args: readonly string[]) =>
    finished(steppe(...command.split(' '), `-address=${agent.url}`, `-token=${token}`, ...args));

  test.each([
    ['no token', '', /\nNo ACL token was sent.*\nThe request needs node \{ policy = "read" \}/],
    ['an accessor ID', secretOf('accessor of reader'), /\nThe token is unknown: .* accessor ID/],
    ['an expired token', secretOf('expired'), /\nThe token has expired/],
    ['a malformed token', 'abc', /\nThe token is malformed/],
    [
      'too few rights',
      secretOf('reader'),
      /\nThe request needs node .*\nThe token "reader" .* has the policy reader\./,
    ],
  ])('is followed by its cause: %s', async (_, token, cause) => {
    const { code, text } = await run('node status', token);
    expect(text).toMatch(/^Error querying node status: Unexpected response code: 403 \(.*\)\n/);
    expect([code, text]).toEqual([1, expect.stringMatching(cause)]);
  });

  test('is explained for a WebSocket, too', async () => {
    const { text } = await run('alloc exec', secretOf('reader'), '-i=false', allocId, 'true');
    expect(text).toMatch(/Permission denied\nThe request needs the capability "alloc-exec" in namespace "default"/);
  });

  test('does not reveal the namespace of an object to strangers', async () => {
    const { headers } = await agent.request(`/v1/client/allocation/${allocId}/stats?namespace=other`, {
      token: 'nodes',
    });
    expect(headers.get('x-steppe-missing-permission')).toBe('the capability "read-job" in the namespace of the object');
  });
});

describe('a failed TLS connection', () => {
  const fixture = (name: string): string =>
    fileURLToPath(new URL(`../../../packages/agent/test-fixtures/tls/${name}.pem`, import.meta.url));
  let agent: TestAgent;
  beforeAll(async () => {
    const files = { caFile: fixture('ca'), certFile: fixture('server-global'), keyFile: fixture('server-global-key') };
    agent = await startServerAgent({ settings: { tls: { http: true, verifyHttpsClient: true, ...files } } });
  });
  afterAll(() => agent.stop());

  const CA = `-ca-cert=${fixture('ca')}`;
  test.each([
    ['another CA', [`-ca-cert=${fixture('stranger')}`], /signed by "Steppe test CA", which is not in \S+stranger.pem/],
    ['another name', [CA, '-tls-server-name=other'], /valid for .*localhost.* -tls-server-name=server.global.nomad/],
    ['no client certificate', [CA], /needs a client certificate. Set -client-cert/],
  ])('says what to change: %s', async (_, flags, advice) => {
    const address = `-address=https://127.0.0.1:${agent.agent.httpAddresses[0]?.port}`;
    expect((await finished(steppe('job', 'status', address, ...flags))).text).toMatch(advice);
  });
});
