import { describe, expect, test } from '@jest/globals';
import { MANAGEMENT_ACL, type TokenResolver } from '@steppe/acl';
import { ANONYMOUS_TOKEN, callerOfToken, permissionDenied, tokenExpired } from '@steppe/acl/internal';
import type { Leadership, StateStore } from '@steppe/state';
import { Secret } from '@steppe/values';
import { FreshTokenResolver } from './fresh-token-resolver.js';

const CALLER = callerOfToken(ANONYMOUS_TOKEN, MANAGEMENT_ACL);

function setUp({
  isLeader = false,
  catchUp = () => Promise.resolve(),
  index = 7,
}: {
  isLeader?: boolean;
  catchUp?: () => Promise<void>;
  index?: number;
} = {}) {
  let asked = 0;
  let known = false;
  let error: () => unknown = permissionDenied;
  const inner: TokenResolver = {
    resolve: () => {
      if (!known) throw error();
      return CALLER;
    },
  };
  const state = {
    snapshot: () => ({ index }),
    catchUp: async () => {
      asked += 1;
      await catchUp();
      known = true;
    },
  } as unknown as StateStore;
  const resolver = new FreshTokenResolver({
    resolver: inner,
    state,
    leadership: { isLeader } as unknown as Leadership,
  });
  return {
    resolve: () => resolver.resolve(new Secret('x')),
    asked: () => asked,
    learn: () => (known = true),
    fail: (by: () => unknown) => (error = by),
  };
}

describe('FreshTokenResolver', () => {
  test('resolves a known token immediately', () => {
    const { resolve, learn, asked } = setUp();
    learn();
    expect(resolve()).toBe(CALLER);
    expect(asked()).toBe(0);
  });

  test('retries unknown tokens after a single shared state catch-up', async () => {
    const { resolve, asked } = setUp();
    expect(await Promise.all([resolve(), resolve(), resolve()])).toEqual([CALLER, CALLER, CALLER]);
    expect(asked()).toBe(1);
  });

  test('refuses unknown tokens on the leader without catching up', () => {
    const { resolve, asked } = setUp({ isLeader: true });
    expect(resolve).toThrow('Permission denied');
    expect(asked()).toBe(0);
  });

  test('refuses an expired token without catching up', () => {
    const { resolve, fail, asked } = setUp();
    fail(tokenExpired);
    expect(resolve).toThrow('ACL token expired');
    expect(asked()).toBe(0);
  });

  test('refuses the token if the catch-up fails, and tries again for the next one', async () => {
    const { resolve, asked } = setUp({ catchUp: () => Promise.reject(new Error('etcd is gone')) });
    await expect(resolve()).rejects.toThrow('Permission denied');
    await expect(resolve()).rejects.toThrow('Permission denied');
    expect(asked()).toBe(2);
  });

  test('names the cause if there is no state in which the token could be looked up', async () => {
    const { resolve } = setUp({ index: 0, catchUp: () => Promise.reject(new Error('etcd is gone')) });
    await expect(resolve()).rejects.toThrow('etcd is gone');
  });
});
