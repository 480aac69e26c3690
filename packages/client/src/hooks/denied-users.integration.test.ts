import { expect, test } from '@jest/globals';
import { DeniedUsers } from './denied-users.js';

test.each([
  ['exec', 'root', true],
  ['exec', '0', true],
  ['exec', '+000', true],
  ['exec', 'nobody', false],
  ['exec', '', false],
  ['docker', 'root', false],
])('by default, %s as %j is denied: %s', async (driver, user, expected) => {
  expect(await new DeniedUsers({}).includes({ driver, user })).toBe(expected);
});

test('configured lists replace the defaults, and match a user by name or id', async () => {
  const denied = new DeniedUsers({ users: new Set(['nobody', 'ghost']), drivers: new Set(['docker']) });
  const ask = (user: string, driver = 'docker') => denied.includes({ driver, user });
  const users = ['nobody', '65534:1', 'ghost:users', 'root', 'stranger'];
  expect(await Promise.all(users.map((user) => ask(user)))).toEqual([true, true, true, false, false]);
  expect(await ask('nobody', 'exec')).toBe(false);
});
