import { describe, expect, test } from '@jest/globals';
import { LocalKeyring } from './local-keyring.js';

const k1 = new Uint8Array(16).fill(1);
const k2 = new Uint8Array(24).fill(2);
const k3 = new Uint8Array(32).fill(3);
const base64 = (key: Uint8Array): string => Buffer.from(key).toString('base64');

describe('LocalKeyring', () => {
  test('keeps the keys in order, with the primary key first', () => {
    const ring = new LocalKeyring([k1, k2]);
    expect(ring.install(k3)).toBe('done');
    expect(ring.use(k3)).toBe('done');
    expect(ring.toBase64()).toEqual([k3, k1, k2].map(base64));
    expect(ring.primary.equals(k3)).toBe(true);
    expect(ring.remove(k1)).toBe('done');
    expect(ring.toBase64()).toEqual([k3, k2].map(base64));
  });

  test('rejects changes that would break the pool, and stays unchanged', () => {
    const ring = new LocalKeyring([k1, k2]);
    expect(ring.install(new Uint8Array(17))).toBe('key size must be 16, 24 or 32 bytes');
    expect(ring.use(k3)).toBe('requested key is not in the keyring');
    expect(ring.remove(k1)).toBe('removing the primary key is not allowed');
    expect(ring.toBase64()).toEqual([k1, k2].map(base64));
  });

  test('accepts a change that has already been made, without notifying listeners', () => {
    const ring = new LocalKeyring([k1, k2, k1]);
    let changes = 0;
    ring.onDidChange(() => (changes += 1));
    expect([ring.install(k2), ring.use(k1), ring.remove(k3)]).toEqual(['done', 'done', 'done']);
    expect(ring.toBase64()).toEqual([k1, k2].map(base64));
    expect(changes).toBe(0);
  });

  test('notifies listeners of every change until they unsubscribe', () => {
    const ring = new LocalKeyring([k1]);
    let changes = 0;
    const stop = ring.onDidChange(() => (changes += 1));
    ring.install(k2);
    ring.use(k2);
    ring.remove(k1);
    stop();
    ring.install(k3);
    expect(changes).toBe(3);
  });

  test('discards a change that cannot be stored', () => {
    const saved: (readonly string[])[] = [];
    let isFull = false;
    const save = (keys: readonly string[]): void => {
      if (isFull) throw new Error('no space left on device');
      saved.push(keys);
    };
    const ring = new LocalKeyring([k1], { store: { load: () => undefined, save } });
    ring.install(k2);
    expect(saved).toEqual([[k1, k2].map(base64)]);
    isFull = true;
    expect(() => ring.install(k3)).toThrow('no space left on device');
    expect(ring.toBase64()).toEqual([k1, k2].map(base64));
  });

  test('rejects an empty list and invalid key sizes', () => {
    expect(() => new LocalKeyring([])).toThrow(RangeError);
    expect(() => new LocalKeyring([k1, new Uint8Array(0)])).toThrow(RangeError);
  });

  test('copies the bytes it is given', () => {
    const key = k1.slice();
    const ring = new LocalKeyring([key]);
    key.fill(9);
    expect(ring.primary.equals(k1)).toBe(true);
  });
});

test('a full keyring takes no further key', () => {
  const full = new LocalKeyring(Array.from({ length: 256 }, (_, byte) => Buffer.alloc(32, byte)));
  expect(full.install(full.primary)).toBe('done');
  expect(() => full.install(Buffer.alloc(16))).toThrow('limited to 256 keys');
});

test('a guard keeps a key whose removal another member asks for', () => {
  const [primary, needed] = [Buffer.alloc(16, 1), Buffer.alloc(16, 2)];
  const ring = new LocalKeyring([primary, needed], {
    guard: (before, after) => (after.length < before.length ? `${after.length} is too few` : undefined),
  });
  expect(() => ring.remove(needed)).toThrow('1 is too few');
  expect([ring.remove(Buffer.alloc(16, 3)), ring.keys]).toEqual(['done', [primary, needed]]);
});
