import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { StoreFailure, StoreRequest } from '@steppe/extension/internal';
import { SeededRandom, SimClock } from '@steppe/testing';
import { VaultRefusal, type JsonObject, type VaultRequest } from '../connection/vault-api.js';
import { VaultSecret } from './vault-secret.js';

const DAY_MS = 86_400_000;
const MOUNTS: Readonly<Record<string, JsonObject>> = {
  secret: { path: 'secret/', type: 'kv', options: { version: '2' } },
  kv: { path: 'kv/', type: 'kv', options: null },
};

let clock: SimClock;
let end: AbortController;
let respond: (request: VaultRequest) => JsonObject;
/** `SECOND METHOD PATH` of all requests except the look-ups. */
let sent: string[];
let answers: string[];
let failures: StoreFailure[];
let record: string | undefined;
let token: string;
let doubts: number;
let lookUps: number;
/** When the task's batch token ends. */
let tokenEndMs: number;
let onReplaced: () => void;

beforeEach(() => {
  [clock, end, record, token] = [new SimClock(), new AbortController(), undefined, 'first'];
  [sent, answers, failures] = [[], [], []];
  [doubts, lookUps, tokenEndMs] = [0, 0, Infinity];
});
afterEach(() => end.abort());

function open(path: string, operation: StoreRequest['operation'] = 'read', maxBackoffMs = 4_000): VaultSecret {
  const send = async (request: VaultRequest): Promise<JsonObject> => {
    const [, mount] = /^sys\/internal\/ui\/mounts\/(\w+)/.exec(request.path) ?? [];
    if (mount !== undefined) lookUps += 1;
    if (mount !== undefined) return { data: MOUNTS[mount] ?? { path: `${mount}/`, type: 'database' } };
    sent.push(`${Math.floor(clock.monotonic() / 1_000)} ${request.method} ${request.path}`);
    return respond(request);
  };
  return new VaultSecret(
    { operation, path, values: {} },
    {
      api: { send },
      session: {
        token: async () => token,
        onReplaced: (listener) => void (onReplaced = listener),
        current: () => token,
        doubt: () => void (doubts += 1),
        replaceIfEnding: (withinMs) => {
          const leftMs = tokenEndMs - clock.monotonic();
          return leftMs <= withinMs + 2_000 ? leftMs : 0;
        },
        runBeforeSignal: () => undefined,
      },
      retry: { attempts: 3, backoffMs: 1_000, maxBackoffMs },
      maxOutagePauseMs: 15_000,
      defaultTermMs: 300_000,
      record: { load: async () => record, save: async (text) => void (record = text) },
      inTurn: (work) => work(),
      clock,
      random: new SeededRandom(1),
    },
  );
}

/** Also stands for a restart of the agent. */
async function follow(path: string, ms: number, operation?: StoreRequest['operation']): Promise<void> {
  end.abort();
  end = new AbortController();
  const answered = (json: string): void => void (answers.at(-1) === json || answers.push(json));
  void open(path, operation).follow({ answered, failed: (failure) => void failures.push(failure) }, end.signal);
  await clock.advance(ms);
}

const refuse = (status: number) => (): never => {
  throw new VaultRefusal(status, `status ${status}`);
};

/** Leases of 20 seconds, and at most 50. */
function leases(): typeof respond {
  let issuedMs = 0;
  return ({ method }) => {
    if (method === 'GET') issuedMs = clock.monotonic();
    const seconds = Math.min(20, Math.floor(50 - (clock.monotonic() - issuedMs) / 1_000));
    return { lease_id: `db/${sent.length}`, lease_duration: seconds, renewable: true, data: { user: sent.length } };
  };
}

const reads = (): number[] => sent.filter((line) => line.includes('GET')).map((line) => Number.parseInt(line, 10));

