import { expect, jest, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { setImmediate } from 'node:timers/promises';
import { LeaderContact } from './leader-contact.js';

const PATIENT = { signal: () => new AbortController().signal };

test('callers share a ping, and see its failure until the leader answers or changes', async () => {
  const clock = new SimClock();
  const ping = jest.fn<() => Promise<void>>().mockResolvedValue();
  const contact = new LeaderContact({ clock, ping });
  expect([await contact.check('a', PATIENT), await contact.check('a', PATIENT)]).toMatchObject([
    { ok: true },
    { ok: true },
  ]);
  await clock.advance(1_000);
  expect(ping).toHaveBeenCalledTimes(1);
  ping.mockRejectedValueOnce(new Error('connection refused'));
  expect(await contact.check('a', PATIENT)).toMatchObject({ ok: false, code: 'LEADER_UNREACHABLE' });
  expect(await contact.check('b', PATIENT)).toMatchObject({ ok: true });
});

test.each([true, false])('a slow leader counts as reached if it has called lately: %s', async (hasCalled) => {
  const clock = new SimClock();
  const contact = new LeaderContact({ clock, ping: () => new Promise(() => undefined) });
  if (hasCalled) contact.didHear();
  const result = contact.check('a', PATIENT);
  await clock.advance(200);
  expect((await result).ok).toBe(hasCalled);
});

test('a busy follower answers when the time limit of the report ends before its own wait', async () => {
  const contact = new LeaderContact({ clock: new SimClock(), ping: () => new Promise(() => undefined) });
  const limit = new AbortController();
  contact.didHear();
  const result = contact.check('a', { signal: () => limit.signal });
  limit.abort();
  expect(await Promise.race([result, setImmediate('no answer')])).toMatchObject({ ok: true });
});
