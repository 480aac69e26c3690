import { expect, test } from '@jest/globals';
import { hostname } from 'node:os';
import { awaitLocks } from './stale-locks.js';

const minutesAgo = (minutes: number): number => Date.now() - minutes * 60_000;
const lock = (minutes: number, changes: object = {}): object => ({
  time: new Date(minutesAgo(minutes)).toJSON(),
  exclusive: true,
  hostname: hostname(),
  uid: process.getuid?.(),
  ...changes,
});

/** The last run began 10 minutes ago and was killed, and this one began 2 minutes ago. */
async function react(wanted: 'shared' | 'exclusive', locks: readonly object[]): Promise<string> {
  const waiting = new AbortController();
  let reaction = 'nothing';
  const run = ([first, verb, ...rest]: readonly string[]): Promise<string> => {
    if (first === 'unlock') reaction = [first, verb].join(' ').trim();
    return Promise.resolve(verb === 'list' ? [...locks.keys()].join('\n') : JSON.stringify(locks[Number(rest[1])]));
  };
  const interrupted = { fromMs: minutesAgo(10), untilMs: minutesAgo(2), host: 'lost' };
  return awaitLocks({ run }, wanted, { interrupted, signal: waiting.signal, log: () => waiting.abort() }).then(
    () => reaction,
    () => (reaction === 'nothing' ? 'wait' : reaction),
  );
}

test.each([
  ['the lock of the killed run is removed at once', 'shared', [lock(5)], 'unlock --remove-all'],
  ['an old lock is left to restic to remove', 'shared', [lock(31, { hostname: 'other' })], 'unlock'],
  ['a shared lock does not hold up a backup', 'shared', [lock(1, { exclusive: false })], 'nothing'],
  ['a shared lock holds up retention', 'exclusive', [lock(1, { exclusive: false })], 'wait'],
  ['the lock of another host stays', 'shared', [lock(5, { hostname: 'other' })], 'wait'],
  [
    'the lock of a backup on a lost node is removed',
    'exclusive',
    [lock(5, { hostname: 'lost', exclusive: false })],
    'unlock --remove-all',
  ],
  ['a lost node may still be pruning', 'shared', [lock(5, { hostname: 'lost' })], 'wait'],
  ['the lock of a person on this host stays', 'shared', [lock(5, { uid: 4_321 })], 'wait'],
  ['a lock from before the killed run stays', 'shared', [lock(11)], 'wait'],
  [
    'the backup of another host holds up retention',
    'exclusive',
    [lock(5, { hostname: 'other', exclusive: false })],
    'wait',
  ],
  ['one exclusive lock among others holds up a backup', 'shared', [lock(1, { exclusive: false }), lock(1)], 'wait'],
  ['an old lock does not hide that of the killed run', 'shared', [lock(31), lock(5)], 'unlock --remove-all'],
  ['a live lock protects all others', 'exclusive', [lock(5), lock(1, { hostname: 'other' })], 'wait'],
] as const)('%s', async (_, wanted, locks, reaction) => {
  expect(await react(wanted, locks)).toBe(reaction);
});
