import { beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory, SeededRandom } from '@steppe/testing';
import { readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadNodeIdentity } from './node-identity.js';

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

describe('node identity', () => {
  let root: string;
  let directory: string;
  beforeEach(() => {
    root = createTempDirectory();
    directory = join(root, 'state', 'client');
  });

  const load = (seed = 1) => loadNodeIdentity(directory, { random: new SeededRandom(seed) });

  test('is created with its directory, readable only by the owner', () => {
    const { id, secret } = load();
    expect(id).toMatch(UUID);
    expect(secret.reveal()).toMatch(UUID);
    expect(readdirSync(directory).toSorted()).toEqual(['client-id', 'secret-id']);
    expect(readFileSync(join(directory, 'client-id'), 'utf8')).toBe(`${id}\n`);
    expect(readFileSync(join(directory, 'secret-id'), 'utf8')).toBe(`${secret.reveal()}\n`);
    for (const file of ['client-id', 'secret-id']) expect(statSync(join(directory, file)).mode & 0o777).toBe(0o600);
    expect(statSync(directory).mode & 0o777).toBe(0o700);
  });

  test('survives a restart', () => {
    const { id, secret } = load(1);
    const again = load(2);
    expect(again.id).toBe(id);
    expect(again.secret.equals(secret)).toBe(true);
  });

  test('keeps the secret when the id is missing', () => {
    const { id, secret } = load(1);
    rmSync(join(directory, 'client-id'));
    const again = load(2);
    expect(again.id).not.toBe(id);
    expect(again.secret.equals(secret)).toBe(true);
  });

  test('gets a new id if the secret is missing, because servers would reject the old id', () => {
    const { id, secret } = load(1);
    rmSync(join(directory, 'secret-id'));
    const again = load(2);
    expect(again.id).not.toBe(id);
    expect(again.secret.equals(secret)).toBe(false);
    expect(load(3).id).toBe(again.id);
  });

  test.each(['client-id', 'secret-id'])(
    'rejects an invalid %s and names the file without showing its content',
    (file) => {
      load();
      const path = join(directory, file);
      for (const content of ['', 'hunter2', '0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a7']) {
        writeFileSync(path, content);
        expect(() => load()).toThrow(
          expect.objectContaining({
            code: 'CLIENT_IDENTITY_INVALID',
            detail: { code: 'CLIENT_IDENTITY_INVALID', file: path },
            message: `${path} does not contain a UUID; restore it, or delete it to join as a new node, which stops this node's tasks and keeps their data`,
          }),
        );
      }
    },
  );

  test('fails if the directory cannot be created', () => {
    writeFileSync(join(root, 'state'), '');
    expect(() => load()).toThrow(/state/);
  });

  test('is new each time without a directory, with a secret that does not depend on the seed', () => {
    const [first, second] = [1, 1].map((seed) => loadNodeIdentity(undefined, { random: new SeededRandom(seed) }));
    expect(first?.id).toBe(second?.id);
    expect(first?.secret.reveal()).toMatch(UUID);
    expect(first?.secret.reveal()).not.toBe(second?.secret.reveal());
    expect(JSON.stringify(first)).not.toContain(first?.secret.reveal());
  });
});
