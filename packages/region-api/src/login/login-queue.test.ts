import { expect, test } from '@jest/globals';
import { sleep } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { LoginQueue } from './login-queue.js';

function setUp() {
  const clock = new SimClock();
  const queue = new LoginQueue(clock);
  const started: string[] = [];
  const refused: string[] = [];
  const send = (
    address: string,
    { authMethod = 'm', ms = 1_000, signal = new AbortController().signal } = {},
  ): void => {
    const work = (): Promise<void> => {
      started.push(address);
      return sleep(clock, ms);
    };
    queue.run({ authMethod, address, signal }, work).catch(() => refused.push(address));
  };
  return { clock, started, refused, send };
}

test.each([
  ['an address', () => '10.0.0.1'],
  ['an IPv6 network', (at: number) => `2001:db8::${at}`],
])('a flood from %s is dropped, and delays nobody else', async (_, addressOf) => {
  const { clock, started, refused, send } = setUp();
  for (let at = 0; at < 600; at += 1) send(addressOf(at));
  send('10.0.0.2');
  await clock.advance(0);
  expect(started).toHaveLength(5);
  expect(started).toContain('10.0.0.2');
  expect(refused).toHaveLength(601 - 512);
});

test('a flood from many addresses neither drops a newcomer nor blocks other methods', async () => {
  const { clock, started, refused, send } = setUp();
  for (let at = 0; at < 600; at += 1) send(`10.0.0.${at % 8}`);
  send('10.0.1.1');
  send('10.0.1.2', { authMethod: 'other' });
  await clock.advance(0);
  expect(started.slice(16)).toEqual(['10.0.1.2']);
  await clock.advance(1_000);
  expect(started).toContain('10.0.1.1');
  expect(refused).not.toContain('10.0.1.1');
});

test('a wait ends after 20 seconds, or when its caller leaves', async () => {
  const { clock, started, refused, send } = setUp();
  const caller = new AbortController();
  for (let at = 0; at < 5; at += 1) send('', { ms: 30_000 });
  send('', { signal: caller.signal });
  caller.abort();
  await clock.advance(19_999);
  expect(refused).toHaveLength(1);
  await clock.advance(20_000);
  expect([started.length, refused.length, clock.pending]).toEqual([4, 2, 0]);
});