describe('a secret of a template', () => {
  test.each<[string, string, JsonObject, number, number]>([
    ['KV 2', 'secret/app', { data: { data: {} } }, 255, 270],
    ['KV 1 with a ttl', 'kv/app', { data: { ttl: '20s' }, lease_duration: 20 }, 17, 18],
    ['KV 1 without a ttl', 'kv/app', { data: {}, lease_duration: 2_764_800 }, 2_350_000, 2_490_000],
    ['KV 1 with the keys of a role', 'kv/app', { data: { rotation_period: 9, ttl: 9 } }, 255, 270],
    ['a static role', 'db/static', { data: { rotation_period: 600, ttl: 70 } }, 71, 71],
    ['an id of AppRole', 'auth/id', { data: { secret_id: 'x', secret_id_ttl: 100 } }, 85, 90],
    ['a fixed lease', 'ssh/otp', { data: {}, lease_id: 'x', lease_duration: 100 }, 85, 90],
    ['an expired certificate', 'pki/x', { data: { certificate: 'x', expiration: 1 } }, 255, 270],
  ])('of %s is read again in time', async (_, path, response, from, to) => {
    respond = () => ({ ...response, request_id: `${sent.length}` });
    await follow(path, (to + 1) * 1_000);
    expect(reads()).toHaveLength(2);
    expect(reads()[1]).toBeGreaterThanOrEqual(from);
    expect(answers).toHaveLength(1);
  });

  test('is renewed until its maximum lifetime, also across a restart of the agent', async () => {
    respond = leases();
    await follow('db/creds', 20_000);
    await follow('db/creds', 22_000);
    expect(sent.join()).toMatch(/^0 GET db.creds,0 PUT sys.leases.renew,13 PUT \S+,2[67] PUT \S+,(39|4\d) PUT \S+$/);
    expect(answers).toHaveLength(1);
    await clock.advance(3_000);
    expect(answers).toHaveLength(2);
  });

  test('is replaced at once after a new login, also one that an earlier agent has missed', async () => {
    respond = leases();
    await follow('db/creds', 1_000);
    token = 'second';
    onReplaced();
    await clock.advance(1_000);
    token = 'third';
    await follow('db/creds', 0);
    expect(reads()).toEqual([0, 1, 2]);
  });

  test('that ends with a batch token is replaced only with the next token', async () => {
    tokenEndMs = 30_000;
    respond = () => {
      const seconds = Math.floor((tokenEndMs - clock.monotonic()) / 1_000);
      return { lease_id: `db/${sent.length}`, lease_duration: seconds, renewable: true, data: {} };
    };
    await follow('db/creds', 27_000);
    [token, tokenEndMs] = ['second', 57_000];
    onReplaced();
    await clock.advance(1_000);
    expect(reads()).toEqual([0, 27]);
  });

  test('has its mount looked up once for retries and refreshes, and again when it is gone', async () => {
    respond = refuse(429);
    await follow('secret/app', 60_000);
    respond = refuse(404);
    await clock.advance(15_000);
    respond = () => ({ data: { data: {} } });
    await clock.advance(400_000);
    expect(lookUps).toBe(1);
    respond = () => (lookUps === 1 ? refuse(404)() : { data: { data: {} } });
    failures = [];
    await clock.advance(300_000);
    expect([lookUps, failures.length]).toEqual([2, 1]);
  });

  test('is not issued in a loop if it may not be renewed', async () => {
    const issue = leases();
    respond = (request) => (request.method === 'GET' ? issue(request) : refuse(403)());
    await follow('db/creds', 20_000);
    expect([reads(), failures]).toEqual([[0, 13], []]);
  });

  test('is delivered from its record while Vault is down, unless it has expired', async () => {
    respond = leases();
    await follow('db/creds', 1_000);
    [respond, answers] = [refuse(503), []];
    await clock.advance(14_000);
    await follow('db/creds', 10_000);
    expect(answers.splice(0)).toHaveLength(1);
    await follow('db/creds', 10_000);
    expect(answers).toEqual([]);
  });

  test('has the token checked when Vault denies its renewal or a read', async () => {
    const issue = leases();
    respond = (request) => (request.method === 'GET' ? issue(request) : refuse(403)());
    await follow('db/creds', 0);
    expect(doubts).toBe(1);
    respond = refuse(404);
    await follow('kv/app', 20_000);
    expect(doubts).toBe(1);
    respond = refuse(403);
    await follow('kv/app', 0);
    expect(doubts).toBe(2);
  });

  test('that is not watched is renewed until it ends, and is never replaced', async () => {
    respond = leases();
    const secret = open('db/creds');
    const listener = { answered: (json: string) => void answers.push(json), failed: () => undefined };
    void secret.follow({ ...listener, isWatched: () => answers.length === 0 }, end.signal);
    await clock.advance(48_000);
    expect(secret.staleness()).toBeUndefined();
    await clock.advance(DAY_MS);
    expect([secret.staleness(), reads()]).toEqual(['ended', [0]]);
  });

  test('that has expired is retried every 15 seconds in an outage', async () => {
    respond = leases();
    void open('db/creds', 'read', 60_000).follow({ answered: () => undefined, failed: () => undefined }, end.signal);
    await clock.advance(1_000);
    respond = refuse(503);
    await clock.advance(600_000);
    const gaps = reads()
      .slice(2)
      .map((second, n) => second - (reads()[n + 1] ?? 0));
    expect(Math.max(...gaps)).toBe(15);
  });

  test('of KV is read again by a restarted agent', async () => {
    respond = () => ({ data: { at: sent.length }, lease_duration: 2_764_800 });
    await follow('kv/app', DAY_MS);
    answers = [];
    await follow('kv/app', 0);
    expect(answers).toEqual(['{"data":{"at":2},"lease_duration":2764800}']);
  });

  test.each([
    ['{', ''],
    ['"version":1', '"version":2'],
    ['"dueMs":', '"dueMs":"x","y":'],
    ['"json":"{', '"json":"'],
    ['lease_id', 'other'],
  ])('is read again if %s in its record is %j', async (from, to) => {
    respond = leases();
    await follow('db/creds', 1_000);
    record = record?.replace(from, to);
    await follow('db/creds', 0);
    expect([reads(), failures]).toEqual([[0, 1], []]);
  });

  test('is retried as vault_retry says, and only refusals count', async () => {
    respond = refuse(404);
    await follow('secret/app', 9_000);
    expect(failures.map(({ isFinal }) => isFinal)).toEqual([false, false, false, true]);
    expect(failures[0]).toMatchObject({ kind: 'absent', message: 'no secret exists at secret/app' });
    [respond, failures] = [refuse(503), []];
    await follow('secret/app', 100_000);
    expect(failures.length).toBeGreaterThan(20);
    expect(failures.length).toBeLessThan(28);
    expect(failures.filter(({ isFinal }) => isFinal)).toEqual([]);
  });

  test.each<[StoreRequest['operation'], JsonObject, string]>([
    ['read', {}, 'no secret exists'],
    ['read', { data: null }, 'no valid "data"'],
    ['read', { data: ['hunter2'] }, 'no valid "data"'],
    ['read', { data: {}, lease_duration: -1 }, 'no valid "lease_duration"'],
    ['write', { auth: { client_token: 7 } }, 'no valid "client_token"'],
    ['list', { data: { keys: [1] } }, 'no valid "keys"'],
    ['issue', { data: {} }, 'has not returned a certificate'],
  ])('is not taken from the %s response %j', async (operation, response, text) => {
    respond = () => response;
    await follow('db/x', 0, operation);
    expect([answers, failures[0]?.message]).toEqual([[], expect.stringContaining(text)]);
  });
});

describe('a secret of a block', () => {
  const options = { engine: undefined, failed: (): void => undefined };

  test('is renewed but not replaced, and is kept for a start until it is ending', async () => {
    respond = leases();
    const secret = open('db/creds');
    expect(await secret.values(options, end.signal)).toEqual({ user: '1' });
    const renewed = secret.renew(end.signal);
    await clock.advance(30_000);
    expect(await open('db/creds').values(options, end.signal)).toEqual({ user: '1' });
    await clock.advance(DAY_MS);
    expect([await renewed, sent.length]).toEqual([true, 5]);
    expect(await secret.values(options, end.signal)).toEqual({ user: '6' });
  });

  test('without a lease is read once', async () => {
    respond = () => ({ data: { data: { none: null, list: [null, 1.5] }, metadata: {} } });
    await open('secret/app').values(options, end.signal);
    await clock.advance(DAY_MS);
    token = 'second';
    expect(await open('secret/app').values(options, end.signal)).toEqual({ none: '', list: '[<nil> 1.5]' });
    expect([await open('secret/app').renew(end.signal), sent]).toEqual([false, ['0 GET secret/data/app']]);
  });
});
