import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { shellTask } from '../api/running-job.js';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { HOUR, ServiceJob } from './service-jobs.js';

let agent: TestAgent;
beforeAll(async () => {
  const settings = { client: { template: { wait: { min: '10ms', max: '1h' } } } };
  agent = await startDevAgent({ modules: [realTasksModule], settings });
});
afterAll(() => agent.stop());

const until = (check: () => Promise<void> | void): Promise<void> => eventually(check);
const SLEEP = 'exec sleep 600';
const template = (EmbeddedTmpl: string, DestPath: string, rest: object = {}): object => ({
  EmbeddedTmpl,
  DestPath,
  Splay: 0,
  ...rest,
});
const variableOf = ({ id }: ServiceJob): string => `{{ with nomadVar "nomad/jobs/${id}" }}{{ .text }}{{ end }}`;

async function setVariable({ id }: ServiceJob, text: string): Promise<void> {
  const body = JSON.stringify({ Path: `nomad/jobs/${id}`, Items: { text } });
  expect((await agent.request(`/v1/var/nomad/jobs/${id}`, { method: 'PUT', body })).status).toBe(200);
}

async function read(job: ServiceJob, path: string): Promise<string> {
  return (await agent.request(`/v1/client/fs/cat/${(await job.allocation()).ID}?path=${path}`)).text;
}

/** Starts the tasks beside `main`, with the variable of the job set to `one`. */
async function start(job: ServiceJob, otherTasks: readonly object[]): Promise<void> {
  await setVariable(job, 'one');
  await job.submit([], { otherTasks, group: { ReschedulePolicy: { Attempts: 0, Unlimited: false } } });
}

test('a template is written with its content, delimiters, mode and owner, or read as variables', async () => {
  const job = new ServiceJob(agent, 'files', 'task');
  const [Uid, Gid] = process.getuid?.() === 0 ? [1_234, 2_345] : [process.getuid?.(), process.getgid?.()];
  const first = shellTask('first', 'echo "{{ 1 | add 2 }}" > "$NOMAD_ALLOC_DIR/source"', {
    Lifecycle: { Hook: 'prestart' },
  });
  const Templates = [
    template('[[ "a" ]] {{ b }}', 'local/delimiters', { LeftDelim: '[[', RightDelim: ']]', Perms: '640', Uid, Gid }),
    template('', 'local/sum', { SourcePath: '${NOMAD_ALLOC_DIR}/source' }),
    template('WHO=template', 'local/env', { Envvars: true }),
  ];
  const script = `cd local; echo $(cat delimiters) $(cat sum) $WHO $(ls -ln delimiters) > seen; ${SLEEP}`;
  await start(job, [first, shellTask('t', script, { Templates })]);
  const expected = new RegExp(`^a {{ b }} 3 template -rw-r-----\\S* 1 ${Uid} ${Gid} `);
  await until(async () => expect(await read(job, 't/local/seen')).toMatch(expected));
  await job.stop();
});

test('error_on_missing_key fails the task where the template would print no value', async () => {
  const [lenient, strict] = [new ServiceJob(agent, 'lenient', 'task'), new ServiceJob(agent, 'strict', 'task')];
  const task = (ErrMissingKey: boolean) =>
    shellTask('t', SLEEP, { Templates: [template('{{ (parseJSON "{}").x }}', 'local/x', { ErrMissingKey })] });
  await Promise.all([start(lenient, [task(false)]), start(strict, [task(true)])]);
  await until(async () => expect(await read(lenient, 't/local/x')).toBe('<no value>'));
  await until(async () =>
    expect(await strict.events('t')).toContainEqual(expect.stringContaining('no entry for key "x"')),
  );
  await lenient.stop();
});

test('change_mode, change_signal, splay, once and wait decide what follows a change of data', async () => {
  const job = new ServiceJob(agent, 'changes', 'task');
  const task = (name: string, fields: object, script = SLEEP) =>
    shellTask(name, script, { Templates: [template(variableOf(job), 'local/x', fields)] });
  const trap = 'trap "cp local/x local/seen" USR2; cp local/x local/seen; while :; do sleep 0.2; done';
  await start(job, [
    task('restarted', {}, `cp local/x local/seen; ${SLEEP}`),
    task('signaled', { ChangeMode: 'signal', ChangeSignal: 'SIGUSR2' }, trap),
    task('splayed', { Splay: 100_000 * HOUR }),
    task('once', { Once: true }),
    task('waiting', { Wait: { Min: HOUR, Max: HOUR } }),
    task('hurried', { ChangeMode: 'noop', Wait: { Min: 2e9, Max: 2e9 } }),
  ]);
  const all = (paths: readonly string[]) => Promise.all(paths.map((path) => read(job, path)));
  const told = ['restarted/local/seen', 'signaled/local/seen'];
  const kept = ['once/local/x', 'waiting/local/x'];
  await until(async () => {
    expect(await all([...told, ...kept, 'splayed/local/x', 'hurried/local/x'])).toEqual(Array(6).fill('one'));
  });
  await setVariable(job, 'two');
  await until(async () => expect(await all([...told, 'splayed/local/x'])).toEqual(['two', 'two', 'two']));
  // The data is never quiet for `min`, so only `max` ends the wait.
  let changes = 0;
  await until(async () => {
    changes += 1;
    await setVariable(job, `change ${changes}`);
    expect(await read(job, 'hurried/local/x')).toMatch(/^change/);
  });
  expect(await all(kept)).toEqual(['one', 'one']);
  const { TaskStates } = await job.allocation();
  expect(['signaled', 'splayed', 'hurried'].map((name) => TaskStates[name]?.Restarts)).toEqual([0, 0, 0]);
  await job.stop();
});

test('change_script runs its command, also after the first render, and can time out and fail the task', async () => {
  const [tolerant, fatal] = [new ServiceJob(agent, 'tolerant', 'task'), new ServiceJob(agent, 'fatal', 'task')];
  const task = (job: ServiceJob, name: string, script: string, fields: object) => {
    const ChangeScript = { Command: '/bin/sh', Args: ['-c', script], Timeout: HOUR, RunOnFirstRender: true, ...fields };
    return shellTask(name, SLEEP, {
      Templates: [template(variableOf(job), 'local/x', { ChangeMode: 'script', ChangeScript })],
    });
  };
  await start(tolerant, [
    task(tolerant, 't', 'cat local/x >> local/seen', {}),
    task(tolerant, 'slow', SLEEP, { Timeout: 1e8 }),
  ]);
  await start(fatal, [task(fatal, 't', 'exit 3', { FailOnError: true })]);
  await until(async () => expect(await read(tolerant, 't/local/seen')).toBe('one'));
  await setVariable(tolerant, 'two');
  await until(async () => expect(await read(tolerant, 't/local/seen')).toBe('onetwo'));
  await until(async () =>
    expect(await tolerant.events('slow')).toContainEqual(expect.stringContaining('took too long')),
  );
  await until(async () => expect((await fatal.allocation()).ClientStatus).toBe('failed'));
  expect((await tolerant.allocation()).ClientStatus).toBe('running');
  await tolerant.stop();
});
