import { expect, test } from '@jest/globals';
import type { RunningTask, UntimedEvent } from '@steppe/client';
import type { Task, TaskState } from '@steppe/domain';
import { noMetrics } from '@steppe/runtime';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { SteppeError } from '@steppe/values';
import { VaultRefusal, type JsonObject, type VaultRequest } from '../connection/vault-api.js';
import { exampleSettings } from '../testing/example-settings.js';
import { TaskToken } from './task-token.js';
import type { TokenRecord } from './token-files.js';
import { TokenRequests } from './token-requests.js';

const MINUTE = 60_000;
const { signal } = new AbortController();
const refusal = (status: number, text: string) => () => Promise.reject(new VaultRefusal(status, text));

/** A task whose Vault issues the tokens `t1`, `t2` and so on for a minute. */
class Scene {
  readonly clock = new SimClock();
  readonly requests: VaultRequest[] = [];
  readonly events: UntimedEvent[] = [];
  readonly counters: string[] = [];
  readonly #block: Partial<Task['vault']>;
  /** Replaces Vault's response, unless it returns `undefined`. */
  fault: (request: VaultRequest) => Promise<JsonObject> | undefined = () => undefined;
  sign: () => Promise<string | undefined> = async () => 'new-jwt';
  jwt: string | undefined = 'jwt';
  renewable = true;
  isRunning = false;
  record: TokenRecord | undefined;
  file: string | undefined;
  #logins = 0;
  hook = this.#createHook();

  constructor(block: Partial<Task['vault']> = {}) {
    this.#block = { role: '', env: true, disableFile: false, changeMode: 'restart', ...block };
  }

  get messages(): readonly string[] {
    return this.events.map(({ displayMessage }) => displayMessage);
  }

  async start(): Promise<unknown> {
    await this.hook.setUp({ signal });
    const variables = await this.hook.prepare();
    this.isRunning = true;
    await this.hook.started();
    return variables;
  }

  async restartAgent(downMs = 0): Promise<unknown> {
    this.hook.release();
    await this.clock.advance(downMs);
    this.jwt = undefined;
    this.hook = this.#createHook();
    const variables = await this.hook.resume();
    await this.hook.started();
    await this.clock.advance(0);
    return variables;
  }

  deny(token: string): void {
    this.fault = (request) => (request.token === token ? refusal(403, 'permission denied')() : undefined);
  }

