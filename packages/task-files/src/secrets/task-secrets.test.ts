import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import type { SecretProvider } from '@steppe/extension';
import { createTempDirectory, jobSpec, SeededRandom, SimClock } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TaskCaller } from '../calls/task-caller.js';
import { SecretProviders } from './secret-providers.js';
import { TaskSecrets } from './task-secrets.js';

const Secrets = [{ Name: 'db', Provider: 'safe', Path: '${NOMAD_JOB_ID}/db', Env: { role: 'reader' } }];
const Env = { PASSWORD: '${secret.db.password}', PLAIN: 'text' };
const Config = { work_dir: '${secret.db.directory}' };
const job = JOB_WIRE.decode(jobSpec('shop', { task: { Name: 'web', Secrets, Env, Config } }), 'Job');

let directory: string;
let root: string;
let clock: SimClock;
let events: string[];
let end: AbortController;
beforeEach(() => {
  directory = createTempDirectory();
  root = join(directory, 'alloc/web');
  mkdirSync(join(root, 'secrets'), { recursive: true });
  clock = new SimClock();
  events = [];
  end = new AbortController();
});

function hookWith(read: SecretProvider['read'], name = 'safe', jobId = job.id): TaskSecrets {
  const definition = job.taskGroups[0]?.tasks[0];
  if (definition === undefined) throw new Error('there is no task');
  const token = (): string => 'token of the task';
  return new TaskSecrets({
    allocation: { isRestored: false, interpolate: (text) => text.replace('${NOMAD_JOB_ID}', jobId) },
    task: {
      task: () => definition,
      token,
      note: ({ displayMessage }) => void events.push(displayMessage),
      folders: () => ({ root, local: root, secrets: join(root, 'secrets'), shared: root, logs: root }),
    },
    providers: new SecretProviders([{ name, read }]),
    caller: new TaskCaller({ job, group: 'front', allocationId: 'alloc' }, { task: { name: 'web', token }, clock }),
    vault: { read: async () => ({}), renew: () => undefined, release: () => undefined },
    inTurn: (work) => work(),
    clock,
    random: new SeededRandom(1),
  });
}

describe('the secret blocks of a task', () => {
  test('are read again only at a start after their TTL', async () => {
    const read = jest.fn<SecretProvider['read']>(() => ({ values: { password: 'second', directory: '/' } }));
    const hook = hookWith(read.mockReturnValueOnce({ values: { password: 'first', directory: '/' }, ttlMs: 5_000 }));
    await hook.setUp(end);
    await hook.setUp(end);
    expect(read.mock.calls.map(([request]) => request)).toEqual([{ path: 'shop/db', parameters: { role: 'reader' } }]);
    expect(hook.references()).toMatchObject({ 'secret.db.password': 'first' });
    await clock.advance(5_000);
    await hook.setUp(end);
    expect(hook.references()).toMatchObject({ 'secret.db.password': 'second' });
  });

  test('block the start with one event, until the task is killed', async () => {
    const failure = hookWith(() => new Promise(() => undefined))
      .setUp(end)
      .catch((error: unknown) => error);
    await clock.advance(300_000);
    expect(events).toEqual(['Waiting for secret "db": provider "safe", path "shop/db": timed out after 10000 ms']);
    end.abort(new Error('killed'));
    expect(await failure).toBe(end.signal.reason);
  });

  test('block the start until they have each key that the task refers to', async () => {
    const values: Record<string, string> = { directory: '/' };
    const done = hookWith(() => ({ values })).setUp(end);
    await clock.advance(1_000);
    expect(events).toEqual(['Waiting for secret "db": it has no key "password"']);
    values['password'] = 'late';
    await clock.advance(20_000);
    await done;
  });

  test('fail on a node that no longer has the provider', async () => {
    await expect(hookWith(() => undefined, 'other').setUp(end)).rejects.toThrow('this node has no such provider');
  });

  test('fail if their request is long, which would make each retry expensive', async () => {
    const hook = hookWith(() => undefined, 'safe', 'x'.repeat(5_000));
    await expect(hook.setUp(end)).rejects.toThrow('path and parameters of secret "db" are longer than 4096');
  });

  test('restore what the task uses after a restart of the agent, unless the task has changed it', async () => {
    const first = hookWith(() => ({ values: { password: 'first', directory: '/srv', unused: 'x' } }));
    await first.setUp(end);
    await first.prepare({ env: { PASSWORD: 'first', PLAIN: 'text' }, signal: end.signal });
    expect([...first.secretValues()]).toEqual(['first', '/srv', 'x']);
    const second = hookWith(() => undefined);
    expect(await second.resume()).toEqual({ PASSWORD: 'first' });
    expect(second.references()).toEqual({ 'secret.db.directory': '/srv' });
    expect([...second.secretValues()]).toEqual(['/srv', 'first']);
    const forged = { variables: {}, references: { 'secret.db.directory': '/' } };
    writeFileSync(join(root, 'secrets/.secret-env.json'), JSON.stringify(forged));
    await expect(hookWith(() => undefined).resume()).rejects.toThrow('was changed or removed');
  });
});
