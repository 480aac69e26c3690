import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { realTasksModule } from '../kit/real-tasks.js';
import { secretOf, startDevAgent, startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';
import { runJob, shellTask } from './running-job.js';

/** Runs a task that presents tokens to its socket. @returns its own token, and the status for each one */
async function statusesAtSocket(agent: TestAgent, id: string, tokens: readonly string[]) {
  const ask = (token: string): string =>
    `curl -s -o /dev/null -w '%{http_code} ' -H "X-Nomad-Token: ${token}" --unix-socket $NOMAD_SECRETS_DIR/api.sock http://api/v1/status/leader`;
  const script = `(${tokens.map(ask).join('; ')}; echo "$NOMAD_TOKEN.") > local/out; exec sleep 600`;
  const task = shellTask('main', script, { Identity: { Env: true } });
  const { ID } = await runJob(agent, id, [task], { Services: [{ Name: id, Provider: 'nomad' }] });
  let words: string[] = [];
  await eventually(async () => {
    const { text } = await agent.request(`/v1/client/fs/cat/${ID}?path=main/local/out`, { token: 'root' });
    expect(text).toMatch(/\.\n$/);
    words = text.slice(0, -2).split(' ');
  });
  return { token: words.at(-1) ?? '', statuses: words.slice(0, -1).map(Number), allocId: ID };
}

/** The task's own token with the beginning of its signature changed. */
const FORGED = String.raw`$(echo $NOMAD_TOKEN | sed 's/\.[^.]\{8\}\([^.]*\)$/.AAAAAAAA\1/')`;

describe('without ACLs', () => {
  let server: TestAgent;
  let worker: TestAgent;
  beforeAll(async () => {
    server = await startServerAgent();
    const [address] = (await server.request('/v1/status/peers')).json() as string[];
    const client = { enabled: true, servers: [address] };
    worker = await startWorkerAgent({ modules: [realTasksModule], settings: { client } });
    await eventually(async () => expect((await worker.request('/v1/nodes')).text).toContain('ready'));
  });
  afterAll(async () => {
    await worker.stop();
    await server.stop();
  });

  test('the socket accepts only the token of a live task', async () => {
    const first = await statusesAtSocket(worker, 'first', ['$NOMAD_TOKEN', '', 'x', secretOf('x'), FORGED]);
    expect(first.statuses).toEqual([200, 401, 403, 403, 403]);
    await server.request('/v1/job/first', { method: 'DELETE' });
    await eventually(async () =>
      expect((await server.request(`/v1/allocation/${first.allocId}`)).json()).toMatchObject({
        ClientStatus: 'complete',
      }),
    );
    await server.request('/v1/operator/keyring/rotate?now=true', { method: 'PUT' });
    expect((await statusesAtSocket(worker, 'second', ['$NOMAD_TOKEN', first.token])).statuses).toEqual([200, 403]);
  });
});

describe('with ACLs', () => {
  let agent: TestAgent;
  let task: Awaited<ReturnType<typeof statusesAtSocket>>;
  beforeAll(async () => {
    agent = await startDevAgent({ modules: [realTasksModule], tokens: {} });
    task = await statusesAtSocket(agent, 'shop', ['$NOMAD_TOKEN', secretOf('root'), 'x', secretOf('x'), FORGED]);
  });
  afterAll(() => agent.stop());

  test('the socket requires a valid token for open routes, too', () => {
    expect(task.statuses).toEqual([200, 200, 403, 403, 403]);
  });

  test('a task sees services only in a namespace that it names', async () => {
    const { token } = task;
    await eventually(async () => expect((await agent.request('/v1/services', { token })).text).toContain('shop'));
    expect((await agent.request('/v1/services?namespace=*', { token })).json()).toEqual([]);
    expect((await agent.request('/v1/service/shop?namespace=*', { token })).json()).toEqual([]);
  });

  test('a task needs a policy to search for variables', async () => {
    const body = JSON.stringify({ Prefix: 'nomad', Context: 'vars' });
    expect((await agent.request('/v1/search', { method: 'PUT', token: task.token, body })).status).toBe(403);
  });
});
