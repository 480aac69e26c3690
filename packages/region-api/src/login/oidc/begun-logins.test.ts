import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { BegunLogins } from './begun-logins.js';

const KEY = new Secret('root key');
const TERMS = { method: 'sso', nonce: 'nonce', redirectUri: 'http://localhost/' };

const complete = (logins: BegunLogins, state: string, keys = [KEY]): Promise<string> =>
  logins.complete({ ...TERMS, state }, keys, async ({ verifier }) => verifier.reveal());

test('any server with the key completes a login, with the same verifier', async () => {
  const clock = new SimClock();
  const { state, verifier } = new BegunLogins(clock).begin(TERMS, KEY);
  const [other, newer] = [new BegunLogins(clock), new Secret('newer key')];
  await expect(complete(other, state, [newer])).rejects.toThrow('no OIDC request found');
  expect(await complete(other, state, [newer, KEY])).toBe(verifier.reveal());
});

test('a login is used once, and expires after ten minutes', async () => {
  const clock = new SimClock();
  const logins = new BegunLogins(clock);
  const begin = (): string => logins.begin(TERMS, KEY).state;
  const [used, last, late] = [begin(), begin(), begin()];
  await complete(logins, used);
  await clock.advance(599_000);
  await complete(logins, last);
  await expect(complete(logins, used)).rejects.toThrow('the login was used already');
  await clock.advance(1_000);
  await expect(complete(logins, late)).rejects.toThrow('the login has expired');
});

test('no character of a state can be changed', async () => {
  const logins = new BegunLogins(new SimClock());
  const { state } = logins.begin(TERMS, KEY);
  for (let at = 0; at < state.length; at += 1) {
    const changed = state.slice(0, at) + (state[at] === 'f' ? 'e' : 'f') + state.slice(at + 1);
    await expect(complete(logins, changed)).rejects.toThrow(/no OIDC request found|the login began with/);
  }
});
