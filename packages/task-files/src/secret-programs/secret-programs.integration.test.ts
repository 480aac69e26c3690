import { expect, test } from '@jest/globals';
import type { Fingerprint } from '@steppe/client';
import type { SecretRequest } from '@steppe/extension';
import { createTempDirectory, eventually, RecordingLogger, SimClock, skipUnless } from '@steppe/testing';
import { chmodSync, chownSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidCall } from '../calls/task-caller.js';
import { SecretPrograms } from './secret-programs.js';

const root = createTempDirectory();

const CALL = { namespace: 'shop', jobId: 'web', parentJobId: '', group: 'g', task: 't', allocationId: 'a', token: '' };
const FINGERPRINT = `echo '{"type": "secrets", "version": "0.1.0"}'`;
/** Notes the ID of a child that would outlive it. */
const LEAVES_CHILD = 'sleep 600 & echo $! > .next; mv .next .child';

class Node {
  readonly directory = createTempDirectory(root);
  readonly clock = new SimClock();
  readonly logger = new RecordingLogger();
  readonly programs = new SecretPrograms(
    { directory: this.directory, taken: ['nomad'], variables: ['REGION', 'path'] },
    this,
  );

  add(name: string, fetch: string, { fingerprint = FINGERPRINT, mode = 0o755 } = {}): this {
    const file = join(this.directory, name);
    writeFileSync(
      file,
      `#!/bin/sh\nif [ "$1 $CPI_OPERATION" = "fingerprint fingerprint" ]; then ${fingerprint}; exit; fi\n${fetch}\n`,
    );
    chmodSync(file, mode);
    return this;
  }

  async read(changes: Partial<SecretRequest> = {}, signal = new AbortController().signal) {
    await this.programs.fingerprint();
    const request = { path: 'db', parameters: {}, ...changes };
    return (await this.programs.find('mine', request))?.read(request, { ...CALL, signal });
  }

  child(): Promise<string> {
    return eventually(() => readFileSync(join(this.directory, '.child'), 'utf8').trim());
  }
}

const hasEnded = (pid: string): Promise<void> =>
  eventually(() => {
    const file = `/proc/${pid}/stat`;
    expect(!existsSync(file) || readFileSync(file, 'utf8').includes(') Z ')).toBe(true);
  });

test('a program gets the path, the job and its variables, and none of the agent', async () => {
  const said = '$1 $2 $CPI_OPERATION $NOMAD_NAMESPACE $NOMAD_JOB_ID $REGION $path ${NODE_ENV:-none}';
  const node = new Node().add('mine', `echo "{\\"result\\": {\\"said\\": \\"${said}\\"}}"`);
  expect(await node.read({ parameters: { REGION: 'eu', path: 'x' } })).toEqual({
    values: { said: 'fetch db fetch shop web eu x none' },
  });
});

test.each([
  ...[
    'LD_PRELOAD',
    'PATH',
    'BASH_ENV',
    'NODE_OPTIONS',
    'PYTHONPATH',
    'https_proxy',
    'CPI_OPERATION',
    'NOMAD_JOB_ID',
  ].map((name) => [{ parameters: { [name]: 'x' } }, `may not set the variable ${name}`] as const),
  [{ parameters: { 'A=B': 'x' } }, 'not the name of a variable'],
  [{ parameters: { A: 'x\0' } }, 'null character'],
  [{ path: '--help' }, 'must not begin with "-"'],
])('%j is refused for good', async (request, message) => {
  const error: unknown = await new Node()
    .add('mine', 'exit 1')
    .read(request)
    .catch((cause: unknown) => cause);
  expect(error).toBeInstanceOf(InvalidCall);
  expect(String(error)).toContain(message);
});

test.each([
  [
    `echo '{"error": "bad hunter22", "result": {"a": "hunter22"}}'; exit 1`,
    'response contained error: "bad [redacted]"',
  ],
  ['echo hunter22; echo hunter22 >&2; exit 3', 'the program exited with status 3'],
  ['kill -9 $$', 'the program was killed by SIGKILL'],
  ['echo hunter22', 'the output is not a JSON object with a "result" object'],
  [`echo '{"result": {"hunter22": 1}}'`, 'the values of "result" must be strings'],
  ['yes hunter22', 'the program printed more than 1 MiB'],
])('the error for `%s` quotes no secret', async (script, message) => {
  await expect(new Node().add('mine', script).read()).rejects.toMatchObject({ message });
});

