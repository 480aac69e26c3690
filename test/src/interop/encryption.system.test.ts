// @needs real-time
import { afterEach, describe, expect, test } from '@jest/globals';
import { LocalKeyring } from '@steppe/gossip';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTempDirectory, eventually, SerfAgent } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { allSee, alive, Started } from './pool.js';
import { describeWithSerf } from './describe-with-serf.js';
import { SteppeMember } from './steppe-member.js';

const started = new Started();
const directory = createTempDirectory();
afterEach(() => started.endAll());

const key = (byte: number, size = 32): string => Buffer.alloc(size, byte).toString('base64');
const createRing = (...keys: readonly string[]) => new LocalKeyring(keys.map((text) => Buffer.from(text, 'base64')));

async function encryptedPair(secret: string, keyringFile?: string) {
  const args = keyringFile === undefined ? [`-encrypt=${secret}`] : [`-keyring-file=${keyringFile}`];
  const a = started.add(await SerfAgent.start('r1', args));
  const ring = createRing(secret);
  const s = started.add(await SteppeMember.start('s', { keyring: ring }));
  return { a, s, ring };
}

describeWithSerf('encryption with real serf agents', () => {
  test.each([16, 24, 32])('both kinds can join a pool with a key of %i bytes', async (size) => {
    const { a, s } = await encryptedPair(key(1, size));
    await s.join(a.host);
    await allSee([a, s], alive('r1', 's'));
    const late = started.add(await SteppeMember.start('late', { keyring: createRing(key(1, size)) }));
    await a.run('join', `${late.address.host}:${late.address.port}`);
    await allSee([a, s, late], alive('late', 'r1', 's'));
    expect(s.serf.stats()['encrypted']).toBe('true');
  });

  test('neither kind admits members without the key or with another one', async () => {
    const { a, s } = await encryptedPair(key(1));
    const [plain, stranger] = [
      started.add(await SteppeMember.start('plain')),
      started.add(await SteppeMember.start('stranger', { keyring: createRing(key(2)) })),
    ];
    for (const other of [plain, stranger]) {
      await expect(other.join(a.host)).rejects.toThrow();
      await expect(other.join(s.address.host)).rejects.toThrow();
    }
    const realPlain = started.add(await SerfAgent.start('real-plain'));
    await expect(realPlain.run('join', `${s.address.host}:${s.address.port}`)).rejects.toThrow();
    expect(s.statuses()).toEqual(alive('s'));
    expect(await a.statuses()).toEqual(alive('r1'));
  });

  test('both kinds can change the keys; key files are updated, and the primary key stays', async () => {
    const { writeFileSync } = await import('node:fs');
    const file = join(directory, 'keyring.json');
    writeFileSync(file, JSON.stringify([key(1)]));
    const { a, s, ring } = await encryptedPair(key(1), file);
    await s.join(a.host);
    await allSee([a, s], alive('r1', 's'));

    await a.run('keys', `-install=${key(2)}`);
    expect(ring.toBase64()).toEqual([key(1), key(2)]);
    expect((await s.serf.keyQueries.use(new Secret(key(2)))).failure).toBeUndefined();
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual([key(2), key(1)]);
    await expect(a.run('keys', `-remove=${key(2)}`)).rejects.toThrow(/primary|fail/i);
    expect((await s.serf.keyQueries.remove(new Secret(key(2)))).failure).toMatchObject({
      message: '2/2 nodes reported failure',
    });
    await a.run('keys', `-remove=${key(1)}`);
    expect(ring.toBase64()).toEqual([key(2)]);
    expect(await a.run('keys', '-list')).toMatch(/^AgIC\S+ +\[2\/2\]$/m);
    expect([...(await s.serf.keyQueries.list()).keys]).toEqual([[key(2), 2]]);
  });

  test('a key rotation by Steppe reaches all members of a mixed pool', async () => {
    const { a, s } = await encryptedPair(key(1));
    const b = started.add(await SerfAgent.start('r2', [`-encrypt=${key(1)}`]));
    await b.run('join', a.address);
    await s.join(a.host);
    await allSee([a, b, s], alive('r1', 'r2', 's'));
    await s.serf.keyQueries.rotate(new Secret(key(3)));
    expect(await a.run('keys', '-list')).toMatch(/^AwMD\S+ +\[3\/3\]$/m);
    expect(await a.run('keys', '-list')).not.toContain(key(1));
    // The pool is still complete: an event reaches all members.
    await a.run('event', 'after', 'x');
    await eventually(() => expect(s.userEvents()).toEqual(['after']));
  });
});

describe('encryption between Steppe members', () => {
  test('labels separate pools', async () => {
    const labelled = { memberlist: { label: 'pool-a' } };
    const [a, b] = [await SteppeMember.start('a', labelled), await SteppeMember.start('b', labelled)];
    const [none, other] = [
      await SteppeMember.start('none'),
      await SteppeMember.start('other', { memberlist: { label: 'pool-b' } }),
    ];
    for (const member of [a, b, none, other]) started.add(member);
    await b.join(a.address.host);
    await allSee([a, b], alive('a', 'b'));
    for (const stranger of [none, other]) await expect(stranger.join(a.address.host)).rejects.toThrow();
    expect(a.statuses()).toEqual(alive('a', 'b'));
  });
});
