import { expect, jest, test } from '@jest/globals';
import { MANAGEMENT_ACL } from '@steppe/acl';
import { ANONYMOUS_TOKEN, callerOfToken, permissionDenied } from '@steppe/acl/internal';
import type { Leadership, StateStore } from '@steppe/state';
import { Secret } from '@steppe/values';
import { StaleStateGuard } from './stale-state-guard.js';

const CALLER = callerOfToken(ANONYMOUS_TOKEN, MANAGEMENT_ACL);

/** A server whose copy still has a revoked token. @param code - why it cannot catch up */
function serverWith(ageMs: number, code?: string) {
  let isRevoked = false;
  const catchUp = jest.fn(async (): Promise<void> => {
    if (code !== undefined) throw new Error('etcd is not responding');
    isRevoked = true;
  });
  const guard = new StaleStateGuard({
    resolver: { resolve: () => (isRevoked ? Promise.reject(permissionDenied()) : CALLER) },
    state: { isLoaded: true, ageMs, catchUp } as unknown as StateStore,
    engine: { trouble: code === undefined ? undefined : { code, message: '', isWritable: false } },
    leadership: { leader: () => undefined, onDidChange: () => () => undefined } as unknown as Leadership,
  });
  return { resolve: () => guard.resolve(new Secret('x')), catchUp };
}

test('a current server answers at once', () => {
  expect(serverWith(1_000).resolve()).toBe(CALLER);
});

test('a server that resumes catches up first', async () => {
  await expect(serverWith(60_000).resolve()).rejects.toThrow('Permission denied');
});

test('a server that cannot follow the others refuses', async () => {
  await expect(serverWith(60_000, 'ETCD_MEMBER_FAILING').resolve()).rejects.toMatchObject({ code: 'NO_LEADER' });
});

test('without a quorum, a server tries once, and then uses its copy', async () => {
  const { resolve, catchUp } = serverWith(60_000, 'NO_QUORUM');
  expect([await resolve(), resolve()]).toEqual([CALLER, CALLER]);
  expect(catchUp).toHaveBeenCalledTimes(1);
});
