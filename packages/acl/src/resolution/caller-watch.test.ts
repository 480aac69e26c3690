import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { SimClock } from '@steppe/runtime/simulation';
import { Secret } from '@steppe/values';
import type { Acl } from '../decision/acl.js';
import { idOf, MemoryAclSource } from '../testing/acl-fixtures.js';
import { CallerWatch } from './caller-watch.js';
import { ServerTokenResolver } from './server-token-resolver.js';

const SECRET = new Secret(idOf('b'));
const readsDev = (acl: Acl): boolean => acl.allowNamespaceOperation('dev', 'read-job');

describe('watching callers', () => {
  let clock: SimClock;
  let source: MemoryAclSource;
  let watch: CallerWatch;
  let reasons: unknown[];

  beforeEach(() => {
    clock = new SimClock();
    source = new MemoryAclSource();
    watch = new CallerWatch({}, { clock, resolver: new ServerTokenResolver({ aclEnabled: true }, { clock, source }) });
    reasons = [];
    source.addPolicy('p', 'namespace "dev" { policy = "read" }');
    const until = new Date(clock.now() + 60_000).toISOString();
    source.addToken({ SecretID: idOf('b'), Policies: ['p'], ExpirationTime: until });
  });

  const start = (): (() => void) => watch.watch(SECRET, readsDev, (reason) => reasons.push(reason));

  test('does nothing while the caller is still allowed', async () => {
    start();
    await clock.advance(59_000);
    expect(reasons).toEqual([]);
  });

  test('resolves a token once for all its streams, and checks each of them', async () => {
    const resolver = new ServerTokenResolver({ aclEnabled: true }, { clock, source });
    const resolve = jest.spyOn(resolver, 'resolve');
    watch = new CallerWatch({}, { clock, resolver });
    start();
    watch.watch(
      new Secret(idOf('b')),
      () => false,
      (reason) => reasons.push(reason),
    );
    await clock.advance(500);
    expect([resolve.mock.calls.length, reasons.length, watch.size]).toEqual([1, 1, 1]);
  });

  test('ends a stream within a second after its token expires', async () => {
    start();
    await clock.advance(60_000);
    expect(reasons).toEqual([]);
    await clock.advance(1_000);
    expect(reasons).toEqual([expect.objectContaining({ message: 'ACL token expired' })]);
    expect(watch.size).toBe(0);
  });

  test('ends a stream within a second after its token is deleted', async () => {
    start();
    await clock.advance(10_000);
    source.tokens.length = 0;
    await clock.advance(1_000);
    expect(reasons).toEqual([expect.objectContaining({ message: 'Permission denied' })]);
  });

  test('ends a stream once after a policy edit removes the right', async () => {
    start();
    source.addPolicy('p', '');
    await clock.advance(10_000);
    expect(reasons).toEqual([expect.objectContaining({ code: 'ACL_PERMISSION_DENIED' })]);
  });

  test('does not end a stopped watch, and keeps no timer without watches', async () => {
    const stop = start();
    stop();
    source.tokens.length = 0;
    await clock.advance(10_000);
    expect([reasons, watch.size]).toEqual([[], 0]);
  });

  test('sends one request at a time to an asynchronous resolver, and requires a fresh answer', async () => {
    const questions: unknown[] = [];
    let answer: (reason: Error) => void = () => undefined;
    const slow = new CallerWatch(
      {},
      {
        clock,
        resolver: {
          resolve: (_, options) => {
            questions.push(options);
            return new Promise((_resolve, reject) => {
              answer = reject;
            });
          },
        },
      },
    );
    slow.watch(SECRET, readsDev, (reason) => reasons.push(reason));
    await clock.advance(5_000);
    expect(questions).toEqual([{ maxAgeMs: 500 }]);
    answer(new Error('gone'));
    await new Promise(setImmediate);
    expect(reasons).toEqual([new Error('gone')]);
  });
});