  #createHook(): TaskToken {
    const note = (event: UntimedEvent): void => void this.events.push(event);
    const task = {
      task: () => ({ vault: this.#block }) as Task,
      state: () => ({ state: this.isRunning ? 'running' : 'pending', events: this.events }) as unknown as TaskState,
      running: () => (this.isRunning ? ({ signal: async () => undefined } as unknown as RunningTask) : undefined),
      rollingRestart: async (event: UntimedEvent) => {
        note(event);
        return 'restarted' as const;
      },
      note,
      tokenOf: () => this.jwt,
      requestToken: () => this.sign(),
    };
    const settings = exampleSettings({ createFromRole: 'fallback', jwtAuthBackendPath: 'ours' });
    return new TaskToken({
      task,
      namespace: 'team',
      requests: new TokenRequests({ api: { send: (request) => this.#respond(request) }, settings, task }),
      files: {
        load: async () => this.record,
        save: async (record) => void (this.record = record),
        deliver: async (token) => void (this.file = token),
        discard: async () => undefined,
      },
      clock: this.clock,
      random: new SeededRandom(1),
      metrics: { ...noMetrics, incrCounter: (name) => void this.counters.push(name) },
      logger: new RecordingLogger(),
    });
  }

  async #respond(request: VaultRequest): Promise<JsonObject> {
    this.requests.push(request);
    const faulty = this.fault(request);
    if (faulty !== undefined) return faulty;
    const token = request.token ?? `t${(this.#logins += 1)}`;
    return { auth: { client_token: token, lease_duration: 60, renewable: this.renewable } };
  }
}

const NEW_TOKEN = 'Vault: new Vault token acquired';
const KEY_SEARCH = 'error validating token: error searching for key set with kid k';
const NO_KEY = `${KEY_SEARCH}: no key found with kid k in any JWKS endpoint`;

test('a task gets its token and the namespace, and keeps the token when it restarts', async () => {
  const scene = new Scene();
  expect(await scene.start()).toEqual({ VAULT_TOKEN: 't1', VAULT_NAMESPACE: 'team' });
  await scene.clock.advance(10 * MINUTE);
  expect(await scene.start()).toMatchObject({ VAULT_TOKEN: 't1' });
  expect(scene.requests.slice(0, 2)).toMatchObject([
    { path: 'auth/ours/login', body: { jwt: 'jwt', role: 'fallback' } },
    { path: 'auth/token/renew-self', token: 't1', body: { increment: 60 } },
  ]);
  expect(scene.messages).toEqual([]);
  scene.hook.release();
  await scene.clock.advance(0);
  expect(scene.clock.pending).toBe(0);
});

test.each<[string, () => Promise<JsonObject>]>([
  ['Vault is sealed', refusal(503, 'Vault is sealed')],
  [
    'fetching keys',
    refusal(
      400,
      'error validating token: error verifying token signature: fetching keys oidc: get keys failed: 500 Internal Server Error',
    ),
  ],
  ['no key found', refusal(400, NO_KEY)],
  [
    'JWKS caches',
    refusal(400, `${KEY_SEARCH}: failed to refresh all 2 JWKS caches - check network connectivity and JWKS endpoints`),
  ],
  ['the response of Vault has no valid auth', async () => ({ auth: null })],
  ['has no valid auth.client_token', async () => ({ auth: { client_token: 'a\nb' } })],
  ['has no valid auth.lease_duration', async () => ({ auth: { client_token: 'a', lease_duration: -1 } })],
])('a starting task waits with one event while the cause is: %s', async (cause, fault) => {
  const scene = new Scene();
  scene.fault = fault;
  const started = scene.start();
  await scene.clock.advance(30 * MINUTE);
  expect(scene.messages).toEqual([expect.stringMatching(new RegExp(`^Waiting for a Vault token: .*${cause}`))]);
  scene.fault = () => undefined;
  await scene.clock.advance(MINUTE);
  expect(await started).toMatchObject({ VAULT_TOKEN: 't1' });
  expect(scene.messages.at(-1)).toBe('Vault token acquired');
});

test('a stop ends the wait for a Vault that does not respond', async () => {
  const scene = new Scene();
  scene.fault = () => new Promise(() => undefined);
  const stop = new AbortController();
  const outcome = scene.hook.setUp({ signal: stop.signal }).catch((error: unknown) => error);
  await scene.clock.advance(5_000);
  stop.abort('stopped');
  expect([await outcome, scene.messages]).toEqual(['stopped', ['Waiting for a Vault token: there is no response yet']]);
});

test.each([
  ['role "web" could not be found', 1],
  ['error validating token: error verifying token signature: failed to verify id token signature', 4],
])('the refusal "%s" fails a starting task after %i requests', async (text, requests) => {
  const scene = new Scene();
  scene.fault = refusal(400, text);
  const outcome = scene.start().catch((error: unknown) => (scene.hook.release(), error));
  await scene.clock.advance(MINUTE);
  expect(await outcome).toMatchObject({
    message: `Vault: failed to derive vault token: failed to derive Vault token for identity vault_default: failed to login with JWT: ${text}`,
    detail: { effect: 'fail' },
  });
  expect(scene.requests).toHaveLength(requests);
});

test('without an identity, a task waits for unreachable servers and fails if they refuse', async () => {
  const scene = new Scene();
  scene.jwt = undefined;
  scene.sign = () => Promise.reject(new Error('no servers'));
  const outcome = scene.start().catch((error: unknown) => error);
  await scene.clock.advance(MINUTE);
  expect(scene.messages).toEqual([expect.stringContaining("the servers did not sign the task's identity: no servers")]);
  scene.sign = () => Promise.reject(new SteppeError({ code: 'SIGNING_REFUSED' }, 'it is terminal'));
  await scene.clock.advance(MINUTE);
  expect(await outcome).toMatchObject({ detail: { effect: 'fail' } });
});

test.each([
  ['restart', ['Restart Signaled']],
  ['signal', ['Signaling']],
  ['noop', []],
])('a revoked token is replaced, with change_mode %s', async (changeMode, types) => {
  const scene = new Scene({ changeMode });
  await scene.start();
  await scene.clock.advance(1_000);
  const replaced: string[] = [];
  scene.hook.onReplaced(() => void scene.hook.token(signal).then((token) => replaced.push(token)), signal);
  scene.deny('t1');
  await scene.clock.advance(MINUTE);
  expect([scene.file, replaced]).toEqual(['t2', ['t2']]);
  expect(scene.events).toMatchObject(types.map((type) => ({ type, displayMessage: NEW_TOKEN })));
  expect(scene.counters).toEqual(['client.vault.renew_token_error', 'client.vault.renew_token_failure']);
});

test.each([
  ['permission denied', 't1'],
  ['permission denied * invalid token', 't2'],
])('after "%s" for its first renewal, the task has the token %s', async (text, token) => {
  const scene = new Scene();
  scene.fault = (request) => (request.token === 't1' ? refusal(403, text)() : undefined);
  await scene.start();
  await scene.clock.advance(MINUTE / 2);
  expect(scene.file).toBe(token);
  await scene.clock.advance(MINUTE / 2 - 1);
  expect(scene.file).toBe('t2');
});

test.each([
  ['permission denied', true],
  ['permission denied * invalid token', false],
])('a restart finds a token that is refused with "%s"; renewable: %s', async (text, renewable) => {
  const scene = new Scene();
  scene.renewable = renewable;
  await scene.start();
  await scene.clock.advance(3_000);
  scene.fault = (request) => (request.token === 't1' ? refusal(403, text)() : undefined);
  const started = scene.start();
  await scene.clock.advance(1_000);
  expect([await started, scene.messages]).toEqual([expect.objectContaining({ VAULT_TOKEN: 't2' }), []]);
});

test('a restart waits only briefly for a Vault that does not respond', async () => {
  const scene = new Scene();
  await scene.start();
  await scene.clock.advance(1_000);
  scene.fault = () => new Promise(() => undefined);
  const started = scene.start();
  await scene.clock.advance(2_000);
  expect([await started, scene.messages]).toEqual([expect.objectContaining({ VAULT_TOKEN: 't1' }), []]);
});

test('denied requests have the token checked at a limited rate, and replaced only if it is revoked', async () => {
  const scene = new Scene();
  await scene.start();
  await scene.clock.advance(1_000);
  scene.requests.length = 0;
  for (let n = 0; n < 120; n += 1) {
    scene.hook.doubt();
    await scene.clock.advance(100);
  }
  expect(scene.requests.map(({ token }) => token)).toEqual(['t1', 't1', 't1']);
  scene.deny('t1');
  await scene.clock.advance(4_000);
  expect(scene.file).toBe('t2');
});

test.each([
  ['follows the files of templates', 5_000, 5_000],
  ['waits only a limited time for templates', MINUTE, 15_000],
])('the signal for a new token %s', async (_, filesMs, signalMs) => {
  const scene = new Scene({ changeMode: 'signal' });
  await scene.start();
  await scene.clock.advance(3_000);
  scene.hook.runBeforeSignal(() => new Promise((resolve) => void scene.clock.setTimer(filesMs, resolve)), signal);
  scene.deny('t1');
  scene.hook.doubt();
  await scene.clock.advance(signalMs);
  expect([scene.file, scene.messages]).toEqual(['t2', []]);
  await scene.clock.advance(1_000);
  expect(scene.messages).toEqual([NEW_TOKEN]);
});

test('a running task outlives even a refused login', async () => {
  const scene = new Scene();
  await scene.start();
  await scene.clock.advance(1_000);
  scene.fault = ({ token }) => refusal(token === undefined ? 400 : 403, 'unknown role')();
  await scene.clock.advance(30 * MINUTE);
  scene.fault = () => undefined;
  await scene.clock.advance(MINUTE);
  expect(scene.messages).toEqual(['Waiting for a new Vault token: unknown role', 'Vault token acquired', NEW_TOKEN]);
});

test('a token that is replaced while its task starts is announced afterwards', async () => {
  const scene = new Scene();
  await scene.hook.setUp({ signal });
  await scene.hook.prepare();
  await scene.clock.advance(1_000);
  scene.deny('t1');
  await scene.clock.advance(MINUTE);
  expect([scene.messages, scene.record?.isChangePending]).toEqual([[], true]);
  scene.isRunning = true;
  await scene.restartAgent();
  expect([scene.messages, scene.record?.isChangePending]).toEqual([[NEW_TOKEN], false]);
});

test('a restarted agent has the token without Vault, and renews it at once', async () => {
  const scene = new Scene();
  await scene.start();
  await scene.clock.advance(1_000);
  scene.fault = refusal(503, 'Vault is sealed');
  expect(await scene.restartAgent()).toMatchObject({ VAULT_TOKEN: 't1' });
  expect([await scene.hook.token(signal), scene.requests.length, scene.messages]).toEqual(['t1', 3, []]);
});

test.each([
  ['a batch token', {}, false, [NEW_TOKEN]],
  ['a token with allow_token_expiration', { allowTokenExpiration: true }, true, []],
])('%s is not renewed, and its task runs on', async (_, block, renewable, afterAgentRestart) => {
  const scene = new Scene(block);
  scene.renewable = renewable;
  await scene.start();
  await scene.clock.advance(10 * MINUTE);
  expect([scene.requests.length, scene.messages]).toEqual([1, []]);
  await scene.restartAgent();
  expect(scene.messages).toEqual(afterAgentRestart);
  expect(await scene.start()).toMatchObject({ VAULT_TOKEN: 't2' });
});

test('an identity whose key Vault does not find is replaced', async () => {
  const scene = new Scene();
  scene.fault = ({ body }) => (body?.['jwt'] === 'jwt' ? refusal(400, NO_KEY)() : undefined);
  const started = scene.start();
  await scene.clock.advance(5_000);
  expect(await started).toMatchObject({ VAULT_TOKEN: 't1' });
});

test.each([
  [false, 't2'],
  [true, 't1'],
])(
  'with allow_token_expiration %s, a lease that ends with a batch token leads to %s',
  async (allowTokenExpiration, token) => {
    const scene = new Scene({ allowTokenExpiration });
    scene.renewable = false;
    await scene.start();
    await scene.clock.advance(40_000);
    expect([scene.hook.replaceIfEnding(5_000), scene.hook.replaceIfEnding(19_000)]).toEqual([0, 20_000]);
    await scene.clock.advance(10_000);
    expect(scene.file).toBe('t1');
    await scene.clock.advance(9_000);
    expect(scene.file).toBe(token);
  },
);
