import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { runJob, shellTask, type RunningAlloc } from './running-job.js';
import { sampleJob } from './scheduling-agent.js';

let agent: TestAgent;
beforeAll(async () => {
  agent = await startDevAgent({
    modules: [realTasksModule],
    tokens: {},
    settings: { client: { template: { wait: { min: '10ms', max: '1s' } }, meta: { rack: 'r1' } } },
  });
});
afterAll(() => agent.stop());

const WAITING = 'exec sleep 600';
const template = (EmbeddedTmpl: string, DestPath: string, rest: object = {}) => ({
  EmbeddedTmpl,
  DestPath,
  Splay: 0,
  ...rest,
});

async function write(path: string, Items: Readonly<Record<string, string>>): Promise<void> {
  const body = JSON.stringify({ Path: path, Items });
  const reply = await agent.request(`/v1/var/${path}`, { method: 'PUT', token: 'root', body });
  if (reply.status !== 200) throw new Error(reply.text);
}

const read = async ({ ID }: RunningAlloc, path: string): Promise<string> =>
  (await agent.request(`/v1/client/fs/cat/${ID}?path=${path}`, { token: 'root' })).text;

const state = async ({ ID }: RunningAlloc): Promise<RunningAlloc> =>
  (await agent.request(`/v1/allocation/${ID}`, { token: 'root' })).json();

/** Registers a job whose tasks may not start, and waits until an event of a task contains the text. */
async function registerAndAwaitEvent(id: string, tasks: readonly object[], text: string): Promise<string> {
  const Job = sampleJob(id, { TaskGroups: [{ Name: 'g', EphemeralDisk: { SizeMB: 101 }, Tasks: tasks }] });
  await agent.request('/v1/jobs', { method: 'PUT', token: 'root', body: JSON.stringify({ Job }) });
  let found = '';
  await eventually(async () => {
    const allocs: RunningAlloc[] = (await agent.request(`/v1/job/${id}/allocations`, { token: 'root' })).json();
    const events = allocs.flatMap(({ TaskStates }) => Object.values(TaskStates ?? {}).flatMap(({ Events }) => Events));
    found = events.map(({ DisplayMessage }) => DisplayMessage).find((message) => message.includes(text)) ?? '';
    if (found === '') throw new Error(JSON.stringify(events));
  });
  return found;
}

test('a task starts with its files, and restarts when a variable changes', async () => {
  await write('nomad/jobs/shop', { password: 'first', host: 'db' });
  const main = shellTask(
    'main',
    'cat secrets/db.conf > local/pw; echo "$DB_HOST $GREETING" > local/seen; exec sleep 600',
    {
      Env: { GREETING: 'from the job', DB_HOST: 'replaced' },
      Templates: [
        template('{{ with nomadVar "nomad/jobs/shop" }}pw={{ .password }}{{ end }}\n', 'secrets/db.conf', {
          Perms: '600',
        }),
        template('DB_HOST={{ with nomadVar "nomad/jobs/shop" }}{{ .host }}{{ end }}', 'secrets/db.env', {
          Envvars: true,
        }),
        template('{{ env "NOMAD_TASK_NAME" }} on {{ env "meta.rack" }}, ${NOMAD_TASK_NAME}', 'local/static'),
      ],
    },
  );
  const alloc = await runJob(agent, 'shop', [main]);
  expect(await read(alloc, 'main/local/static')).toBe('main on r1, ${NOMAD_TASK_NAME}');
  await eventually(async () => expect(await read(alloc, 'main/local/seen')).toBe('db from the job\n'));
  expect(await read(alloc, 'main/local/pw')).toBe('pw=first\n');

  await write('nomad/jobs/shop', { password: 'second', host: 'db2' });
  await eventually(async () => expect(await read(alloc, 'main/local/seen')).toBe('db2 from the job\n'));
  expect(await read(alloc, 'main/local/pw')).toBe('pw=second\n');
  await eventually(async () => {
    const { Events } = (await state(alloc)).TaskStates['main'] ?? {};
    const messages = Events?.map(({ DisplayMessage }) => DisplayMessage);
    expect(messages).toContain('Template with change_mode restart re-rendered');
  });
});

