import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { MockServer } from '@steppe/testing';
import { on, once } from 'node:events';
import type { Duplex } from 'node:stream';
import { WebSocket } from 'ws';
import { realTasksModule } from '../kit/real-tasks.js';
import { secretOf, startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { runJob, shellTask, type RunningAlloc } from './running-job.js';

interface Frame {
  readonly stdout?: { readonly data?: string; readonly close?: boolean };
  readonly stderr?: { readonly data?: string; readonly close?: boolean };
  readonly exited?: boolean;
  readonly result?: object;
}

interface Session {
  readonly stdout: string;
  readonly stderr: string;
  readonly result: object | undefined;
  /** Code and reason of the end. */
  readonly end: readonly [number, string];
}

let agent: TestAgent;
let alloc: RunningAlloc;
beforeAll(async () => {
  agent = await startDevAgent({
    modules: [realTasksModule],
    tokens: {
      stranger: 'namespace "other" { policy = "write" }',
      writer: 'namespace "default" { policy = "write" }',
      admin: 'namespace "default" { capabilities = ["alloc-exec", "alloc-node-exec", "read-job"] }',
    },
  });
  const main = shellTask('main', 'exec sleep 600', {
    Env: { GREETING: 'hello' },
    Actions: [{ Name: 'greet', Command: '/bin/sh', Args: ['-c', 'echo "$GREETING from $NOMAD_TASK_NAME"'] }],
  });
  const late = shellTask('late', 'true', { Lifecycle: { Hook: 'poststop' } });
  alloc = await runJob(agent, 'shop', [main, late]);
});
afterAll(() => agent.stop());

/** Runs a command over a WebSocket and collects its output. @param talk - messages to send at first */
function run(
  path: string,
  { token = 'root', talk = [] as readonly object[], headers = {}, url = agent.url } = {},
): Promise<Session> {
  const socket = new WebSocket(`${url.replace(/^http/, 'ws')}${path}`, {
    headers: { ...(token === '' ? {} : { 'X-Nomad-Token': secretOf(token) }), ...headers },
  });
  const output = { stdout: '', stderr: '' };
  let result: object | undefined;
  return new Promise((resolve, reject) => {
    socket.on('open', () => {
      for (const message of talk) socket.send(JSON.stringify(message));
    });
    socket.on('message', (data: Buffer) => {
      const frame = JSON.parse(data.toString('utf8')) as Frame;
      for (const name of ['stdout', 'stderr'] as const) {
        output[name] += Buffer.from(frame[name]?.data ?? '', 'base64').toString('utf8');
      }
      if (frame.exited === true) result = frame.result;
    });
    socket.on('error', reject);
    socket.on('close', (code, reason) => resolve({ ...output, result, end: [code, reason.toString('utf8')] }));
  });
}

const exec = (command: readonly string[], rest = ''): string =>
  `/v1/client/allocation/${alloc.ID}/exec?task=main&command=${encodeURIComponent(JSON.stringify(command))}${rest}`;
const shell = (script: string, rest = ''): string => exec(['/bin/sh', '-c', script], rest);
const input = (text: string): object => ({ stdin: { data: Buffer.from(text).toString('base64') } });

test('a command has the environment and directory of its task, and its exit code comes back', async () => {
  const found = await run(shell('echo "$GREETING"; basename "$PWD"; echo oops >&2; exit 3'));
  expect(found).toEqual({ stdout: 'hello\nmain\n', stderr: 'oops\n', result: { exit_code: 3 }, end: [1000, ''] });
  const killed = await run(shell('kill -TERM $$'));
  expect(killed.result).toEqual({ exit_code: 143 });
});

test('a command reads what the caller sends', async () => {
  const talk = [input('one\n'), {}, input('twö\n'), { stdin: { close: true } }];
  const { stdout, result } = await run(exec(['cat']), { talk });
  expect(stdout).toBe('one\ntwö\n');
  expect(result).toEqual({});
});

test('long output arrives completely', async () => {
  const { stdout } = await run(shell('seq 200000'));
  expect(stdout).toHaveLength(1_288_895);
});

test('output waits for a caller that tells how much it has shown', async () => {
  const socket = new WebSocket(`${agent.url.replace(/^http/, 'ws')}${shell('read line; seq 200000')}`, {
    headers: { 'X-Nomad-Token': secretOf('root') },
  });
  const messages = on(socket, 'message', { close: ['close'] });
  await once(socket, 'open');
  socket.send(JSON.stringify({ shown: 0, ...input('\n') }));
  let received = 0;
  let shown = 0;
  let most = 0;
  for await (const [data] of messages) {
    received += Buffer.from((JSON.parse(String(data)) as Frame).stdout?.data ?? '', 'base64').length;
    most = Math.max(most, received - shown);
    if (received - shown <= 256 * 1_024) continue;
    // An agent that does not wait would send everything in the meantime.
    await agent.request('/v1/agent/health', { token: 'root' });
    shown = received;
    socket.send(JSON.stringify({ shown }));
  }
  expect(received).toBe(1_288_895);
  expect(most).toBeLessThanOrEqual(320 * 1_024);
});

test('a command can have a terminal of the size of the caller', async () => {
  const talk = [{ tty_size: { height: 33, width: 101 } }, input('stty size; exit 4\n')];
  const { stdout, stderr, result } = await run(exec(['/bin/sh'], '&tty=true'), { talk });
  expect(stdout).toContain('33 101\r\n');
  expect(stderr).toBe('');
  expect(result).toEqual({ exit_code: 4 });
});

test('a command ends when its caller leaves', async () => {
  const socket = new WebSocket(`${agent.url.replace(/^http/, 'ws')}${shell('echo $$; exec sleep 600')}`, {
    headers: { 'X-Nomad-Token': secretOf('root') },
  });
  const pid = await new Promise<number>((resolve) => {
    socket.on('message', (data: Buffer) => {
      const { stdout } = JSON.parse(data.toString('utf8')) as Frame;
      resolve(Number(Buffer.from(stdout?.data ?? '', 'base64').toString('utf8')));
    });
  });
  expect(() => process.kill(pid, 0)).not.toThrow();
  socket.terminate();
  const script = `while kill -0 ${pid} 2>/dev/null; do sleep 0.05; done`;
  expect((await run(shell(script))).result).toEqual({});
});

test('an action of the job runs beside its task', async () => {
  const path = `/v1/job/shop/action?allocID=${alloc.ID}&group=g&task=main&tty=false`;
  expect(await run(`${path}&action=greet`)).toMatchObject({ stdout: 'hello from main\n', result: {} });
  expect((await run(`${path}&action=nope`)).end).toEqual([1008, 'action nope not found in task main']);
  expect((await run(`${path.replace('shop', 'other')}&action=greet`)).end).toEqual([
    1008,
    `job other does not have allocation ${alloc.ID}`,
  ]);
});

describe('a command is refused', () => {
  test.each([
    ['without the right to run one', () => shell('true'), { token: 'stranger' }, /^Permission denied$/],
    ['without the right to see the files of the node', () => shell('true'), { token: 'writer' }, /^Permission denied$/],
    ['in an unknown task', () => shell('true').replace('task=main', 'task=nope'), {}, /^unknown task name "nope"$/],
    [
      'in a task that has not started',
      () => shell('true').replace('task=main', 'task=late'),
      {},
      /^task "late" not started yet\.$/,
    ],
    ['if it is empty', () => exec([]), {}, /^command is not present$/],
    ['if it is no JSON', () => exec([]).replace('%5B%5D', 'ls'), {}, /^failed to marshal command into json: /],
    ['if its program does not exist', () => exec(['/no/such/program']), {}, /^failed to start command: /],
  ])('%s', async (_, path, options, problem) => {
    const { end, result } = await run(path(), options);
    expect(result).toBeUndefined();
    expect(end[0]).toBe(1008);
    expect(end[1]).toMatch(problem);
  });

  test('to pages of other hosts', async () => {
    await expect(run(shell('true'), { headers: { Origin: 'http://elsewhere.example' } })).rejects.toThrow('403');
    expect(await run(shell('true'), { headers: { Origin: agent.url } })).toMatchObject({ result: {} });
  });

  test('to requests without a WebSocket', async () => {
    const reply = await agent.request(shell('true'), { token: 'root' });
    expect([reply.status, reply.text]).toEqual([400, 'this endpoint requires a WebSocket upgrade']);
  });
});

test('the server of another application can pass WebSockets on', async () => {
  const server = await MockServer.start(agent.agent.requestHandler);
  const handler = agent.agent.upgradeHandlerAt('/cluster');
  const taken: boolean[] = [];
  server.raw.on('upgrade', (request, socket: Duplex, head: Buffer) => {
    const isTaken = handler(request, socket, head);
    taken.push(isTaken);
    if (!isTaken) socket.destroy();
  });
  const url = server.url;
  expect(await run(shell('echo hi'), { url: `${url}/cluster` })).toMatchObject({ stdout: 'hi\n' });
  await expect(run(shell('echo hi'), { url: `${url}/clusters` })).rejects.toThrow('socket hang up');
  expect(taken).toEqual([true, false]);
  await server.close();
});

test('a browser sends its token first', async () => {
  const path = shell('echo hi', '&ws_handshake=true');
  const token = '';
  expect(await run(path, { token, talk: [{ version: 1, auth_token: secretOf('admin') }] })).toMatchObject({
    stdout: 'hi\n',
  });
  expect((await run(path, { token, talk: [{ version: 1, auth_token: '' }] })).end).toEqual([1008, 'Permission denied']);
  expect((await run(path, { token, talk: [{ version: 2 }] })).end).toEqual([1008, 'unexpected handshake value: 2']);
});
