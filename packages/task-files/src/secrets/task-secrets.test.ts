import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import type { SecretProvider } from '@steppe/extension';
import { SeededRandom, SimClock } from '@steppe/testing';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TaskCaller } from '../calls/task-caller.js';
import { SecretProviders } from './secret-providers.js';
import { TaskSecrets } from './task-secrets.js';

const Secrets = [{ Name: 'db', Provider: 'safe', Path: '${NOMAD_JOB_ID}/db', Env: { role: 'reader' } }];
const Env = { PASSWORD: '${secret.db.password}', PLAIN: 'text' };
const job = JOB_WIRE.decode({ ID: 'shop', TaskGroups: [{ Tasks: [{ Name: 'web', Secrets, Env }] }] }, 'Job');

let root: string;
let clock: SimClock;
let events: string[];
let end: AbortController;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'steppe-secrets-'));
  mkdirSync(join(root, 'secrets'));
  clock = new SimClock();
  events = [];
  end = new AbortController();
});
afterEach(() => rmSync(root, { recursive: true }));

function hookWith(read: SecretProvider['read'], name = 'safe'): TaskSecrets {
  const definition = job.taskGroups[0]?.tasks[0];
  if (definition === undefined) throw new Error('there is no task');
  const token = (): string => 'token of the task';
  return new TaskSecrets({
    allocation: { isRestored: false, interpolate: (text) => text.replace('${NOMAD_JOB_ID}', job.id) },
    task: {
      task: () => definition,
      token,
      note: ({ displayMessage }) => void events.push(displayMessage),
      folders: () => ({ root, local: root, secrets: join(root, 'secrets'), shared: root, logs: root }),
    },
    providers: new SecretProviders([{ name, read }]),
    caller: new TaskCaller({ job, group: 'front', allocationId: 'alloc' }, { task: { name: 'web', token }, clock }),
    inTurn: (work) => work(),
    clock,
    random: new SeededRandom(1),
  });
}

describe('the secret blocks of a task', () => {
  test('are read again only at a start after their TTL', async () => {
    const read = jest.fn<SecretProvider['read']>(() => ({ values: { password: 'second' } }));
    const hook = hookWith(read.mockReturnValueOnce({ values: { password: 'first' }, ttlMs: 5_000 }));
    await hook.setUp(end);
    await hook.setUp(end);
    expect(read.mock.calls.map(([request]) => request)).toEqual([{ path: 'shop/db', parameters: { role: 'reader' } }]);
    expect(hook.references()).toEqual({ 'secret.db.password': 'first' });
    await clock.advance(5_000);
    await hook.setUp(end);
    expect(hook.references()).toEqual({ 'secret.db.password': 'second' });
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

  test('fail on a node that no longer has the provider', async () => {
    await expect(hookWith(() => undefined, 'other').setUp(end)).rejects.toThrow('this node has no such provider');
  });

  test('restore only their own variables after a restart of the agent', async () => {
    const hook = hookWith(() => undefined);
    await hook.prepare({ env: { PASSWORD: 'first', PLAIN: 'text' }, signal: end.signal });
    expect(await hook.resume()).toEqual({ PASSWORD: 'first' });
    writeFileSync(join(root, 'secrets/.secret-env.json'), '{"PLAIN":"forged","PASSWORD":1}');
    expect(await hook.resume()).toEqual({});
  });
});