test('a signal, a script or nothing tells a task that a file has changed', async () => {
  await write('nomad/jobs/news', { text: 'one' });
  const text = '{{ with nomadVar "nomad/jobs/news" }}{{ .text }}{{ end }}';
  const script = 'trap "cat local/signal >> local/log" USR1; while :; do sleep 0.1; done';
  const ChangeScript = { Command: '/bin/sh', Args: ['-c', 'cat local/script > local/told'], Timeout: 120e9 };
  const main = shellTask('main', script, {
    Templates: [
      template(text, 'local/signal', { ChangeMode: 'signal', ChangeSignal: 'SIGUSR1' }),
      template(text, 'local/script', { ChangeMode: 'script', ChangeScript }),
      template(text, 'local/quiet', { ChangeMode: 'noop' }),
    ],
  });
  const alloc = await runJob(agent, 'news', [main]);
  await write('nomad/jobs/news', { text: 'two' });
  await eventually(async () => expect(await read(alloc, 'main/local/log')).toBe('two'));
  await eventually(async () => expect(await read(alloc, 'main/local/told')).toBe('two'));
  expect(await read(alloc, 'main/local/quiet')).toBe('two');
  expect((await state(alloc)).TaskStates['main']?.Restarts).toBe(0);
});

test('files follow the services of the region', async () => {
  const text = '{{ range nomadService "api" }}{{ .Port }},{{ end }}';
  const Templates = [template(text, 'local/api', { ChangeMode: 'noop' })];
  const alloc = await runJob(agent, 'proxy', [shellTask('main', WAITING, { Templates })]);
  expect(await read(alloc, 'main/local/api')).toBe('');
  const api = await runJob(agent, 'api', [shellTask('main', WAITING)], {
    Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
    Services: [{ Name: 'api', PortLabel: 'http' }],
  });
  const instances: { Port: number }[] = (await agent.request('/v1/service/api', { token: 'root' })).json();
  expect(api.ClientStatus).toBe('running');
  await eventually(async () => expect(await read(alloc, 'main/local/api')).toBe(`${instances[0]?.Port},`));
});

test('a task waits for its data, and says which is missing', async () => {
  const Templates = [template('{{ with nomadVar "nomad/jobs/later" }}{{ .x }}{{ end }}', 'local/x')];
  const found = await registerAndAwaitEvent('later', [shellTask('main', WAITING, { Templates })], 'Missing');
  expect(found).toBe('Missing: nomad.var.block(nomad/jobs/later@default.global)');
  await write('nomad/jobs/later', { x: 'here' });
  const alloc = await runJob(agent, 'later', [shellTask('main', WAITING, { Templates })]);
  expect(await read(alloc, 'main/local/x')).toBe('here');
});

test.each([
  ['a function fails', '{{ parseInt "x" }}', 'error calling parseInt'],
  ['its text is no template', '{{ if }}', 'Template failed: (dynamic): '],
  ['a file lies outside', '{{ file "/etc/hostname" }}', "'/etc/hostname' is outside of sandbox"],
  ['it needs Consul', '{{ key "a/b" }}', 'key "a/b" needs Consul, which this node has not configured'],
  ['a function is disabled', '{{ "x" | plugin "id" }}', 'function is disabled'],
])('a task does not start if %s', async (title, text, problem) => {
  const Templates = [template(text, 'local/x')];
  const found = await registerAndAwaitEvent(
    title.replaceAll(' ', '-'),
    [shellTask('main', WAITING, { Templates })],
    problem,
  );
  expect(found).toMatch(/^Template failed: /);
});

test('a task reaches the API through a socket in its directory, with its token', async () => {
  const ask = (header: string, path: string): string =>
    `curl -s -w ' %{http_code}' ${header} --unix-socket $NOMAD_SECRETS_DIR/api.sock http://api${path}`;
  const script = `${ask('-H "Authorization: Bearer $NOMAD_TOKEN"', '/v1/var/nomad/jobs/own')} > local/own
    ${ask('', '/v1/status/leader')} > local/anonymous; exec sleep 600`;
  await write('nomad/jobs/own', { key: 'value' });
  const alloc = await runJob(agent, 'own', [shellTask('main', script, { Identity: { Env: true } })]);
  await eventually(async () => expect(await read(alloc, 'main/local/anonymous')).toBe('Unauthorized 401'));
  expect(await read(alloc, 'main/local/own')).toMatch(/"key":"value".* 200$/s);
});

test('a template that reads too much data fails its task, and names the limit', async () => {
  const many = '{{ range $n := loop 20000 }}{{ nomadVarExists (print $n) }}{{ end }}';
  const failure = registerAndAwaitEvent(
    'greedy',
    [{ ...shellTask('t', WAITING), Templates: [template(many, 'a')] }],
    'Template failed',
  );
  expect(await failure).toContain('template reads more than 5000 variables, services, keys and files');
});