test('the process group ends with the program', async () => {
  const node = new Node().add('mine', `${LEAVES_CHILD}; echo '{"result": {}}'`);
  expect(await node.read()).toEqual({ values: {} });
  await hasEnded(await node.child());
});

test('the process group ends with the call', async () => {
  const node = new Node().add('mine', `${LEAVES_CHILD}; wait`);
  const late = new AbortController();
  const failed = expect(node.read({}, late.signal)).rejects.toThrow('too late');
  const pid = await node.child();
  late.abort(new Error('too late'));
  await Promise.all([failed, hasEnded(pid)]);
});

test('a fingerprint that hangs is ended', async () => {
  const node = new Node().add('slow', '', { fingerprint: `${LEAVES_CHILD}; wait` });
  const found = node.programs.fingerprint();
  const pid = await node.child();
  await node.clock.advance(10_000);
  expect((await found).attributes).toEqual({});
  await hasEnded(pid);
});

test('files that are no providers are left out, each with a warning', async () => {
  const node = new Node()
    .add('good.sh', '')
    .add('nomad', '')
    .add('odd name', '')
    .add('plain', '', { mode: 0o644 })
    .add('open', '', { mode: 0o757 })
    .add('volumes', '', { fingerprint: `echo '{"type": "volumes", "version": "1"}'` })
    .add('failing', '', { fingerprint: 'exit 1' });
  expect((await node.programs.fingerprint()).attributes).toEqual({ 'plugins.secrets.good.sh.version': '0.1.0' });
  expect(node.logger.lines.filter(({ message }) => message === 'ignoring secret provider')).toHaveLength(6);
});

test('a reload reports new and removed programs', async () => {
  const node = new Node().add('mine', '');
  const changes: Fingerprint[] = [];
  await node.programs.fingerprint();
  await node.programs.follow((change) => changes.push(change));
  rmSync(join(node.directory, 'mine'));
  await node.add('other', '').programs.reload();
  expect(changes).toEqual([
    { attributes: { 'plugins.secrets.other.version': '0.1.0' }, removed: ['plugins.secrets.mine.version'] },
  ]);
  expect(await node.read()).toBeUndefined();
});

test('a fingerprint adds to the allowlist, but no reserved variable', async () => {
  const fingerprint = `echo '{"type": "secrets", "version": "1", "env": ["APP_*", "LD_PRELOAD"]}'`;
  const node = new Node().add('mine', `echo '{"result": {}}'`, { fingerprint });
  expect(await node.read({ parameters: { APP_STAGE: 'x', REGION: 'x' } })).toEqual({ values: {} });
  await expect(node.read({ parameters: { VAULT_ADDR: 'x' } })).rejects.toThrow('secret_programs.env.allowlist');
  await expect(node.read({ parameters: { LD_PRELOAD: 'x' } })).rejects.toThrow('may not set');
});

test('a program is refused as soon as a group can replace it', async () => {
  const node = new Node().add('mine', `echo '{"result": {}}'`);
  await node.read();
  chmodSync(node.directory, 0o775);
  await expect(node.read()).rejects.toThrow(`other users can write to ${node.directory}`);
  const { attributes } = await new SecretPrograms({ directory: node.directory, taken: [] }, node).fingerprint();
  expect(attributes).toEqual({});
  expect(node.logger.messages('warn')).toEqual(['ignoring secret provider']);
});

test('by default, a job may pass no variable to a program', async () => {
  const node = new Node().add('mine', `echo '{"result": {}}'`);
  const programs = new SecretPrograms({ directory: node.directory, taken: [] }, node);
  await programs.fingerprint();
  await expect(programs.find('mine', { path: 'a', parameters: { REGION: 'x' } })).rejects.toThrow('env.allowlist');
});

const testAsRoot = skipUnless(test, process.getuid?.() === 0, 'needs root');

testAsRoot('the program of another user is not even asked for its fingerprint', async () => {
  const node = new Node().add('mine', '', { fingerprint: `touch .ran; ${FINGERPRINT}` });
  chownSync(join(node.directory, 'mine'), 4_321, 0);
  expect(await node.read()).toBeUndefined();
  expect(existsSync(join(node.directory, '.ran'))).toBe(false);
});
