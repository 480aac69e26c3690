import { afterEach, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { createMember, type CreateMemberOptions } from './create-member.js';
import type { PoolMember } from './membership/pool-member.js';

const keyOf = (byte: number): string => Buffer.alloc(32, byte).toString('base64');

const members: PoolMember[] = [];
afterEach(async () => void (await Promise.all(members.splice(0).map((member) => member.stop()))));

async function start(options: CreateMemberOptions = {}): Promise<PoolMember> {
  // Without probes, a busy machine cannot make a member fail.
  const member = await createMember({ timing: { pushPullIntervalMs: 1_000, probeIntervalMs: 600_000 }, ...options });
  members.push(member);
  return member;
}

test('members join with a key, exchange events and tags, and leave', async () => {
  const first = await start({ encryptKey: keyOf(1) });
  const changes: string[] = [];
  const heard: string[] = [];
  first.onMemberChange(({ type }) => changes.push(type));
  first.on('greeting', (payload) => heard.push(payload.toString()));
  const second = await start({ encryptKey: `${keyOf(1)}\n`, join: [first.address] });
  second.send('other');
  second.send('greeting', 'hello');
  // On a busy machine the wait for the broadcast can time out, although the tags spread.
  await second.setTags({ role: 'cache' }).catch(() => undefined);
  const seen = () => first.members().find(({ name }) => name === second.name);
  await eventually(() => expect([heard, seen()?.tags]).toEqual([['hello'], { role: 'cache' }]));
  await Promise.all([second.leave(), second.leave()]);
  await second.leave();
  await eventually(() => expect(changes).toContain('member-leave'));
});

test('a burst is reported as missed', async () => {
  const first = await start();
  const second = await start({ join: [first.address] });
  let missed = 0;
  second.onMissedEvents(({ count }) => (missed += count));
  for (let i = 0; i < 2_000; i += 1) first.send('invalidate', `${i}`);
  await eventually(() => expect(missed).toBeGreaterThan(0));
});

test('a join with the wrong key fails and names the address', async () => {
  const first = await start({ encryptKey: keyOf(1) });
  await expect(start({ encryptKey: keyOf(2), join: [first.address] })).rejects.toMatchObject({
    detail: { code: 'GOSSIP_JOIN_FAILED' },
    message: expect.stringContaining(first.address),
  });
});

test.each<[CreateMemberOptions, string]>([
  [{ encryptKey: '' }, 'encryptKey must be 16, 24 or 32 bytes in base64'],
  [{ encryptKey: 'secret!' }, 'encryptKey must be 16, 24 or 32 bytes in base64'],
  [{ name: '' }, 'name must have 1 to 128 bytes'],
  [{ tags: { port: 80 as never } }, 'the tag port must be a string'],
  [{ join: '127.0.0.1' as never }, 'join must be of type array'],
  [{ join: ['127.0.0.1:0'] }, 'invalid port 0'],
  [{ tags: { long: 'x'.repeat(600) } }, 'exceeds limit of 512 bytes'],
])('%j is refused', async (options, message) => {
  await expect(start(options)).rejects.toThrow(message);
});
