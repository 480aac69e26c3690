import { describe, expect, test } from '@jest/globals';
import type { Member, MemberStatus } from '@steppe/values/internal';
import { Secret } from '@steppe/values';
import { silentLogger } from '@steppe/runtime';
import { LocalKeyring } from '../keyring/local-keyring.js';
import { INTERNAL_QUERY, InternalQueries } from './internal-queries.js';
import { KeyQueries } from './key-queries.js';
import { QueryCollector } from './query-collector.js';
import { memberOf } from './testing/member-of.js';

const OLD = Buffer.alloc(32, 1);
const NEW = Buffer.alloc(32, 2);
const secret = (key: Buffer): Secret => new Secret(key.toString('base64'));

interface PoolOptions {
  readonly encrypted?: boolean;
  readonly status?: Partial<Record<string, MemberStatus>>;
  /** Whether a member receives a query. */
  readonly hears?: (member: string, query: string, attempt: number) => boolean;
}

/** Three members whose keyrings answer the key queries. */
function newPool({ encrypted = true, status = {}, hears = () => true }: PoolOptions = {}) {
  const members: Member[] = ['a', 'b', 'c'].map((name) => memberOf(name, { status: status[name] ?? 'alive' }));
  const live = members.filter((member) => member.status === 'alive');
  const keyrings = new Map(members.map(({ name }) => [name, new LocalKeyring([OLD])]));
  const asked: string[] = [];
  const queries = new KeyQueries({
    keyring: encrypted ? keyrings.get('a') : undefined,
    members: () => members,
    logger: silentLogger,
    ask: (name, payload) => {
      asked.push(name);
      const attempt = asked.filter((other) => other === name).length;
      const query = new QueryCollector({
        lTime: 1,
        id: 1,
        numNodes: live.length,
        ackRequested: false,
        onClose: () => undefined,
      });
      for (const member of live.filter((candidate) => hears(candidate.name, name, attempt))) {
        new InternalQueries({
          name: member.name,
          member: () => undefined,
          keyring: keyrings.get(member.name),
          logger: silentLogger,
        }).handle({
          type: 'query',
          lTime: 1,
          name,
          payload,
          from: 'a',
          deadlineMs: 1,
          fits: () => true,
          respond: (response) => void query.accept({ type: 'response', from: member.name, payload: response }),
        });
      }
      query.close();
      return query;
    },
  });
  return { queries, keyrings, asked };
}

describe('KeyQueries', () => {
  test('list counts the keys and primary keys of all members', async () => {
    const { queries, keyrings } = newPool();
    keyrings.get('b')?.install(NEW);
    keyrings.get('b')?.use(NEW);
    const reply = await queries.list();
    expect(reply).toMatchObject({ numNodes: 3, numResponses: 3, numErrors: 0, messages: new Map() });
    expect(reply.failure).toBeUndefined();
    expect(reply.keys).toEqual(
      new Map([
        [OLD.toString('base64'), 3],
        [NEW.toString('base64'), 1],
      ]),
    );
    expect(reply.primaryKeys).toEqual(
      new Map([
        [OLD.toString('base64'), 2],
        [NEW.toString('base64'), 1],
      ]),
    );
  });

  test('counts members that refuse and quotes their messages', async () => {
    const { queries, keyrings } = newPool();
    keyrings.get('b')?.install(NEW);
    const reply = await queries.use(secret(NEW));
    expect(reply.numErrors).toBe(2);
    expect([...reply.messages.keys()]).toEqual(['a', 'c']);
    expect(reply.failure).toMatchObject({
      code: 'KEYRING_OPERATION_FAILED',
      message: '2/3 nodes reported failure',
    });
  });

  test('fails if some members do not answer', async () => {
    const { queries } = newPool({ hears: (member) => member !== 'c' });
    expect((await queries.install(secret(NEW))).failure?.message).toBe('2/3 nodes reported success');
  });

  test('without encryption, sends no query and fails as if all members had refused', async () => {
    const { queries, asked } = newPool({ encrypted: false });
    expect((await queries.install(secret(NEW))).failure?.message).toBe('3/3 nodes reported failure');
    await expect(queries.rotate(secret(NEW))).rejects.toMatchObject({ code: 'KEYRING_OPERATION_FAILED' });
    expect(asked).toEqual([]);
  });

  test('rejects a key that is not base64 before sending it', async () => {
    const { queries, asked } = newPool();
    await expect(queries.install(new Secret('not base64!'))).rejects.toMatchObject({ code: 'KEYRING_KEY_INVALID' });
    expect(asked).toEqual([]);
  });
});

describe('rotate', () => {
  test('leaves every member with only the new key', async () => {
    const { queries, keyrings } = newPool();
    const phases: string[] = [];
    await queries.rotate(secret(NEW), { onPhase: (phase) => void phases.push(phase) });
    expect(phases).toEqual(['install', 'verify-installed', 'use', 'verify-used', 'remove']);
    for (const keyring of keyrings.values()) expect(keyring.keys).toEqual([NEW]);
  });

  test('repeats a lost query', async () => {
    const { queries, keyrings } = newPool({ hears: (member, _query, attempt) => member !== 'c' || attempt > 1 });
    await queries.rotate(secret(NEW));
    expect(keyrings.get('c')?.keys).toEqual([NEW]);
  });

  test.each<[string, string, (member: string, query: string) => boolean]>([
    ['install', 'KEYRING_OPERATION_FAILED', (member, query) => member !== 'c' || query !== INTERNAL_QUERY.installKey],
    [
      'verify-installed',
      'KEY_ROTATION_STOPPED',
      (member, query) => member !== 'c' || query !== INTERNAL_QUERY.listKeys,
    ],
    ['use', 'KEYRING_OPERATION_FAILED', (member, query) => member !== 'c' || query !== INTERNAL_QUERY.useKey],
  ])('stops in phase %s while all members still know the old key', async (phase, code, hears) => {
    const { queries, keyrings } = newPool({ hears });
    let last = '';
    await expect(queries.rotate(secret(NEW), { onPhase: (at) => void (last = at) })).rejects.toMatchObject({ code });
    expect(last).toBe(phase);
    for (const keyring of keyrings.values()) expect(keyring.keys).toContainEqual(OLD);
    expect(keyrings.get('c')?.primary).toEqual(OLD);
  });

  test('does not start while a member is down, as it would miss the key, but ignores members that have left', async () => {
    const { queries, asked } = newPool({ status: { c: 'failed' } });
    await expect(queries.rotate(secret(NEW))).rejects.toMatchObject({
      detail: { code: 'KEY_ROTATION_STOPPED', phase: 'install', missing: ['c'] },
    });
    expect(asked).toEqual([]);
    await newPool({ status: { c: 'left' } }).queries.rotate(secret(NEW));
  });

  test('completes when it is repeated after a stop', async () => {
    let deaf = true;
    const { queries, keyrings } = newPool({
      hears: (member, query) => !(deaf && member === 'c' && query === INTERNAL_QUERY.useKey),
    });
    await expect(queries.rotate(secret(NEW))).rejects.toMatchObject({ code: 'KEYRING_OPERATION_FAILED' });
    deaf = false;
    await queries.rotate(secret(NEW));
    for (const keyring of keyrings.values()) expect(keyring.keys).toEqual([NEW]);
  });
});
