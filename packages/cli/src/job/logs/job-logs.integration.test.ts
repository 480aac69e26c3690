import { expect, test } from '@jest/globals';
import { allocOf, jobOf, jobStubOf } from '../../testing/job-shapes.js';
import { startScriptedAgent } from '../../testing/scripted-agent.js';

const STOPPED = { ClientStatus: 'complete', DesiredStatus: 'stop' };

/** The allocations are named `a0`, `a1` and so on. The node of `a2` is down. */
async function run(
  args: readonly string[],
  { allocs = [{}], job = {}, text = 'hi\n', isTerminal = false, frames = '' } = {},
) {
  const TaskStates = { server: { State: 'dead', StartedAt: '2026-01-02T03:04:05Z' } };
  const frame = { File: 'server.stdout.0', Data: Buffer.from(text).toString('base64') };
  const agent = await startScriptedAgent({
    'GET /v1/jobs': [jobStubOf('web')],
    'GET /v1/job/web': jobOf('web', job),
    'GET /v1/job/web/allocations': allocs.map((changes, at) =>
      allocOf({ ID: `a${at}`, NextAllocation: '', TaskStates, ...changes }),
    ),
    'GET /v1/client/fs/logs/a0': frames === '' ? frame : () => ({ status: 200, body: frames }),
    'GET /v1/client/fs/logs/a1': frame,
    'GET /v1/client/fs/logs/a2': () => ({ status: 404, body: 'No path to node' }),
  });
  return agent.run('job logs', ['-stdout', ...args], '', { isTerminal });
}

test.each([
  ['a replaced allocation', [{ ClientStatus: 'failed', NextAllocation: 'a1' }, { ClientStatus: 'failed' }]],
  ['the earlier versions of a stopped job', [{ ...STOPPED, JobVersion: 0 }, STOPPED]],
  ['a task that has not started', [{ TaskStates: { server: { State: 'pending', StartedAt: null } } }, {}]],
  ['another group', [{ TaskGroup: 'db' }, {}]],
])('leaves out %s', async (_, allocs) => {
  expect(await run(['-group=app', 'web'], { allocs })).toEqual({ code: 0, out: '[a1 server] hi\n', error: '' });
});

test('prints the other logs if a node is down, and fails', async () => {
  expect(await run(['web'], { allocs: [STOPPED, {}, {}] })).toEqual({
    code: 1,
    out: '[a1 server] hi\n',
    error: expect.stringContaining('==> [a2 server] cannot read the log on node alder: '),
  });
});

test('-timestamps gives each line the time of its first byte, or says that it is unknown', async () => {
  const frames = (
    [
      [0, 'old\n', undefined],
      [4, 'a\nb', '2026-01-02T03:04:05Z'],
      [7, 'b\nc\nd', '2026-01-02T03:04:09Z'],
    ] as const
  )
    .map(([Offset, text, Time]) => JSON.stringify({ File: 'server.stdout.0', Offset, Data: btoa(text), Time }))
    .join('');
  const lines = [
    'unknown              [a0 server] old\n',
    '2026-01-02T03:04:05Z [a0 server] a\n',
    '2026-01-02T03:04:05Z [a0 server] bb\n',
    '2026-01-02T03:04:09Z [a0 server] c\n',
    '2026-01-02T03:04:09Z [a0 server] d\n',
  ];
  expect((await run(['-timestamps', 'web'], { frames })).out).toBe(lines.join(''));
  expect((await run(['-timestamps', '-n=3', 'web'], { frames })).out).toBe(lines.slice(2).join(''));
});

test('a task cannot overwrite its tag in a terminal', async () => {
  const text = '\u001b[31mred\u001b[0m\rforged';
  expect((await run(['web'], { text, isTerminal: true })).out).toBe('\u001b[32m[a0 server]\u001b[0m red\\rforged\n');
  expect((await run(['web'], { text })).out).toBe(`[a0 server] ${text}\n`);
});

test.each([
  [['web', 'nosuch'], {}, 'Job "web" has no task "nosuch". Its tasks: server'],
  [['-group=nosuch', 'web'], {}, 'Job "web" has no group "nosuch". Its groups: app'],
  [['web'], { allocs: [] }, 'No current allocation of job "web" has started a task'],
  [['-f', 'web'], { job: { ParentID: '', Periodic: {} } }, 'only launches other jobs'],
])('refuses %j with %j', async (args, state, problem) => {
  expect(await run(args, state)).toEqual({ code: 1, out: '', error: expect.stringContaining(problem) });
});
